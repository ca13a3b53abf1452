internal import APIMachinery
internal import Admission
internal import Primitives
internal import Registry
internal import Serialization
internal import Synchronization

extension KubernetesContext {
  /// Returns the quotas that apply to a write, without blocking. Nil if they are too many, too large, not in memory, or
  /// need a recount.
  func cachedQuotas(in namespace: ByteString, for write: WriteRequest) -> NamespaceQuotas? {
    guard let records = admissionRecords.records(at: [QuotaIndex.type.prefix(namespace: namespace)])
    else {
      return nil
    }
    return NamespaceQuotas(
      records.values.sorted { isOrdered($0.key, before: $1.key) }, for: write,
      hasController: countsQuotas.load(ordering: .acquiring))
  }

  /// Returns the quotas that apply to a write. May be slow, and block on disk I/O.
  func quotas(for write: WriteRequest) throws(APIError) -> NamespaceQuotas {
    do throws(StoreFailure) {
      return try NamespaceQuotas(
        for: write, in: try storeView(), hasController: countsQuotas.load(ordering: .acquiring),
        at: .now)
    } catch { throw .unavailable(error.message) }
  }
}
