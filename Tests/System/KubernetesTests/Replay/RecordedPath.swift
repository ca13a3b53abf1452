/// What a path of the Kubernetes API leads to.
struct RecordedPath {
  var group = ""
  /// Nil: in none, or in all.
  var namespace: String?
  var plural: String
  var name: String?
  /// Such as `status`.
  var part: String?

  /// Reads a path without its query; nil if it leads to no objects.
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

  /// Whether it names an object, or a collection that the object is in.
  func leads(to object: ReplayPlan.Resident) -> Bool {
    plural == object.type.plural && group == object.type.group
      && (namespace == nil || namespace == object.namespace)
      && (name == nil || name == object.name)
  }
}
