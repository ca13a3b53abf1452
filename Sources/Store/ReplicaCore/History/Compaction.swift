package import KeelsonPrimitives

/// A compaction that this process has applied. It is not stored, so a restart can forget it.
package struct Compaction: Hashable, Sendable {
  package enum Origin: Sendable {
    case leader, client
    /// The jump to a new timeline, which leaves no earlier revision readable.
    case restore
  }

  /// The oldest revision that stays readable.
  package let revision: Revision
  package let origin: Origin
}
