internal import Requests

/// What a request about objects does, as far as it is counted and logged: whoever kept its path would copy all of that with
/// each look at it.
struct RequestSubject {
  let verb: Verb
  /// What is asked for.
  let resource: ServedResource
  /// `resource` for a single object, else `namespace` or `cluster`, as metrics have it.
  let scope: String

  init(_ verb: Verb, _ path: ObjectPath) {
    self.verb = verb
    resource = path.resource
    if path.name != nil || verb == .create {
      scope = "resource"
    } else {
      scope = path.namespace != nil ? "namespace" : "cluster"
    }
  }

  /// Whether metrics count both together. Of a patch, its form matters too.
  func isCounted(with other: RequestSubject) -> Bool {
    resource === other.resource && verb == other.verb && verb != .patch && scope == other.scope
  }
}
