internal import APIMachinery
internal import Authorization
internal import Documents
public import Primitives
public import Requests
public import Serialization

/// The policies and webhooks that are in force, compiled once for each revision of their objects.
public struct AdmissionPolicies: Sendable {
  /// Nil if nothing is in force. All requests share one.
  private var stored: StoredAdmission?

  /// No policies.
  public init() {}

  /// What the keys of all records begin with that are to be handed in.
  public static let prefixes: [Bytes] = StoredAdmission.types.map { $0.prefix() }

  /// Whether policies are made of objects of a type.
  static func areMade(of type: ResourceType) -> Bool {
    type.group == StoredAdmission.types[0].group
  }

  /// Whether nothing is asked of any request.
  public var isEmpty: Bool { stored?.isEmpty ?? true }

  /// Whether policies take parameters.
  public var haveParameters: Bool {
    guard let stored else { return false }
    return stored.validating.contains { $0.policy.base.parameterKind != nil }
      || stored.mutating.contains { $0.policy.base.parameterKind != nil }
  }

  /// The policies as of other records: what has not changed is kept as it is.
  /// - Parameter records: all below `prefixes`.
  public func updated(_ records: [StoredRecord]) -> AdmissionPolicies {
    var new = AdmissionPolicies()
    if !records.isEmpty { new.stored = StoredAdmission(records, after: stored) }
    return new
  }

  // MARK: Requests

  /// What is in force for a request; nil if that is nothing.
  private func stored(for target: WriteTarget) -> StoredAdmission? {
    // Whoever can no longer change a policy could not get rid of it.
    guard let stored, !stored.isEmpty, !Self.areMade(of: target.type) else { return nil }
    return stored
  }

  /// Whether a request has to be looked at, which may take long.
  public func mayMatch(
    _ target: WriteTarget, _ subresource: String?, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    guard let stored = stored(for: target) else { return false }
    let subresource = subresource ?? ""
    return stored.validating.contains { $0.mayMatch(target, subresource, operations) }
      || stored.mutating.contains { $0.mayMatch(target, subresource, operations) }
      || stored.webhooks.contains { $0.mayMatch(target, subresource, operations) }
  }

  /// Keys of the records that policies and webhooks need to know for a request: its namespace, and parameters.
  public func requiredKeys(
    _ target: WriteTarget, _ subresource: String?, _ operations: [AdmissionAttributes.Operation]
  ) -> [Bytes] {
    guard let stored = stored(for: target), mayMatch(target, subresource, operations) else {
      return []
    }
    let subresource = subresource ?? ""
    return AdmissionChain.namespace(of: target)
      + stored.validating.flatMap { $0.parameters(target, subresource, operations) }
      + stored.mutating.flatMap { $0.parameters(target, subresource, operations) }
  }

  /// Holds a request to the policies.
  /// - Parameter namespace: the object's namespace; nil if it has none.
  /// - Parameter records: the records of `requiredKeys`.
  /// - Parameter annotations: hear what is to be noted.
  /// - Returns: what is said against it, and let pass.
  func validate(
    _ request: AdmissionAttributes, in namespace: Value?, _ records: [Bytes: StoredRecord],
    auditingTo annotations: AuditAnnotations?
  ) throws(APIError) -> [String] {
    guard let stored = stored(for: request.target) else { return [] }
    var evaluation = PolicyEvaluation(
      request: request, namespace: namespace, records: records, annotations: annotations)
    for entry in stored.validating where entry.mayMatch(request) {
      evaluation.run(entry.policy, entry.bindings)
    }
    if let rejection = evaluation.rejection { throw rejection }
    return evaluation.warnings
  }

  /// The policies that may change the object of a request, in the order of their names, with their bindings.
  func mutatingPolicies(
    _ request: AdmissionAttributes
  ) -> [(policy: MutatingPolicy, bindings: [PolicyBinding])] {
    guard let stored = stored(for: request.target) else { return [] }
    return stored.mutating.filter { $0.mayMatch(request) }.map { ($0.policy, $0.bindings) }
  }

  /// The webhooks that may have to be asked about a request, in the order of their configurations' names.
  func webhooks(
    isMutating: Bool, _ request: AdmissionAttributes
  ) -> [Webhook] {
    guard let stored = stored(for: request.target) else { return [] }
    return stored.webhooks.filter {
      $0.isMutating == isMutating
        && $0.mayMatch(request.target, request.subresource, [request.operation])
    }
  }
}
