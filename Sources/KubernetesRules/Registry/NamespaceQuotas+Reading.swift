public import KeelsonAPIMachinery
public import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonPrimitives
public import KeelsonSerialization

extension NamespaceQuotas {
  /// The maximum number of objects that one request decodes for a quota recount. In a larger namespace, a new quota
  /// takes effect once the controller has computed its usage, as with kube-apiserver.
  private static let countedMax = 10_000

  /// Uses the stored status of the namespace's quotas, given in key order. Returns nil if a recount is needed first.
  public init?(_ records: [StoredRecord], for write: WriteRequest, hasController: Bool) {
    if write.quotaCounter != nil { return nil }
    let type = write.type
    let quotas = records.compactMap(Quota.init)
    // Skip quotas whose status still limits this type although their spec no longer does.
    self.init(quotas.filter { !hasController || $0.isCounted(for: type) || $0.tracks(type) })
    if hasController, !self.quotas.allSatisfy({ $0.isCounted(for: type) }) { return nil }
  }

  /// Reads the quotas for a write, recounting where needed, which can be slow.
  ///
  /// Call this after reading the write's own record. A recount stays valid while the quota's record is unchanged,
  /// because every charge updates that record.
  /// - Parameter hasController: whether the quota controller runs. If so, a quota that it has not processed yet is
  ///   counted here. Otherwise the stored status is used as it is.
  public init(
    for write: WriteRequest, in view: some StoreView, hasController: Bool, at stamp: RequestStamp
  ) throws(StoreFailure) {
    let namespace = write.namespace ?? ""
    if let counter = write.quotaCounter {

      guard let record = try view.record(write.key), var quota = Quota(record) else {
        self.init([])
        return
      }
      let used = try counter.used(by: quota, in: namespace, of: view, at: stamp)
      // Keep the stored status if it is equal by value, because its quantities may be formatted differently.
      if !quota.isCounted || used != quota.used { quota.setUsed(used) }
      self.init([], counted: quota.objectWithStatus.withMetadata { $0["resourceVersion"] = nil })
      return
    }
    let records = try view.records(below: ResourceType.resourceQuotas.prefix(namespace: namespace))
    if let known = Self(records, for: write, hasController: hasController) {
      self = known
      return
    }
    let counter = QuotaCounter()
    var quotas: [Quota] = []
    for record in records {
      guard var quota = Quota(record), quota.tracks(write.type) else { continue }
      if !quota.isCounted(for: write.type),
        try QuotaCount.size(of: quota, in: namespace, of: view) <= Self.countedMax
      {
        quota.setUsed(try counter.used(by: quota, in: namespace, of: view, at: stamp))
      }
      quotas.append(quota)
    }
    self.init(quotas)
  }
}
