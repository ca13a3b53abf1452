/// Deliberate bugs that a test build can enable, to prove that the tests detect them.
///
/// Builds without `DEBUG` or `PLANTED_BUGS`, including release builds, do not contain the code that enables them.
public enum PlantedBug: String, CaseIterable, Hashable, Sendable {
  /// A sync of the log is skipped, and reported as done.
  case skippedSync = "skipped-sync"
  /// A leader commits an entry of an earlier term by counting replicas (figure 8 of the Raft paper).
  case oldTermCommit = "old-term-commit"
  /// A member that restarts forgets its vote.
  case forgottenVote = "forgotten-vote"
  /// A leader serves a read without confirming its leadership with a quorum.
  case unconfirmedRead = "unconfirmed-read"
  /// A leader counts its own log towards a quorum before it is durable.
  case earlyOwnCount = "early-own-count"
  /// A follower appends entries without checking the term of the preceding entry.
  case uncheckedAppend = "unchecked-append"
  /// The log is truncated before the engine's flush has completed.
  case earlyCut = "early-cut"
  /// The applied index is written to the engine in a separate batch, after the data.
  case splitAppliedIndex = "split-applied-index"
  /// Some watch events are dropped.
  case droppedWatchEvent = "dropped-watch-event"
  /// A re-elected leader keeps the lease deadlines of its earlier term.
  case oldLeaseClock = "old-lease-clock"
  /// A member that has lost its state votes as if it had not.
  case forgetfulVoter = "forgetful-voter"
  /// A log write is recorded as synced before it is.
  case earlyMark = "early-mark"
  /// An initial member with a new disk votes as if it still had its original data.
  case newDiskVoter = "new-disk-voter"
  /// A leader commits its own removal before the others can know of it, and stops after an election timeout.
  case hastyDeparture = "hasty-departure"
  /// A lease is renewed without regard to an in-flight checkpoint.
  case unnotedRemainder = "unnoted-remainder"
  /// Stale data in a recycled segment is mistaken for a later write if it merely resembles a record header.
  case trustedHeader = "trusted-header"
  /// The first log segment has no salt, so client values can be mistaken for records.
  case saltlessLog = "saltless-log"

  /// A follower reports that a proposal forwarded to a deposed leader was not applied, although its outcome is unknown.
  case deniedForward = "denied-forward"
  /// An initial member with a new disk rejects members that joined later, so they cannot stop its bootstrap.
  case blindBootstrap = "blind-bootstrap"
  /// A member rejects members that were added while it was down.
  case refusedNewcomer = "refused-newcomer"
  /// A member applies the size limit for client requests to messages from other members.
  case clientLimitForPeers = "client-limit-for-peers"
  /// A direct write is split inside a block, so recovery zeroes acknowledged bytes until it writes the rest.
  case unalignedPieces = "unaligned-pieces"
  /// The engine gets applied entries that are not yet durable in the log.
  case engineAhead = "engine-ahead"
  /// A finished log write is taken to include the entries that were buffered while it ran.
  case overcountedWrite = "overcounted-write"
  /// A log write that began before a truncation makes the replacing entries count as durable.
  case replacedWrite = "replaced-write"
  /// A membership change is applied before its commit is durable.
  case earlyMembership = "early-membership"

  /// Whether this build can enable the deliberate bugs.
  public static var isPossible: Bool {
    #if DEBUG || PLANTED_BUGS
      true
    #else
      false
    #endif
  }
}
