public import KeelsonDocuments

public struct NamespaceQuotas: Sendable {
  public let quotas: [Quota]
  /// For a quota recount, the ResourceQuota with its recomputed status.
  public let counted: Value?
  /// False if the write is part of a batch, which is charged as a whole.
  package var areCharged = true

  public init(_ quotas: [Quota], counted: Value? = nil) {
    self.quotas = quotas
    self.counted = counted
  }
}
