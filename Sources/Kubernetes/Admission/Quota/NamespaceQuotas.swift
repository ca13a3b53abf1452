public import Documents

/// The quotas of a namespace, which a change in it is held to.
public struct NamespaceQuotas: Sendable {
  public let quotas: [Quota]
  /// For a write that is to note in a quota what is used: the quota with that.
  public let counted: Value?

  public init(_ quotas: [Quota], counted: Value? = nil) {
    self.quotas = quotas
    self.counted = counted
  }

}
