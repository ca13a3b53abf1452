internal import HeapModule
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Tracks lease expiry on the leader, by its monotonic clock, so wall clock steps have no effect.
///
/// It only reports which leases have expired and which are due for a checkpoint of their remaining TTL. The replica
/// proposes the commands. Expiries and checkpoints have separate queues and rate limits, so a backlog of checkpoints
/// does not delay an expiry.
///
/// Cost: a renewal is one dictionary access. A lease passes through a queue once each time it falls due.
struct Lessor {
  enum Renewal: Equatable {
    /// The lease does not exist, or has expired.
    case notFound
    /// The lease's checkpoint must be cleared first, or a restart would shorten its TTL again.
    case checkpointed
    /// The lease was reset to its full TTL.
    case renewed(seconds: Int64)
  }

  private struct Lease {
    var grantedSeconds: Int64
    var deadline: MonotonicTime
    /// When the remaining TTL is next checkpointed. Nil for leases that are too short to need it.
    var nextCheckpoint: MonotonicTime?
    /// The remaining TTL that a restart or a new leader may see: the last checkpoint that was proposed, until clearing
    /// it is replicated. 0 means none, so the lease would restart with its full TTL.
    var checkpointedSeconds: Int64
    /// The number of in-flight proposals that clear the checkpoint, one per renewal.
    var removals = 0
    /// Whether the lease's expiry has been proposed.
    var isExpiring = false
    /// The time of the lease's valid entry in the expiry queue. Its other entries there are stale.
    var queuedFor: MonotonicTime

    func remainingSeconds(at now: MonotonicTime) -> Int64 {
      let nanoseconds = max(0, (deadline - now).saturatingNanoseconds)
      return nanoseconds / 1_000_000_000 + (nanoseconds % 1_000_000_000 == 0 ? 0 : 1)
    }
  }

  /// The maximum number of in-flight expiries. A mass expiry thus delays other writes by at most a batch of this size.
  static let maxExpiring = 250
  /// The number of checkpoints per batch.
  static let checkpointBatch = 1_000
  /// The minimum pause after a full batch, which limits checkpoints to 10,000 per second.
  static let checkpointPause = Duration.milliseconds(100)
  /// The maximum number of queue entries examined per call, because renewals leave stale entries.
  private static let maxScanned = 10_000

  /// Leases with a longer TTL than this are checkpointed at this interval.
  let checkpointInterval: Duration

  private var leases: [LeaseID: Lease] = [:]
  private var expiries = Heap<LeaseTimer>()
  private var checkpoints = Heap<LeaseTimer>()
  /// The number of leases whose expiry is proposed but not yet applied.
  private var expiring = 0
  private var nextCheckpoints = MonotonicTime(nanoseconds: 0)

  init(checkpointInterval: Duration) { self.checkpointInterval = checkpointInterval }

  var count: Int { leases.count }

  /// The number of entries in both queues, including stale ones.
  var queuedEntries: Int { expiries.count + checkpoints.count }

  /// When `takeDue` next has work to do, or nil if nothing is scheduled.
  var nextDeadline: MonotonicTime? {
    let end = expiring < Self.maxExpiring ? expiries.min?.time : nil
    guard let checkpoint = checkpoints.min.map({ max($0.time, nextCheckpoints) }) else {
      return end
    }
    return end.map { min($0, checkpoint) } ?? checkpoint
  }

  /// Starts a lease's timer with `remainder` seconds, or with its full TTL if that is 0.
  mutating func start(
    _ id: LeaseID, grantedSeconds: Int64, remainder: Int64, now: MonotonicTime
  ) {
    let seconds = remainder > 0 ? min(remainder, grantedSeconds) : grantedSeconds
    var lease = Lease(
      grantedSeconds: grantedSeconds, deadline: now.later(bySeconds: seconds), nextCheckpoint: nil,
      checkpointedSeconds: remainder, queuedFor: now)
    planCheckpoint(id, &lease, now: now)
    enqueue(id, &lease)
    leases[id] = lease
  }

  /// Starts the timers of all stored leases in bulk. A new leader may have millions, and cannot serve until this is
  /// done.
  mutating func start(_ stored: [KeelsonMVCC.Lease], now: MonotonicTime) {
    leases.reserveCapacity(leases.count + stored.count)
    for lease in stored {
      start(
        lease.id, grantedSeconds: lease.seconds, remainder: lease.remainingSeconds, now: now)
    }
  }

  mutating func remove(_ id: LeaseID) {
    if leases.removeValue(forKey: id)?.isExpiring == true { expiring -= 1 }
    // Rebuild a queue when its stale entries outnumber the valid ones.
    let most = 2 * leases.count + 1024
    if expiries.count > most {
      expiries = Heap()
      for (id, lease) in leases where !lease.isExpiring {
        expiries.insert(LeaseTimer(time: lease.queuedFor, lease: id))
      }
    }
    if checkpoints.count > most {
      checkpoints = Heap()
      for (id, lease) in leases {
        if let next = lease.nextCheckpoint { checkpoints.insert(LeaseTimer(time: next, lease: id)) }
      }
    }
  }

  /// Resets a lease to its full TTL, unless its checkpoint must be cleared first. Pass `removes` if the caller will
  /// then propose clearing it. No new checkpoint is taken until that is applied, or a crash could undo the waiting
  /// renewal.
  mutating func renew(_ id: LeaseID, now: MonotonicTime, removes: Bool = false) -> Renewal {
    guard let index = leases.index(forKey: id) else { return .notFound }
    let lease = leases.values[index]
    guard !lease.isExpiring, lease.deadline > now else { return .notFound }
    if lease.checkpointedSeconds > 0 {
      if removes { leases.values[index].removals += 1 }
      return .checkpointed
    }
    leases.values[index].deadline = now.later(bySeconds: lease.grantedSeconds)
    return .renewed(seconds: lease.grantedSeconds)
  }

