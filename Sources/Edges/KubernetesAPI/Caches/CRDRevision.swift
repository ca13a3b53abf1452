internal import APIMachinery
internal import MVCC
internal import Primitives

/// The revision of the CRD with which a request decodes, prunes and validates custom resources.
///
/// An older CRD than the object would prune the fields that a newer one has added. So reads check it after they have read
/// the store, and writes make it a condition of their transaction.
struct CRDRevision: Sendable {
  let key: Bytes
  let modRevision: Revision

  var comparison: Comparison {
    Comparison(KeyRange(key), .equal, .modRevision(modRevision.rawValue))
  }

  /// Throws `crdChanged` if the CRD has been changed or deleted. Cheap enough for an event loop.
  func check(in store: Store) throws(APIError) {
    if store.get(key, in: 0..<key.count).record?.revision.main != modRevision { throw .crdChanged }
  }
}
