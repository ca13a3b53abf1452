public import KeelsonAPIMachinery
internal import KeelsonAuthorization
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension AdmissionChain {
  /// Builds the admission attributes of the request. `object` is nil on delete, and `old` is nil on create.
  private func attributes(
    _ operation: AdmissionAttributes.Operation, _ object: Value?, replacing old: Value?
  ) -> AdmissionAttributes {
    let kind = ObjectBody.bodyKind(
      of: target.type, version: target.version, subresource: subresource)
    return AdmissionAttributes(
      operation: operation, target: target, subresource: subresource ?? "", kind: kind,
      object: object, old: old, authorizer: policyAuthorizer)
  }

  private var namespaceObject: Value? {
    once("namespace") { try? namespace?.record.object(.namespaces, in: "v1") }
  }

  /// Whether any policy or webhook may match the request.
  public func needsSlowAdmission(
    _ operation: AdmissionAttributes.Operation
  ) -> Bool {
    policies.mayMatch(target, subresource, [operation])
  }

  /// Runs the mutating policies and webhooks on an object or subresource.
  /// - Parameter isNamed: false if the name is generated, in which case it is hidden from them.
  /// - Parameter completed: normalizes and defaults the object after each mutation.
  public func mutateDynamically(
    _ object: Value, by operation: AdmissionAttributes.Operation,
    replacing old: @autoclosure () -> Value? = nil,
    isNamed: Bool = true,
    completed: ObjectMutation.Completion = { (object: Value, _) throws(APIError) in object }
  ) throws(APIError) -> Value {
    if !needsSlowAdmission(operation) { return object }
    var request = attributes(operation, object, replacing: old())
    if !isNamed { request.target.name = "" }
    var mutation = ObjectMutation(self, request, in: namespaceObject)
    try mutation.run(completed)
    guard let changed = mutation.changed else { return object }
    // Repeat the RBAC escalation check, because permissions that a mutation adds count as granted by the user.
    try escalationGuard?.check(changed, replacing: old())
    return changed
  }

  /// Runs the validating policies and webhooks, and returns warnings. `object` is nil on delete, and `old` on create.
  public func validateDynamically(
    _ operation: AdmissionAttributes.Operation, _ object: Value?,
    replacing old: @autoclosure () -> Value?
  ) throws(APIError) -> [ByteString] {
    if !needsSlowAdmission(operation) { return [] }
    let request = attributes(operation, object, replacing: old())
    let namespace = namespaceObject
    if operation == .delete {
      // Mutating webhooks have no object to change on delete, but they can deny the request.
      var mutation = ObjectMutation(self, request, in: namespace)
      try mutation.run { (object: Value, _) throws(APIError) in object }
    }
    var warnings = try policies.validate(
      request, in: namespace, records, auditingTo: auditAnnotations)
    if operation == .delete, let unnamed = request.asCollection {
      warnings += try validateAgain(unnamed, in: namespace).filter { !warnings.contains($0) }
    }
    try callValidatingWebhooks(about: request, in: namespace)
    return warnings
  }

  private func validateAgain(_ unnamed: AdmissionAttributes, in namespace: Value?)
    throws(APIError) -> [ByteString]
  {
    // Most policies have the same result again, which the audit log must show only once.
    let annotations = AuditAnnotations()
    defer { auditAnnotations?.merge(annotations) }
    return try policies.validate(
      unnamed, in: namespace, records, auditingTo: auditAnnotations == nil ? nil : annotations)
  }

}
