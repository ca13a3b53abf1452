public import APIMachinery
public import Admission
internal import Documents
public import Serialization

extension NamespaceQuotas {
  /// Objects that are read at most to count for one request. In a larger namespace a new quota holds once the controller has
  /// counted, as it always does with a kube-apiserver.
  private static let countedMax = 10_000

  /// Takes what a write needs from the quotas' records; nil if something has to be counted first.
  /// - Parameter records: of all quotas in the namespace, in the order of their keys.
  /// - Parameter hasController: as below.
  public init?(_ records: [StoredRecord], for write: WriteRequest, hasController: Bool) {
    if write.quotaCounter != nil { return nil }
    let type = write.type
    let quotas = records.compactMap(Quota.init)
    // Those are left out that were about the object, and are to be so no more.
    self.init(quotas.filter { !hasController || $0.isCounted(for: type) || $0.tracks(type) })
    if hasController, !self.quotas.allSatisfy({ $0.isCounted(for: type) }) { return nil }
  }

  /// Reads what a write needs. It may take long.
  ///
  /// To be called after the record of the write's own object has been read: what is counted then holds as long as that is
  /// the same, for whatever takes something changes it.
  /// - Parameter hasController: whether a controller keeps count of what is used. A quota that it has not come to yet then holds
  ///   nevertheless: what is used is counted here. Without one, quotas hold as far as somebody has counted.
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
      // Amounts may be written in several ways.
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
