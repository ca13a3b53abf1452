public import APIMachinery
public import Documents
public import Primitives

/// The `scale` subresource: an object's desired and current replica counts.
public enum Scale {
  /// Returns the `autoscaling/v1` `Scale` of an object.
  public static func of(_ object: Value, _ paths: ScalePaths) -> Value {
    var metadata = Value.Object()
    for field in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
      metadata[field] = object[path: "metadata", field]
    }
    var spec = Value.Object()
    let replicas = object.value(at: paths.replicas)?.integerValue ?? 0
    if replicas != 0 { spec["replicas"] = .integer(replicas) }
    let current = object.value(at: paths.currentReplicas)?.integerValue ?? 0
    var status: Value.Object = ["replicas": .integer(current)]
    let selector = selector(of: object, paths)
    if !selector.isEmpty { status["selector"] = .string(selector) }
    return .object([
      "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": .object(metadata),
      "spec": .object(spec), "status": .object(status),
    ])
  }

  private static func selector(of object: Value, _ paths: ScalePaths) -> ByteString {
    if let path = paths.selector { return object.value(at: path)?.string ?? "" }
    let selector = object[path: "spec", "selector"]
    // A ReplicationController's selector is a plain map of labels.
    let isOld = object["kind"] == "ReplicationController"
    let text = Cells.selector(isOld ? selector.map { .object(["matchLabels": $0]) } : selector)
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
    let replicas = scale.number("spec", "replicas")
    if replicas < 0 {
      throw .invalid(
        group: "autoscaling", kind: "Scale", name: name,
        [.invalid("spec.replicas", .integer(replicas), "must be greater than or equal to 0")])
    }
    return object.with(path: paths.replicas[...], .integer(replicas))
  }
}
