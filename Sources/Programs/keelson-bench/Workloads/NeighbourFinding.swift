internal import NIOCore

/// One server's latencies and fsyncs during one kind of large request.
struct NeighbourFinding: Sendable, CustomStringConvertible {
  /// The server's condition after the large request.
  enum Recovery: Sendable {
    /// The server served a put and a get after this many seconds.
    case responded(seconds: Double)
    /// The server did not respond, and was restarted with its data.
    case restarted
    /// The restart failed.
    case gone
  }

  var neighbour: NeighboursWorkload.Neighbour
  var seconds = Double.nan
  var gets = Histogram()
  var puts = Histogram()
  var problem: String?
  var recovery = Recovery.gone
  /// The server's fsync histogram, if available.
  var syncs: SyncCounts?
  /// The intervals of the gets and puts slower than `slowCall`, in Unix time.
  private(set) var slow: [Range<Double>] = []
  /// How many of the slow calls were only slow because of fsyncs; nil if unknown.
  private(set) var held: Int?
  /// Whether there were slow syncs that the server has not logged.
  private(set) var hasUnlogged = false

  /// The threshold for a slow get or put, in seconds.
  static let slowCall = 0.025
  /// The flags that make Keelson log slow syncs.
  static let flags = ["--warning-unary-request-duration", "10ms"]

  init(neighbour: NeighboursWorkload.Neighbour) { self.neighbour = neighbour }

  /// The higher p99 of gets and puts in milliseconds; infinite without responses.
  var worst: Double { max(Self.p99(gets), Self.p99(puts)) }

  /// Returns the p99 in milliseconds; infinite without responses.
  static func p99(_ latencies: Histogram) -> Double {
    latencies.count == 0 ? .infinity : latencies.quantile(0.99) / 1_000
  }

  /// Records recent slow calls, converting their times to the wall clock.
  mutating func note(slow calls: [Range<NIODeadline>]) {
    let (now, wallTime) = (NIODeadline.now(), ProcessClock.wallTime)
    func time(_ instant: NIODeadline) -> Double {
      wallTime - Double((now - instant).nanoseconds) / 1e9
    }
    slow += calls.map { time($0.lowerBound)..<time($0.upperBound) }
  }

  /// Attributes slow calls to slow syncs.
  mutating func explain(by syncs: SlowSyncs) {
    held = syncs.count(keeping: slow, above: Self.slowCall)
    hasUnlogged = syncs.unlogged > 0
  }

  var description: String {
    "\(neighbour.rawValue): p99 \(Self.p99(gets).brief) and \(Self.p99(puts).brief) ms, \(slow.count) slow"
      + (problem.map { " (\($0))" } ?? "")
  }
}
