internal import KeelsonPrimitives

/// Compares a leader's disk with those of its followers, by timing one entry after another from its
/// proposal to its commit, and to its own sync.
struct DiskLag: Sendable {
  private struct Sample: Sendable {
    let index: LogIndex
    var ticks = 0
    /// The age at which the entry was committed without the leader's disk.
    var commitTicks: Int?
  }

  /// How many election timeouts an entry must wait for the leader's disk.
  private static let timeouts = 2
  /// How many times as long as the commit the leader's sync must take. Among equally slow disks the
  /// ratio is at most two, because an entry waits for at most one earlier sync.
  private static let ratio = 4

  /// How many election timeouts lie between a stalled leader's attempts to hand over. An attempt
  /// that fails, as it does if all disks are stalled, blocks writes for one timeout.
  private static let stalledTimeouts = 5

  private var sample: Sample?
  /// The ticks since the election or the last transfer.
  private var age = 0

  /// Starts timing an entry that has just been proposed, unless another is being timed.
  mutating func proposed(_ index: LogIndex) {
    if sample == nil {
      sample = Sample(index: index)
    }
  }

  mutating func tick(committed: LogIndex, durable: LogIndex) {
    age += 1
    guard var timed = sample.take(), timed.index > durable else { return }
    timed.ticks += 1
    if timed.commitTicks == nil, timed.index <= committed {
      timed.commitTicks = timed.ticks
    }
    sample = timed
  }

  /// Returns whether a leader whose disk is stalled may try to hand over now.
  func isHandoverDue(electionTicks: Int) -> Bool { age >= Self.stalledTimeouts * electionTicks }

  /// Returns whether a quorum of other members is likely to have much faster disks than the leader.
  func isFarBehind(electionTicks: Int) -> Bool {
    guard let sample, let commitTicks = sample.commitTicks else { return false }
    return sample.ticks >= max(Self.timeouts * electionTicks, Self.ratio * commitTicks)
  }
}
