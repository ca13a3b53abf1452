public import KeelsonPrimitives

/// One client request and its outcome.
public struct ClientOperation: Hashable, Sendable {
  public enum Action: Hashable, Sendable {
    /// A linearizable read of a key.
    case read(Bytes)
    /// A put of a unique value, or a deletion if nil. With `ifModifiedAt`, it runs only if that is the key's mod
    /// revision (0 if the key does not exist).
    case write(Bytes, value: Bytes?, ifModifiedAt: Revision?)
  }

  public enum Outcome: Hashable, Sendable {
    /// The request may have been applied, or may still be.
    case unknown
    /// The request was not applied, and never will be.
    case refused
    /// A read returned this version, or none, at a store revision.
    case read(RevisionHistory.Version?, at: Revision)
    /// The write created this revision.
    case written(at: Revision)
    /// The write's condition did not hold at this revision.
    case unchanged(at: Revision)
  }

  public var action: Action
  /// When the request was sent, on a clock that all clients share.
  public var begin: UInt64
  /// When the response arrived, or `.max` if none did.
  public var end: UInt64
  public var outcome: Outcome

  public init(_ action: Action, begin: UInt64, end: UInt64 = .max, outcome: Outcome) {
    self.action = action
    self.begin = begin
    self.end = end
    self.outcome = outcome
  }

  public var key: Bytes {
    switch action {
    case .read(let key), .write(let key, _, _): key
    }
  }

  /// The revision in the response.
  var revision: Revision? {
    switch outcome {
    case .unknown, .refused: nil
    case .read(_, let revision), .written(let revision), .unchanged(let revision): revision
    }
  }

  /// Whether the write is known to have been applied.
  var isWritten: Bool { if case .written = outcome { true } else { false } }
}
