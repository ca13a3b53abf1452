internal import APIMachinery
internal import Admission
internal import Primitives
internal import Registry
internal import Serialization
internal import Synchronization

extension KubernetesContext {
  /// The quotas that a change is held to; nil if they are many or long, in the engine, or somebody has to count first.
  func cachedQuotas(in namespace: String, for write: WriteRequest) -> NamespaceQuotas? {
    guard let records = admissionRecords.records(at: [QuotaIndex.type.prefix(namespace: namespace)])
    else {
      return nil
    }
    return NamespaceQuotas(
      records.values.sorted { isOrdered($0.key, before: $1.key) }, for: write,
      areCounted: countsQuotas.load(ordering: .acquiring))
  }

  /// The quotas that a change is held to. It may take long, and wait for the engine.
  func quotas(for write: WriteRequest) throws(APIError) -> NamespaceQuotas {
    do throws(StoreFailure) {
      return try NamespaceQuotas(
        for: write, in: try storeView(), areCounted: countsQuotas.load(ordering: .acquiring),
        at: .now)
    } catch { throw .unavailable(error.message) }
  }
}
