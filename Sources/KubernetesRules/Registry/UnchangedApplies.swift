internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import Synchronization

/// Remembers the server-side applies that have changed nothing. GitOps tools repeat them for all their objects.
///
/// An entry is a keyed hash of everything that the plan has read, so a change needs no invalidation.
package final class UnchangedApplies: Sendable {
  /// The cache is cleared when it has this many entries, which take about 2 MiB.
  private static let countMax = 131_072

  fileprivate let digests = Mutex<Set<Int>>([])

  package init() {}

  fileprivate func insert(_ digest: Int) {
    digests.withLock { digests in
      if digests.count >= Self.countMax { digests = [] }
      digests.insert(digest)
    }
  }
}

extension WriteRequest {
  /// Plans the write, unless it is an apply that has changed nothing before, and has the same inputs now.
  func planUnlessUnchanged(_ records: WriteMachine.Records) throws(APIError) -> WritePlan {
    guard let unchangedApplies, let current = records.current,
      let digest = digest(current, records)
    else { return try plan(records.current, records.others, allocator: records.allocator) }
    if unchangedApplies.digests.withLock({ $0.contains(digest) }) {
      return WritePlan(repeating: current)
    }

    var request = self
    let recorder = authorizer.map(RecordingAuthorizer.init)
    request.authorizer = recorder
    let plan = try request.plan(current, records.others, allocator: records.allocator)
    // The next request must repeat warnings, audit annotations, and checks of permissions.
    if plan.change == .none, plan.related.isEmpty, plan.warnings.isEmpty,
      auditAnnotations?.isEmpty != false, recorder?.wasAsked.load(ordering: .relaxed) != true
    {
      unchangedApplies.insert(digest)
    }
    return plan
  }

  /// Hashes the inputs of an apply. Returns nil for other writes, and if the plan can read more than its records.
  private func digest(_ current: StoredRecord, _ records: WriteMachine.Records) -> Int? {
    let options = target.options
    guard let patch, patch.kind == .apply, subresource == nil || subresource == "status",
      !options.reportsDryRun, !dropsManagedFields, !needsSlowAdmission, !needsLookUp
    else { return nil }

    var hasher = Hasher()
    // The JSON has no ambiguous concatenations, and is faster to hash than the values.
    let inputs = Value.array([
      patch.body, .array(patch.errorMessages.map(Value.string)), options.requester.value,
      .string(options.manager), .string(options.rawFieldValidation),
      .bool(options.isForced == true),
      .string(target.apiVersion), .string(subresource ?? ""), .bool(authorizer == nil),
      .bool(auditAnnotations == nil),
    ])
    unsafe inputs.json.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
    hasher.combine(settings)
    // A Service that keeps its addresses and ports depends on the ranges, but not on other allocations.
    hasher.combine(records.allocator?.configuration)
    hasher.combine(target.type.specDigest)
    hasher.combine(current.key)
    hasher.combine(current.modRevision)
    hasher.combine(records.others.mapValues(\.modRevision))
    return hasher.finalize()
  }
}

/// Records whether a plan depends on permissions.
private final class RecordingAuthorizer: Authorizer {
  let wasAsked = Atomic(false)
  private let authorizer: any Authorizer

  init(_ authorizer: any Authorizer) { self.authorizer = authorizer }

  private var asked: any Authorizer {
    wasAsked.store(true, ordering: .relaxed)
    return authorizer
  }

  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    asked.allows(request, to: user)
  }

  func decision(on request: AuthorizationAttributes, by user: UserInfo) -> AuthorizationDecision {
    asked.decision(on: request, by: user)
  }

  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    asked.reason(for: request, of: user)
  }

  func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    asked.rules(for: user, in: namespace)
  }

  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    asked.rules(ofRole: name, in: namespace)
  }
}
