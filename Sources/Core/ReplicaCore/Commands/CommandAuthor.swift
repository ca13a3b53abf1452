public import Access

/// The user or member that proposed a command.
public enum CommandAuthor: Hashable, Sendable {
  /// No authenticated user: authentication was disabled, or the leader proposed the entry on a timer.
  case unknown
  /// The member itself, for background work such as automatic compaction.
  case member
  /// An authenticated user.
  case user(Caller)

  public var caller: Caller? {
    if case .user(let caller) = self { return caller }
    return nil
  }
}
