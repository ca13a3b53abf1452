public import KeelsonDocuments
public import KeelsonPrimitives

/// The annotation in which client-side `kubectl apply` records the last applied configuration.
public enum LastApplied {
  public static let annotation = "kubectl.kubernetes.io/last-applied-configuration"

  /// The API's limit on the total size of an object's annotations.
  public static let annotationBytesMax = 256 * 1024

  /// Returns the object with `applied` recorded in the annotation. The annotation is omitted if it would exceed
  /// `annotationBytesMax`, because an API server would then reject every later update.
  public static func annotated(_ object: Value, with applied: Value) -> Value {
    let rest = noted(object)
    let annotations = rest[path: "metadata", "annotations"]?.object ?? Value.Object()
    let configuration = text(of: applied)
    let bytes = annotations.members.reduce(annotation.utf8.count + configuration.count) {
      $0 + $1.name.utf8.count + ($1.value.string?.utf8.count ?? 0)
    }
    guard bytes <= annotationBytesMax else { return rest }
    return rest.with(
      path: ["metadata", "annotations", annotation], .string(ByteString(decoding: configuration)))
  }

  /// Encodes a configuration exactly as kubectl does, because kubectl compares the bytes.
  private static func text(of applied: Value) -> Bytes { noted(applied).goJSON + [0x0a] }

  /// Returns the configuration to record, which excludes the annotation itself.
  private static func noted(_ applied: Value) -> Value {
    applied.withMetadata {
      $0["annotations"] = Value.object($0["annotations"]?.object ?? .init()).with(annotation, nil)
    }
  }

  /// Returns the last applied configuration of a stored object; nil if it is absent or unreadable.
  /// - Parameter manifest: annotated with `applied`. If both annotations are equal, as is usual, parsing is skipped.
  public static func configuration(
    of object: Value, besides manifest: Value, with applied: Value?
  ) -> Value? {
    if let applied, let old = object[path: "metadata", "annotations", annotation]?.string,
      let new = manifest[path: "metadata", "annotations", annotation]?.string, old == new
    {
      return noted(applied)
    }
    return configuration(of: object)
  }

  /// Returns the last applied configuration of a stored object; nil if it is absent or unreadable.
  public static func configuration(of object: Value) -> Value? {
    guard let text = object[path: "metadata", "annotations", annotation]?.string,
      let value = try? Value(json: Bytes(text.utf8)), value.object != nil
    else { return nil }
    return value
  }

  public static func isIn(_ object: Value) -> Bool {
    object[path: "metadata", "annotations", annotation]?.string != nil
  }
}
