package import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
public import KeelsonSerialization

/// The active admission policies and webhooks, compiled once per object revision.
public struct AdmissionPolicies: Sendable {
  /// The compiled policies and webhooks; nil if none are stored.
  private var stored: StoredAdmission?
  /// The keys from which `withdrawing` has removed something.
  public var withdrawn: [Bytes] { stored?.withdrawn ?? [] }
  /// Reads parameters while one write is planned. Without it, `requiredKeys` has to include those
  /// of all bindings, because a mutation can change which ones match.
  package var parameterReader: ParameterReader?
  /// Whether webhooks judge reviews, although they are `exempt`. Policies never do.
  package var callsWebhooksForReviews = false

  /// Runs the compilation of the object at a key, or returns false to skip it.
  public typealias Guard = (_ key: Bytes, _ compile: () -> Void) -> Bool

  public init() {}

  public static let prefixes: [Bytes] = StoredAdmission.types.map { $0.prefix() }

  /// Returns the part of `prefixes` that the enabled plugins read.
  public static func prefixes(for settings: AdmissionSettings) -> [Bytes] {
    let plugins: [AdmissionPluginName] = [
      .validatingAdmissionPolicy, .validatingAdmissionPolicy, .mutatingAdmissionPolicy,
      .mutatingAdmissionPolicy, .mutatingAdmissionWebhook, .validatingAdmissionWebhook,
    ]
    return zip(prefixes, plugins).filter { settings.enables($1) }.map(\.0)
  }

  /// Whether a type belongs to `admissionregistration.k8s.io`. No webhook is called for it, so that a broken one can be removed.
  private static func isConfiguration(_ type: ResourceType) -> Bool {
    type.group == StoredAdmission.types[0].group
  }

  public var isEmpty: Bool { stored?.isEmpty ?? true }

  public var haveParameters: Bool {
    guard let stored else { return false }
    return stored.validating.contains { $0.policy.base.parameterKind != nil }
      || stored.mutating.contains { $0.policy.base.parameterKind != nil }
  }

  /// Returns the policies for all records under `prefixes`, recompiling only those that changed.
  public func updated(_ records: [StoredRecord], guardedBy guarded: Guard? = nil)
    -> AdmissionPolicies
  {
    var new = AdmissionPolicies()
    if !records.isEmpty { new.stored = StoredAdmission(records, after: stored, guarded) }
    return new
  }

  /// Returns these policies without what a write has removed from a key. What it has added there
  /// does not take effect.
  /// - Parameter record: the key's record after the write.
  public func withdrawing(_ key: Bytes, leaving record: StoredRecord?) -> AdmissionPolicies {
    var rest = self
    rest.stored = stored.map { StoredAdmission($0, withdrawing: key, leaving: record) }
    return rest
  }

  /// Whether a webhook configuration lacks a webhook that is active under its key.
  public func hasWebhooks(at key: Bytes, missingFrom configuration: Value) -> Bool {
    let names = Set(Webhook.all(in: configuration).map(\.name))
    return stored?.webhooks(at: key).contains { !names.contains($0.name) } ?? false
  }

  /// Whether no policy or webhook judges the writes of a type, but see `callsWebhooksForReviews`.
  package static func exempt(_ type: ResourceType) -> Bool {
    // Policies and their bindings are exempt, so that a broken one can be removed. So are reviews,
    // so that no policy or webhook can break authentication or authorization.
    type.isVirtual || StoredAdmission.types.prefix(4).contains(where: type.isA)
  }

  private func stored(for target: WriteTarget) -> StoredAdmission? {
    guard let stored, !stored.isEmpty else { return nil }
    if callsWebhooksForReviews, target.type.isVirtual { return stored }
    return Self.exempt(target.type) ? nil : stored
  }

  /// Returns the key of a skipped object that might have denied a request, whose rules are unknown.
  private func skippedKey(for target: WriteTarget) -> Bytes? {
    if let key = stored?.skippedPolicy { return key }
    if let key = stored?.skippedWebhooks, !Self.isConfiguration(target.type) { return key }
    return nil
  }

  /// Whether any policy or webhook may match a request, without examining the request's objects.
  public func mayMatch(
    _ target: WriteTarget, _ subresource: ByteString?, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    guard let stored = stored(for: target) else { return false }
    if skippedKey(for: target) != nil { return true }
    let subresource = subresource ?? ""
    return stored.validating.contains { $0.mayMatch(target, subresource, operations) }
      || stored.mutating.contains { $0.mayMatch(target, subresource, operations) }
      || !Self.isConfiguration(target.type)
        && stored.webhooks.contains { $0.matcher.mayMatch(target, subresource, operations) }
  }

  /// Returns the keys that policies and webhooks read for a request: its namespace and the policy parameters.
  public func requiredKeys(
    _ target: WriteTarget, _ subresource: ByteString?, _ operations: [AdmissionAttributes.Operation]
  ) -> [Bytes] {
    guard let stored = stored(for: target), mayMatch(target, subresource, operations) else {
      return []
    }
    let namespace = AdmissionChain.namespace(of: target)
    if parameterReader != nil || !haveParameters { return namespace }

    let subresource = subresource ?? ""
    let keys =
      namespace
      + stored.validating.flatMap { $0.parameters(target, subresource, operations) }
      + stored.mutating.flatMap { $0.parameters(target, subresource, operations) }
    var seen: Set<Bytes> = []
    return keys.filter { seen.insert($0).inserted }
  }

  /// Evaluates the validating policies, and returns their warnings. `records` holds the records at `requiredKeys`.
  func validate(
    _ request: AdmissionAttributes, in namespace: Value?, _ records: [Bytes: StoredRecord],
    auditingTo annotations: AuditAnnotations?
  ) throws(APIError) -> [ByteString] {
    guard let stored = stored(for: request.target), !request.target.type.isVirtual else {
      return []
    }
    if let key = skippedKey(for: request.target) {
      throw APIError(
        503, "ServiceUnavailable",
        "admission needs \(ByteString(decoding: key)), which has crashed this member; delete it")
    }
    var evaluation = PolicyEvaluation(
      request: request, namespace: namespace, records: records, parameterReader: parameterReader,
      annotations: annotations)
    for entry in stored.validating where entry.mayMatch(request) {
      evaluation.run(entry.policy, entry.bindings)
    }
    try parameterReader?.checkReads()
    if let rejection = evaluation.rejection { throw rejection }
    return evaluation.warnings
  }

  /// Returns the mutating policies that may match, sorted by name.
  func mutatingPolicies(
    _ request: AdmissionAttributes
  ) -> [(policy: MutatingPolicy, bindings: BindingIndex)] {
    guard let stored = stored(for: request.target), !request.target.type.isVirtual else {
      return []
    }
    return stored.mutating.filter { $0.mayMatch(request) }.map { ($0.policy, $0.bindings) }
  }

  /// Returns the position of a webhook among all those of its kind. Cost: O(webhooks).
  func index(of webhook: Webhook) -> Int {
    let earlier = (stored?.webhooks ?? []).prefix { $0.identity != webhook.identity }
    return earlier.count { $0.isMutating == webhook.isMutating }
  }

  /// Returns the webhooks that may match, sorted by configuration name.
  func webhooks(
    isMutating: Bool, _ request: AdmissionAttributes
  ) -> [Webhook] {
    guard let stored = stored(for: request.target), !Self.isConfiguration(request.target.type)
    else { return [] }
    return stored.webhooks.filter {
      $0.isMutating == isMutating
        && $0.matcher.mayMatch(request.target, request.subresource, [request.operation])
    }
  }
}
