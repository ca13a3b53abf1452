public import KeelsonEnvironment
public import KeelsonPrimitives

/// A network that drops, delays, duplicates and reorders messages, and whose links can fail in one direction. It only
/// decides whether and when a message arrives; the simulation holds the messages.
public struct SimulatedNetwork {
  /// The fault rates and latencies of the network.
  public struct Conditions: Hashable, Sendable {
    public var lossPerMille: Int
    public var duplicatesPerMille: Int
    /// The number of messages per thousand that are delayed by up to `stragglerDelay`.
    public var stragglersPerMille: Int
    /// The minimum latency.
    public var delay: Duration
    /// The maximum random extra latency, which reorders messages.
    public var jitter: Duration
    public var stragglerDelay: Duration

    /// The conditions of a network that loses no messages.
    public static let calm = Conditions(
      lossPerMille: 0, duplicatesPerMille: 0, stragglersPerMille: 0, delay: .microseconds(200),
      jitter: .microseconds(300), stragglerDelay: .zero)

    public init(
      lossPerMille: Int, duplicatesPerMille: Int, stragglersPerMille: Int, delay: Duration,
      jitter: Duration, stragglerDelay: Duration
    ) {
      self.lossPerMille = lossPerMille
      self.duplicatesPerMille = duplicatesPerMille
      self.stragglersPerMille = stragglersPerMille
      self.delay = delay
      self.jitter = jitter
      self.stragglerDelay = stragglerDelay
    }
  }

  /// A one-way link between two members.
  public struct Link: Hashable, Sendable {
    public var from: MemberID
    public var to: MemberID

    public init(from: MemberID, to: MemberID) {
      self.from = from
      self.to = to
    }
  }

  public var weather = Conditions.calm
  /// The numbers of messages that were lost, duplicated and delayed.
  public private(set) var lost = 0
  public private(set) var duplicated = 0
  public private(set) var late = 0

  private var cut: Set<Link> = []
  private let entropy: any Entropy

  /// Creates a network with no message loss and no partitions.
  public init(entropy: any Entropy) { self.entropy = entropy }

  public func isOpen(_ link: Link) -> Bool { !cut.contains(link) }

  /// Cuts a link in one direction only.
  public mutating func cut(_ link: Link) { cut.insert(link) }

  /// Restores all links.
  public mutating func heal() { cut = [] }

  /// Returns the arrival times of a message sent now: none, one, or two for a duplicate.
  public mutating func arrivals(on link: Link, now: MonotonicTime) -> [MonotonicTime] {
    if cut.contains(link) || happens(weather.lossPerMille) {
      lost += 1
      return []
    }
    guard happens(weather.duplicatesPerMille) else { return [arrival(now)] }
    duplicated += 1
    return [arrival(now), arrival(now)]
  }

  private mutating func arrival(_ now: MonotonicTime) -> MonotonicTime {
    var time = now + weather.delay + random(weather.jitter)
    if happens(weather.stragglersPerMille) {
      late += 1
      time = time + random(weather.stragglerDelay)
    }
    return time
  }

  private func happens(_ perMille: Int) -> Bool {
    perMille > 0 && entropy.next(below: 1_000) < UInt64(perMille)
  }

  private func random(_ bound: Duration) -> Duration {
    .nanoseconds(Int64(entropy.next(below: UInt64(max(1, bound.saturatingNanoseconds)))))
  }
}
