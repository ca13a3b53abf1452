internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

final class PeerCounters: Sendable {
  let sentBytes = Counter()
  let receivedBytes = Counter()
  let sendFailures = Counter()
  let receiveFailures = Counter()
  let disconnections = Counter()
  let snapshotsSent = Counter()
  let snapshotsFailed = Counter()
  let snapshotsReceived = Counter()
  let snapshotsRefused = Counter()
  /// The round-trip times, with etcd's buckets starting at 0.1 ms.
  let roundTrips = Histogram(firstBoundMicroseconds: 100)
  let isSendingSnapshot = Atomic<Bool>(false)
  /// The last round trip in nanoseconds; 0 before the first.
  let lastRoundTrip = Atomic<Int64>(0)
  let presence = PeerPresence()
}

/// The counters of all peers, including removed ones.
final class PeerCounterTable: Sendable {
  private let table = Mutex<[MemberID: PeerCounters]>([:])
  /// The counters that all further peers share once the table is full. They are not exported.
  private let others = PeerCounters()
  private static let bound = 1_024

  func counters(of member: MemberID) -> PeerCounters {
    table.withLock { table in
      if let known = table[member] { return known }
      if table.count >= Self.bound { return others }
      let new = PeerCounters()
      table[member] = new
      return new
    }
  }

  /// The counters of each peer, sorted by member ID.
  var all: [(member: MemberID, counters: PeerCounters)] {
    table.withLock { $0 }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
