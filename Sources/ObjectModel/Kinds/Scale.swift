public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The `scale` subresource: an object's desired and current replica counts.
public enum Scale {
  /// Returns the `autoscaling/v1` `Scale` of an object.
  public static func of(_ object: Value, _ paths: ScalePaths) -> Value {
    AutoscalingV1Scale { scale in
      (scale.kind, scale.apiVersion, scale.metadata, scale.spec) = (
        "Scale", "autoscaling/v1", .init(), .init()
      )
      for field: ObjectMeta.Field in [
        \.name, \.namespace, \.uid, \.resourceVersion, \.creationTimestamp,
      ] {
        scale.metadata[field] = object.metadata[field]
      }
      if let replicas = object.value(at: paths.replicas)?.integerValue, replicas != 0 {
        scale.spec.replicas = replicas
      }
      scale.status.replicas = object.value(at: paths.currentReplicas)?.integerValue ?? 0
      scale.status.selector = selector(of: object, paths)
    }.raw
  }

  private static func selector(of object: Value, _ paths: ScalePaths) -> ByteString {
    if let path = paths.selector { return object.value(at: path)?.string ?? "" }
    let selector = Deployment(object)[\.spec.selector]
    // A ReplicationController's selector is a plain map of labels.
    let isOld = GenericObject(object).kind == "ReplicationController"
    let text = Cells.selector(
      isOld ? MetaV1LabelSelector { $0[\.matchLabels] = selector }.raw : selector)
    return text.hasPrefix("<") ? "" : text
  }

  /// Removes a replica count of 0. A `Scale` omits it, so a manager that scales to 0 does not own it.
  public static func withoutZeroReplicas(_ object: Value, _ paths: ScalePaths) -> Value {
    object.value(at: paths.replicas) == 0 ? object.with(path: paths.replicas[...], nil) : object
  }

  /// Returns the object with the replica count of a `Scale`.
  public static func applied(
    _ scale: Value, to object: Value, _ paths: ScalePaths, name: ByteString
  ) throws(APIError) -> Value {
    let replicas = AutoscalingV1Scale(scale).spec.replicas
    if replicas < 0 {
      throw .invalid(
        group: "autoscaling", kind: "Scale", name: name,
        [
          .invalid(
            \AutoscalingV1Scale.spec.replicas, .integer(replicas),
            "must be greater than or equal to 0")
        ])
    }
    return object.with(path: paths.replicas[...], .integer(replicas))
  }
}
