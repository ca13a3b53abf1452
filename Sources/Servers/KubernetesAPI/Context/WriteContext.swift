internal import KeelsonAdmission
internal import KeelsonKinds
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// The state that writes share, whether they come from a request, an apply or a controller.
final class WriteContext: Sendable {
  let member: Member
  let store: DecryptingStore
  let readDefaults: ReadDefaults
  let kinds: ResourceTableCache
  let readers: ReaderPool
  let access: AccessContext
  let services: ServiceIndex
  let policies: AdmissionPolicyCache
  /// The indexes of lists, which also select the parameters of policies.
  let selectorIndexes: SelectorIndexes
  let quotas: QuotaIndex
  let admissionRecords: AdmissionRecordCache
  let webhooks: WebhookClient
  let podSecurityMetrics: PodSecurityMetrics
  let objects = ObjectCache()
  let unchangedApplies = UnchangedApplies()
  /// Whether the ResourceQuota controller is enabled and started on this member.
  let countsQuotas = Atomic<Bool>(false)
  /// Serializes the Service writes that may allocate a ClusterIP or NodePort.
  let serviceLock = KeyedMutex(waitingMax: KubernetesLimits.waitingServiceChanges)
  /// Serializes the retries of writes that conflict on an object.
  let objectLocks = KeyedMutex(waitingMax: KubernetesLimits.waitingObjectChanges)
  let admission: AdmissionSettings

  init(
    _ member: Member, _ store: DecryptingStore, _ kinds: ResourceTableCache,
    _ access: AccessContext, _ selectorIndexes: SelectorIndexes, _ options: KubernetesOptions,
    _ metrics: RequestMetrics, _ readDefaults: ReadDefaults
  ) {
    self.member = member
    self.store = store
    self.readDefaults = readDefaults
    self.kinds = kinds
    self.access = access
    self.selectorIndexes = selectorIndexes
    readers = member.readers
    admission = options.admission
    services = ServiceIndex(store.withoutDefaults, options.serviceRanges)
    policies = AdmissionPolicyCache(store, options.admission)
    quotas = QuotaIndex(member.store)
    admissionRecords = AdmissionRecordCache(store)
    webhooks = WebhookClient(
      store, metrics.webhooks, member, for: .write, credentials: options.webhookCredentials)
    podSecurityMetrics = metrics.podSecurity
  }

  /// Returns a view of the store with the current resource table. May block on disk I/O.
  func storeView() throws(StoreFailure) -> MemberStoreView {
    MemberStoreView(kinds: try kinds.current(), store: store)
  }
}
