public import KeelsonDocuments

public struct NamespaceQuotas: Sendable {
  public let quotas: [Quota]
  /// For a quota recount, the ResourceQuota with its recomputed status.
  public let counted: Value?

  public init(_ quotas: [Quota], counted: Value? = nil) {
    self.quotas = quotas
    self.counted = counted
  }

}
