internal import KeelsonPrimitives

/// Measures how long a member takes to apply what the cluster has committed, one sample after another.
struct CommitLag: Sendable {
  /// The highest commit index that a leader has reported. The local log may end before it.
  private var reported = LogIndex.zero
  /// The index that is being timed.
  private var target = LogIndex.zero
  private var targetTicks = 0
  private var lastTargetTicks = 0

  /// The lag in ticks. It falls only when a later sample is faster, so that it does not drop between samples.
  var ticks: Int { max(targetTicks, lastTargetTicks) }

  mutating func note(committed index: LogIndex) { reported = max(reported, index) }

  mutating func tick(applied: LogIndex) {
    guard applied >= target else {
      targetTicks += 1
      return
    }
    lastTargetTicks = targetTicks
    target = reported
    targetTicks = 0
  }
}
