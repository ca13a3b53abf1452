internal import Glibc
internal import KeelsonEnvironment
internal import KeelsonPrimitives
public import KeelsonTelemetry
internal import Synchronization

/// How long the engine thread took to compact history and to reclaim disk space.
public final class CompactionDurations: Sendable {
  /// How long each step of a compaction blocked writes.
  public let indexPauses = Histogram(firstBoundMicroseconds: 500)
  /// How long writing each step of a compaction to the engine took. This blocks no requests.
  public let enginePauses = Histogram(firstBoundMicroseconds: 1_000)
  /// The total duration of each compaction, including pauses.
  public let totals = Histogram(firstBoundMicroseconds: 100_000)
  /// How long reclaiming the disk space of compacted history took.
  public let reclaims = Histogram(firstBoundMicroseconds: 100_000)
  private let last = Atomic<Int64>(0)
  private let reclaiming = Atomic<Bool>(false)

  init() {}

  /// When the last compaction ended, in seconds of Unix time; 0 if there was none since the start.
  public var lastEnd: Int64 { last.load(ordering: .relaxed) }

  public var isReclaiming: Bool { reclaiming.load(ordering: .relaxed) }

  func noteCompaction(after duration: Duration) {
    totals.observe(nanoseconds: duration.saturatingNanoseconds)
    last.store(Int64(time(nil)), ordering: .relaxed)
  }

  func noteReclaim(isRunning: Bool) { reclaiming.store(isRunning, ordering: .relaxed) }
}
