import KeelsonAPIMachinery
import KeelsonPrimitives

/// A parsed Kubernetes API path.
struct RecordedPath {
  var group = ""
  /// Nil for a cluster-scoped resource, or for all namespaces.
  var namespace: String?
  var plural: String
  var name: String?
  /// The subresource, such as `status`.
  var part: String?

  /// Parses a path without its query; nil if it is not a resource path.
  init?(_ path: String) {
    var words = path.split(separator: "/").map(String.init)[...]
    switch words.popFirst() {
    case "api": break
    case "apis": group = words.popFirst() ?? ""
    default: return nil
    }
    _ = words.popFirst()
    if words.first == "watch" { words.removeFirst() }
    if words.first == "namespaces", words.count > 2, !["status", "finalize"].contains(words.last) {
      namespace = words.dropFirst().first
      words.removeFirst(2)
    }
    guard let plural = words.popFirst() else { return nil }
    self.plural = plural
    name = words.popFirst()
    part = words.popFirst()
  }

  /// Returns whether the path names the object, or a collection that contains it.
  func leads(to object: ReplayPlan.Resident) -> Bool {
    ByteString(plural) == object.type.plural && ByteString(group) == object.type.group
      && (namespace == nil || namespace == object.namespace)
      && (name == nil || name == object.name)
  }
}
