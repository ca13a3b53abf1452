internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The labels that hold the ID of an apply set.
enum ApplySetLabel {
  static let parent = "applyset.kubernetes.io/id"
  static let member = "applyset.kubernetes.io/part-of"

  /// Returns the ID of the set to which an object's label assigns it.
  static func set(of object: Value) -> ByteString? {
    object[path: "metadata", "labels", member]?.string
  }

  static func isOn(_ object: Value) -> Bool {
    [parent, member].contains { object[path: "metadata", "labels", $0] != nil }
  }
}
