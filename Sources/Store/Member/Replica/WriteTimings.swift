internal import KeelsonEnvironment
public import KeelsonReplicaCore

/// The times at which a write passed each stage on this member.
///
/// All times are nanoseconds of the monotonic clock. The clock is read once per batch, so a write pays only for three
/// copies.
public struct WriteTimings: Sendable {
  public var command: Command { proposal.command }
  public var author: CommandAuthor { proposal.author }
  /// When the write was submitted. Capped at `taken`, because the replica reads the clock before it drains the queue.
  public var arrived: UInt64 { min(marks.arrived, marks.taken).nanoseconds }
  /// When the replica dequeued the write.
  public var taken: UInt64 { marks.taken.nanoseconds }
  /// When the write was durable in the local log. Equal to `taken` on a follower, and if a quorum was faster.
  public var logged: UInt64 { marks.logged.nanoseconds }
  /// When the write was committed. Equal to `logged` with a single voter.
  public let agreed: UInt64
  /// When the write was applied, together with the rest of its committed batch.
  public let applied: UInt64

  private let proposal: Proposal
  private let marks: Submission.Marks

  init(
    _ proposal: Proposal, _ marks: Submission.Marks,
    _ times: (agreed: MonotonicTime, applied: MonotonicTime)
  ) {
    self.proposal = proposal
    self.marks = marks
    agreed = times.agreed.nanoseconds
    applied = times.applied.nanoseconds
  }
}

/// The timestamps of the batch of requests that the replica is processing.
struct IterationTimes {
  /// When the queue was drained.
  var taken = MonotonicTime(nanoseconds: 0)
  /// When the first response was sent, after the batch was applied. Nil until then.
  var applied: MonotonicTime?
}
