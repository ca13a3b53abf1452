public import KeelsonAccess
public import KeelsonPrimitives

/// The user or member that proposed a command.
public enum CommandAuthor: Hashable, Sendable {
  /// No authenticated user: authentication was disabled, or the leader proposed the entry on a timer.
  case unknown
  /// The member itself, for background work such as automatic compaction.
  case member
  /// An authenticated user.
  case user(Caller)
  /// One of the above, and the author to record with the command's revisions. Requires feature level `authors`.
  indirect case attributed(CommandAuthor, to: ChangeAuthor)

  public var caller: Caller? {
    switch self {
    case .user(let caller): caller
    case .attributed(let proposer, _): proposer.caller
    case .unknown, .member: nil
    }
  }

  public var changeAuthor: ChangeAuthor? {
    if case .attributed(_, let author) = self { author } else { nil }
  }
}
