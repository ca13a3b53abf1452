public import KeelsonPrimitives

/// The revision of the CRD with which a request decodes, prunes and validates custom resources.
///
/// An older CRD than the object would prune the fields that a newer one has added. So reads check
/// it after they have read the store, and writes make it a condition of their transaction.
public struct CRDRevision: Sendable {
  public let key: Bytes
  public let modRevision: Revision

  public init(key: Bytes, modRevision: Revision) {
    self.key = key
    self.modRevision = modRevision
  }
}
