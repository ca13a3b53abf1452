/// Decides when a member sends its clients to other members, and when it takes them back (ADR 41).
///
/// It counts checks instead of time, so that a pause of the whole process is ignored.
struct Availability {
  /// Why a member cannot serve.
  enum Cause: String {
    /// The member is cut off, or the cluster has lost its quorum. A member cannot tell which.
    case leaderless = "it has no leader"
    case lagging = "it is far behind the leader"
    /// The replica has stopped ticking.
    case hung = "its replica hangs"
    case removed = "it was removed"
  }

  enum Event {
    /// The replica runs, and says what keeps it from serving. Without peers, no further report follows.
    case report(Cause?, expectsNext: Bool)
    /// `checkMilliseconds` have passed. The installation of a snapshot is no hang, however long it takes.
    case check(isInstallingSnapshot: Bool)
  }

  enum Action: Equatable {
    case sendAway(Cause)
    /// Sends away the streams that were opened since the last action.
    case repeatSendAway
    case takeBack
  }

  static let checkMilliseconds = 250
  private static let checksPerRepetition = 5_000 / checkMilliseconds

  /// Why clients are being sent away, or nil if they are not.
  private(set) var cause: Cause?
  /// The number of checks since the last report. Nil if no report is expected.
  private var silentChecks: Int?
  private var reportedCause: Cause?
  /// The number of checks since the replica could last serve.
  private var troubledChecks = 0
  private var checksSinceAction = 0
  private var hasServed = false
  /// An election timeout, but at least a second, because a busy machine delays a thread that long.
  private let checksPerTimeout: Int

  init(electionTimeoutMilliseconds: Int) {
    checksPerTimeout = max(1_000, electionTimeoutMilliseconds) / Self.checkMilliseconds
  }

  /// Whether the checks have anything to count.
  var needsChecks: Bool { silentChecks != nil }

  mutating func step(_ event: Event) -> Action? {
    switch event {
    case .report(let trouble, let expectsNext):
      silentChecks = expectsNext ? 0 : nil
      reportedCause = trouble
      if trouble == nil {
        troubledChecks = 0
        hasServed = true
      }
    case .check(let isInstallingSnapshot):
      if !isInstallingSnapshot { silentChecks? += 1 }
      if reportedCause != nil { troubledChecks += 1 }
      checksSinceAction += 1
    }

    let newCause = currentCause
    let isRepetitionDue = cause != nil && checksSinceAction >= Self.checksPerRepetition
    guard newCause != cause || isRepetitionDue else { return nil }
    checksSinceAction = 0
    if newCause == cause { return .repeatSendAway }
    cause = newCause
    return newCause.map(Action.sendAway) ?? .takeBack
  }

  /// A lock session of ten seconds is renewed every third of that, so its client has six seconds to leave.
  private var currentCause: Cause? {
    if reportedCause == .removed { return .removed }
    if let silentChecks, silentChecks > 3 * checksPerTimeout { return .hung }
    // An election, even with a split vote, ends within two timeouts. A starting member also waits for its peers' start.
    let timeouts = hasServed ? 2 : 10
    // Clients that were sent away return only when the member can serve.
    let hasLasted = cause != nil || troubledChecks > timeouts * checksPerTimeout
    return hasLasted ? reportedCause : nil
  }
}
