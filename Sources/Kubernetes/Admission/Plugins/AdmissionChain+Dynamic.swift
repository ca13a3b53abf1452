public import APIMachinery
internal import Authorization
public import Documents
internal import Requests
internal import Serialization

extension AdmissionChain {
  /// The request as policies and webhooks see it.
  /// - Parameter object: the object as it is to be, or the part that the request's path names; nil if it goes away.
  /// - Parameter old: the same as it is; nil if there is none.
  private func attributes(
    _ operation: AdmissionAttributes.Operation, _ object: Value?, replacing old: Value?,
    subresource: String?
  ) -> AdmissionAttributes {
    let kind = ObjectBody.bodyKind(
      of: target.type, version: target.version, subresource: subresource)
    return AdmissionAttributes(
      operation: operation, target: target, subresource: subresource ?? "", kind: kind,
      object: object, old: old)
  }

  /// The namespace of the object; nil if it has none.
  private var namespaceObject: Value? {
    Self.namespace(of: target).first.flatMap { records[$0] }
      .flatMap { try? $0.object(.namespaces, in: "v1") }
  }

  /// Whether policies or webhooks may have something to say about a request.
  public func needsSlowAdmission(
    _ operation: AdmissionAttributes.Operation, subresource: String? = nil
  ) -> Bool {
    policies.mayMatch(target, subresource, [operation])
  }

  // MARK: Changes

  /// What policies and webhooks make of an object, or of the part that the request's path names.
  /// - Parameter isNamed: whether the request names the object.
  /// - Parameter completed: makes what the request would have made of the object, had it come with those changes.
  public func mutateDynamically(
    _ object: Value, by operation: AdmissionAttributes.Operation,
    replacing old: @autoclosure () -> Value? = nil, subresource: String? = nil,
    isNamed: Bool = true,
    completed: ObjectMutation.Completion = { (object: Value) throws(APIError) in object }
  ) throws(APIError) -> Value {
    if !needsSlowAdmission(operation, subresource: subresource) { return object }
    var request = attributes(operation, object, replacing: old(), subresource: subresource)
    if !isNamed { request.target.name = "" }
    var mutation = ObjectMutation(self, request, in: namespaceObject)
    try mutation.run(completed)
    guard let changed = mutation.changed else { return object }
    // Whatever has changed it, it is the requester who hands it on.
    try escalationGuard?.check(changed, replacing: old())
    return changed
  }

  // MARK: Checks

  /// Holds a request to the policies that users have stored, and asks webhooks.
  /// - Parameter object: the object as it is to be, or the part that the request's path names; nil if it goes away.
  /// - Parameter old: the same as it is; nil if there is none.
  /// - Returns: what is let pass with a warning.
  public func validateDynamically(
    _ operation: AdmissionAttributes.Operation, _ object: Value?,
    replacing old: @autoclosure () -> Value?, subresource: String? = nil
  ) throws(APIError) -> [String] {
    if !needsSlowAdmission(operation, subresource: subresource) { return [] }
    let request = attributes(operation, object, replacing: old(), subresource: subresource)
    let namespace = namespaceObject
    if operation == .delete {
      // They cannot change anything, but refuse it.
      var mutation = ObjectMutation(self, request, in: namespace)
      try mutation.run { (object: Value) throws(APIError) in object }
    }
    let warnings = try policies.validate(
      request, in: namespace, records, auditingTo: auditAnnotations)
    try callValidatingWebhooks(about: request, in: namespace)
    return warnings
  }

}
