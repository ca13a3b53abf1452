internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The labels that hold the ID of an apply set.
enum ApplySetLabel {
  static let parent = "applyset.kubernetes.io/id"
  static let member = "applyset.kubernetes.io/part-of"

  static func isOn(_ object: Value) -> Bool {
    [parent, member].contains { object[path: "metadata", "labels", $0] != nil }
  }
}
