/// Faults that a test build can be told to have, so that it is proven that the tests would find them.
///
/// Builds without `DEBUG` or `PLANTED_BUGS`, shipped ones among them, do not contain the code that could
/// turn one on.
public enum PlantedBug: String, CaseIterable, Hashable, Sendable {
  /// A sync of the log is skipped, and reported as done.
  case skippedSync = "skipped-sync"
  /// An entry of an earlier term is committed by counting.
  case oldTermCommit = "old-term-commit"
  /// A member that restarts forgets whom it voted for.
  case forgottenVote = "forgotten-vote"
  /// A leader serves a read without asking a majority.
  case unconfirmedRead = "unconfirmed-read"
  /// A leader counts its own log before it is durable.
  case earlyOwnCount = "early-own-count"
  /// A follower takes entries without comparing what lies before them.
  case uncheckedAppend = "unchecked-append"
  /// The log is cut before the engine's flush completed.
  case earlyCut = "early-cut"
  /// The applied index reaches the engine in a batch of its own, behind what was applied.
  case splitAppliedIndex = "split-applied-index"
  /// Now and then a watch is not told of an event.
  case droppedWatchEvent = "dropped-watch-event"
  /// A leader that leads again goes by the lease times of its earlier term.
  case oldLeaseClock = "old-lease-clock"
  /// A member that has forgotten what it promised votes as if nothing had happened.
  case forgetfulVoter = "forgetful-voter"
  /// It is noted that a write of the log was synced before it was.
  case earlyMark = "early-mark"
  /// A member with a new disk votes as the one that it was when the cluster began.
  case newDiskVoter = "new-disk-voter"
  /// A leader commits its own removal before the others can know of it, and stops after an election timeout.
  case hastyDeparture = "hasty-departure"
  /// A lease is renewed without regard to the remainder that is on its way into the log.
  case unnotedRemainder = "unnoted-remainder"
  /// What an older segment has left in a file of the log is taken for a later write if it merely looks like the header of
  /// one.
  case trustedHeader = "trusted-header"
  /// The first segment of a log has no salt, so that values of clients can pass for its records.
  case saltlessLog = "saltless-log"

  /// A follower says of what it had a deposed leader propose that it was not done.
  case deniedForward = "denied-forward"
  /// An initial member with a new disk refuses members that joined later, so they cannot stop its bootstrap.
  case blindBootstrap = "blind-bootstrap"
  /// A member refuses members that were added while it was down.
  case refusedNewcomer = "refused-newcomer"
  /// A member applies its limit for client requests to messages of other members.
  case clientLimitForPeers = "client-limit-for-peers"
  /// A direct write is split inside a block, so recovery zeroes acknowledged bytes until it writes the next piece.
  case unalignedPieces = "unaligned-pieces"

  /// Whether this build can have any.
  public static var isPossible: Bool {
    #if DEBUG || PLANTED_BUGS
      true
    #else
      false
    #endif
  }
}