  /// Records that a checkpoint was replicated. A remainder of 0 clears the checkpoint.
  mutating func checkpointed(_ id: LeaseID, remainder: Int64) {
    leases[id]?.checkpointedSeconds = remainder
    if remainder == 0 { endRemoval(id) }
  }

  /// Records that a proposal to clear the checkpoint was applied or rejected.
  mutating func endRemoval(_ id: LeaseID) {
    guard let index = leases.index(forKey: id), leases.values[index].removals > 0 else { return }
    leases.values[index].removals -= 1
  }

  /// Returns the granted and remaining TTL of a lease, rounded down to seconds, or nil if it does not exist.
  func timeToLive(
    _ id: LeaseID, now: MonotonicTime
  ) -> (grantedSeconds: Int64, remainingSeconds: Int64)? {
    guard let lease = leases[id] else { return nil }
    let remaining = max(0, (lease.deadline - now).saturatingNanoseconds) / 1_000_000_000
    return (lease.grantedSeconds, remaining)
  }

  /// The deadline of each lease, in no particular order.
  var deadlines: [LeaseTimer] {
    leases.map { LeaseTimer(time: $0.value.deadline, lease: $0.key) }
  }

  /// Returns the expired leases, each only once, and the checkpoints to replicate, which are recorded as proposed.
  /// Tests pass `notes: false` to plant a bug.
  mutating func takeDue(
    now: MonotonicTime, notes: Bool = true
  ) -> (expired: [LeaseID], checkpoints: [LeaseCheckpoint]) {
    (takeExpired(now: now), takeCheckpoints(now: now, notes: notes))
  }

  private mutating func takeExpired(now: MonotonicTime) -> [LeaseID] {
    var expired: [LeaseID] = []
    var scanned = 0
    while expiring < Self.maxExpiring, scanned < Self.maxScanned, let first = expiries.min,
      first.time <= now
    {
      expiries.removeMin()
      scanned += 1
      guard var lease = leases[first.lease], lease.queuedFor == first.time, !lease.isExpiring
      else { continue }
      if lease.deadline <= now {
        lease.isExpiring = true
        expiring += 1
        expired.append(first.lease)
      } else {
        enqueue(first.lease, &lease)
      }
      leases[first.lease] = lease
    }
    return expired
  }

  private mutating func takeCheckpoints(now: MonotonicTime, notes: Bool) -> [LeaseCheckpoint] {
    var due: [LeaseCheckpoint] = []
    guard now >= nextCheckpoints else { return due }
    var scanned = 0
    while due.count < Self.checkpointBatch, scanned < Self.maxScanned,
      let first = checkpoints.min,
      first.time <= now
    {
      checkpoints.removeMin()
      scanned += 1
      guard var lease = leases[first.lease], lease.nextCheckpoint == first.time else { continue }
      let remaining = lease.remainingSeconds(at: now)
      // Skip the checkpoint if the lease has its full TTL, a renewal is clearing its checkpoint, or it is expiring.
      if remaining < lease.grantedSeconds, lease.removals == 0, !lease.isExpiring {
        if notes { lease.checkpointedSeconds = remaining }
        due.append(LeaseCheckpoint(lease: first.lease, remainingSeconds: remaining))
      }
      planCheckpoint(first.lease, &lease, now: now)
      leases[first.lease] = lease
    }
    if due.count == Self.checkpointBatch { nextCheckpoints = now + Self.checkpointPause }
    return due
  }

  /// Requeues a lease whose proposed expiry had no effect.
  mutating func reinstate(_ id: LeaseID) {
    guard var lease = leases[id], lease.isExpiring else { return }
    lease.isExpiring = false
    expiring -= 1
    enqueue(id, &lease)
    leases[id] = lease
  }

  /// Returns checkpoints for all leases that have used part of their TTL, and records them as proposed. Used at
  /// shutdown.
  mutating func remainders(now: MonotonicTime) -> [LeaseCheckpoint] {
    var checkpoints: [LeaseCheckpoint] = []
    for index in leases.indices {
      let (id, lease) = leases[index]
      let remaining = max(1, lease.remainingSeconds(at: now))
      guard !lease.isExpiring, lease.removals == 0, remaining < lease.grantedSeconds,
        remaining != lease.checkpointedSeconds
      else { continue }
      leases.values[index].checkpointedSeconds = remaining
      checkpoints.append(LeaseCheckpoint(lease: id, remainingSeconds: remaining))
    }
    // Sort for determinism: the dictionary's order differs from run to run.
    return checkpoints.sorted { $0.lease < $1.lease }
  }

  /// Schedules a lease's next checkpoint. That depends on the granted TTL and not on the remaining one, because the
  /// lease can be renewed at any moment.
  private mutating func planCheckpoint(
    _ id: LeaseID, _ lease: inout Lease, now: MonotonicTime
  ) {
    lease.nextCheckpoint = nil
    let next = now + checkpointInterval
    guard now.later(bySeconds: lease.grantedSeconds) > next else { return }
    lease.nextCheckpoint = next
    checkpoints.insert(LeaseTimer(time: next, lease: id))
  }

  private mutating func enqueue(_ id: LeaseID, _ lease: inout Lease) {
    lease.queuedFor = lease.deadline
    expiries.insert(LeaseTimer(time: lease.queuedFor, lease: id))
  }
}

/// The time at which a lease is due. Ties are broken by ID, so the order does not depend on insertion order.
struct LeaseTimer: Comparable {
  var time: MonotonicTime
  var lease: LeaseID

  static func < (left: Self, right: Self) -> Bool {
    left.time != right.time ? left.time < right.time : left.lease < right.lease
  }
}
