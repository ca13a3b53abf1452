package import KeelsonPrimitives
package import KeelsonRequests

/// The parts of a resource request that metrics and logs need. It is cheaper to copy than an `ObjectPath`.
package struct RequestSubject {
  package let verb: Verb
  package let resource: ServedResource
  /// The `scope` label: `resource` for a single object, and otherwise `namespace` or `cluster`.
  package let scope: ByteString

  package init(_ verb: Verb, _ path: ObjectPath) {
    self.verb = verb
    resource = path.resource
    if path.name != nil || verb == .create {
      scope = "resource"
    } else {
      scope = path.namespace != nil ? "namespace" : "cluster"
    }
  }

  /// Returns whether both requests are certain to share a time series. A patch's series also depends on its content
  /// type.
  func isCounted(with other: RequestSubject) -> Bool {
    resource === other.resource && verb == other.verb && verb != .patch && scope == other.scope
  }
}
