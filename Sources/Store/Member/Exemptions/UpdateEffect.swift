package import KeelsonMVCC
package import KeelsonPrimitives

/// What an update does to a Kubernetes object, if it stores no new data of a user.
package struct UpdateEffect: Hashable, Sendable {
  /// Compares a record with its new value. It returns nil for an ordinary update, and may block.
  package typealias Classifier = @Sendable (Store, Record, Bytes) -> UpdateEffect?

  package enum Kind: Hashable, Sendable {
    /// It sets the deletion timestamp.
    case startsDeletion
    /// It changes the status of a built-in kind, which ordinary users cannot write.
    case status(isForDeletion: Bool)
    /// It is a later step of a deletion, or takes a right away.
    case removal
    /// It only adds bookkeeping, such as an entry in `managedFields` or the times of a Lease.
    case bookkeeping
    /// The member has no key for the values. By their sizes, it may be a step of a deletion.
    case unreadable
  }

  package let kind: Kind
  /// The bytes that it adds, without those of encryption if the values can be read.
  package let growth: Int

  package init(_ kind: Kind, growth: Int) {
    self.kind = kind
    self.growth = growth
  }
}
