package import KeelsonAPIMachinery
package import KeelsonAdmission
package import KeelsonDocuments
package import KeelsonKinds
package import KeelsonPrimitives
package import KeelsonRegistry
internal import KeelsonRequests
package import KeelsonSerialization

/// A write that is about to be admitted.
package struct ObjectWrite: Sendable {
  package typealias Confirmation =
    @Sendable (WritePlan, StoredRecord, WriteRequest) throws(APIError) -> Bool

  package var request: WriteRequest
  package var object: ObjectReference
  /// The manifest; nil for a deletion.
  package var body: Value?
  /// Decides, for every plan that would change a stored object, whether to go through with it.
  package var confirm: Confirmation?

  package init(
    request: WriteRequest, object: ObjectReference, body: Value? = nil, confirm: Confirmation? = nil
  ) {
    (self.request, self.object, self.body, self.confirm) = (request, object, body, confirm)
  }
}

/// What differs between a write by keelsonctl and one by an API server: the user, RBAC, webhooks
/// and quotas.
package protocol WriteAdmission: Sendable {
  var user: UserInfo { get }
  /// The policies and webhooks that apply; nil for those in the store.
  var policies: AdmissionPolicies? { get }
  /// The server's flags; nil if only the ranges in the store count.
  var serviceRanges: ServiceRanges.Flags? { get }

  /// Throws unless the user may use a verb.
  func authorize(_ verb: ByteString, _ object: ObjectReference) throws(APIError)

  /// Adds what only this admission knows to a request and its records, before each plan.
  func prepare(_ request: inout WriteRequest, _ records: inout WriteMachine.Records)
    async throws(APIError)

  /// Authorizes a write, plans it with `makePlan`, and audits the outcome.
  func supervise(
    _ write: ObjectWrite, exists: Bool, _ makePlan: () throws(APIError) -> WritePlan
  ) throws(APIError) -> WritePlan

  /// Returns the function that calls the webhooks of one write.
  func makeWebhookCaller() -> WebhookCaller

  /// Charges the result of a whole plan to the quotas, and returns the first denial.
  /// - Parameter kinds: the served kinds, with those that the plan defines.
  /// - Parameter prepaid: unless it is nil, quotas are charged in the store at once, where that is
  ///   possible. It collects their keys, so that none is charged twice.
  func chargeQuotas(_ kinds: ResourceTable, prepaid: inout Set<Bytes>?) async throws(StoreFailure)
    -> QuotaCharges.Denial?

  /// Has other writes wait that would change the plan's quotas or allocators, as far as that is
  /// possible. They continue when the returned function is called.
  func lockSharedRecords(_ kinds: ResourceTable) async -> @Sendable () -> Void
}

extension WriteAdmission {
  package func chargeQuotas(_ kinds: ResourceTable, prepaid: inout Set<Bytes>?) -> QuotaCharges
    .Denial?
  { nil }

  package func lockSharedRecords(_ kinds: ResourceTable) -> @Sendable () -> Void { {} }
}

package typealias WebhookCaller = @Sendable (WebhookCalls) async -> Result<WebhookReplies, APIError>

/// The admission of a client that writes to the store itself, and so is an administrator.
package struct DirectAdmission: WriteAdmission {
  package let user = UserInfo.storeAdministrator
  package var policies: AdmissionPolicies?
  package let serviceRanges: ServiceRanges.Flags? = nil
  /// Where to look for the parameters of policies that the store lacks.
  package var parameters: (any WritableObjectStore)?
  /// The keys at which `parameters` wins over the store.
  package var changedParameters: Set<Bytes> = []
  package var release = KubernetesRelease.newest

  package init() {}

  package func authorize(_ verb: ByteString, _ object: ObjectReference) {}

  package func prepare(
    _ request: inout WriteRequest, _ records: inout WriteMachine.Records
  ) async throws(APIError) {
    request.settings.release = release
    do throws(StoreFailure) {
      for record in try await parameters?.records(at: request.requiredKeys) ?? []
      where records.others[record.key] == nil || changedParameters.contains(record.key) {
        records.others[record.key] = record
      }
    } catch { throw .internalError(error.message) }
  }

  package func supervise(
    _ write: ObjectWrite, exists: Bool, _ makePlan: () throws(APIError) -> WritePlan
  ) throws(APIError) -> WritePlan {
    try makePlan()
  }

  /// Treats every webhook call as failed, because only API servers call webhooks.
  package func makeWebhookCaller() -> WebhookCaller {
    let failure = WebhookResponse.none(
      "only members that serve the Kubernetes API call webhooks: use kubectl")
    return { .success($0.replies(admission: { _ in failure }, conversion: { _ in failure })) }
  }
}

extension UserInfo {
  /// The user of direct writes. A client with write access to the whole store is effectively an administrator.
  static let storeAdministrator = administrator("kubernetes-admin")
}
