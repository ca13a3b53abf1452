public import KeelsonPrimitives

/// Identifies an entry: no two entries of a group have the same index and term ("log matching", section 5.3 of the Raft
/// paper).
public struct EntryID: Hashable, Sendable, CustomStringConvertible {
  public var index: LogIndex
  public var term: Term

  public init(index: LogIndex, term: Term) {
    self.index = index
    self.term = term
  }

  /// The position before the first entry.
  public static let zero = EntryID(index: .zero, term: .zero)

  /// Returns whether a log that ends here is at least as up-to-date as one that ends at `other` (section 5.4.1).
  public func isUpToDate(with other: EntryID) -> Bool {
    term != other.term ? term > other.term : index >= other.index
  }

  public var description: String { "\(index)@\(term)" }
}

public struct SnapshotMetadata: Hashable, Sendable {
  /// The last entry that the snapshot contains.
  public var last: EntryID
  /// The configuration as of the snapshot.
  public var configuration: Configuration

  public init(last: EntryID, configuration: Configuration) {
    self.last = last
    self.configuration = configuration
  }
}
