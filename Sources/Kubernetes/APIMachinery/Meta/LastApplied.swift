public import Documents
internal import Primitives

/// The annotation in which an object carries what was applied last, as kubectl writes and reads it.
public enum LastApplied {
  /// The annotation's key.
  public static let annotation = "kubectl.kubernetes.io/last-applied-configuration"

  /// Bytes that all annotations of an object may have, as the API bounds them.
  public static let annotationBytesMax = 256 * 1024

  /// The object with the annotation, which holds what was applied as JSON; without it if it would not fit into what an
  /// object's annotations may have together, for an API server would refuse every later change.
  public static func annotated(_ object: Value, with applied: Value) -> Value {
    guard case .object(var root) = object, case .object(var metadata)? = root["metadata"] else {
      fatalError("a manifest has no metadata")
    }
    var annotations = metadata["annotations"]?.object ?? Value.Object()
    annotations[annotation] = nil
    metadata["annotations"] = .object(annotations)
    root["metadata"] = .object(metadata)
    let configuration = text(of: applied)
    let bytes = annotations.members.reduce(annotation.utf8.count + configuration.count) {
      $0 + $1.name.utf8.count + ($1.value.text?.utf8.count ?? 0)
    }
    guard bytes <= annotationBytesMax else { return .object(root) }
    annotations[annotation] = .string(String(decoding: configuration, as: UTF8.self))
    metadata["annotations"] = .object(annotations)
    root["metadata"] = .object(metadata)
    return .object(root)
  }

  /// What was applied, in the very bytes that kubectl writes: it compares them.
  private static func text(of applied: Value) -> Bytes { noted(applied).goJSON + [0x0a] }

  /// What the annotation says of what was applied, which may have such an annotation itself.
  private static func noted(_ applied: Value) -> Value {
    guard case .object(var root) = applied, case .object(var metadata)? = root["metadata"] else {
      fatalError("a manifest has no metadata")
    }
    var annotations = metadata["annotations"]?.object ?? Value.Object()
    annotations[annotation] = nil
    metadata["annotations"] = .object(annotations)
    root["metadata"] = .object(metadata)
    return .object(root)
  }

  /// What was applied last to a stored object; nil if nobody did, or if it cannot be read.
  /// - Parameter manifest: has the annotation for `applied`. Mostly it is the same, and need not be read.
  public static func configuration(
    of object: Value, besides manifest: Value, with applied: Value?
  ) -> Value? {
    if let applied, let old = object[path: "metadata", "annotations", annotation]?.text,
      let new = manifest[path: "metadata", "annotations", annotation]?.text, isSame(old, new)
    {
      return noted(applied)
    }
    return configuration(of: object)
  }

  /// What was applied last to a stored object; nil if nobody did, or if it cannot be read.
  public static func configuration(of object: Value) -> Value? {
    guard let text = object[path: "metadata", "annotations", annotation]?.text,
      let value = try? Value(json: Bytes(text.utf8)), value.object != nil
    else { return nil }
    return value
  }

  /// Whether a stored object has been applied from a manifest.
  public static func isIn(_ object: Value) -> Bool {
    object[path: "metadata", "annotations", annotation]?.text != nil
  }
}
