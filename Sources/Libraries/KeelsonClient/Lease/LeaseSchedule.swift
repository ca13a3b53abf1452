internal import KeelsonPrimitives

/// Tracks the leases that a client keeps alive: when to renew each, when a response is overdue, and when it expires.
///
/// Expiry is conservative: the TTL counts from when the last acknowledged renewal was sent, so the client sees a lease
/// expire before any server does.
struct LeaseSchedule {
  typealias Instant = ContinuousClock.Instant

  private struct Entry {
    var mailboxes: [RenewalMailbox] = []
    /// The TTL, as reported by a server or assumed.
    var time: Duration
    var isTimeKnown: Bool
    var expiry: Instant
    var nextRenewal: Instant
    /// When the outstanding renewal was sent, if there is one.
    var sentAt: Instant?

    /// The timeout of a renewal, short enough to try other endpoints before the lease expires.
    var renewalTimeout: Duration { min(max(time / 6, .milliseconds(250)), .seconds(5)) }
  }

  private struct Grant {
    var time: Duration
    var expiry: Instant
  }

  /// The TTL to assume until a server reports one.
  private let assumedTime: Duration
  private var entries: [LeaseID: Entry] = [:]
  /// The TTLs of granted leases that are not being kept alive yet. An entry is dropped after its lease expires.
  private var grants: [LeaseID: Grant] = [:]
  private var grantsMax = Self.minGrants

  private static let minGrants = 1_024
  /// The maximum number of entries in `grants`. Beyond it all are dropped, and those leases use `assumedTime`.
  private static let maxGrants = 1_048_576

  init(assumedTime: Duration = .seconds(5)) { self.assumedTime = assumedTime }

  var isEmpty: Bool { entries.isEmpty }

  /// The shortest renewal timeout of all leases.
  var renewalTimeout: Duration { entries.values.map(\.renewalTimeout).min() ?? .seconds(5) }

  /// When the next lease expires unless it is renewed.
  var nextExpiry: Instant? { entries.values.map(\.expiry).min() }

  /// Records a lease that was granted or renewed by a call that started at `instant`.
  mutating func note(_ lease: LeaseID, seconds: Int64, from instant: Instant) {
    let time = Self.duration(seconds)
    let expiry = instant + time
    if let entry = entries[lease] {
      entries[lease]?.expiry = max(entry.expiry, expiry)
      return
    }
    if grants.count >= grantsMax {
      grants = grants.filter { $0.value.expiry > instant }
      if grants.count > Self.maxGrants { grants = [:] }
      grantsMax = max(Self.minGrants, grants.count * 2)
    }
    grants[lease] = Grant(time: time, expiry: expiry)
  }

  mutating func add(_ mailbox: RenewalMailbox, to lease: LeaseID, at now: Instant) {
    if entries[lease] == nil {
      let grant = grants.removeValue(forKey: lease)
      let time = grant?.time ?? assumedTime
      // A lease that seems expired may have been renewed by another client, so let the server decide.
      let expiry = grant.flatMap { $0.expiry > now ? $0.expiry : nil } ?? now + time
      entries[lease] = Entry(
        time: time, isTimeKnown: grant != nil, expiry: expiry, nextRenewal: now)
    }
    entries[lease]?.mailboxes.append(mailbox)
  }

  mutating func remove(_ mailbox: RenewalMailbox, from lease: LeaseID) {
    guard var entry = entries[lease] else { return }
    entry.mailboxes.removeAll { $0 === mailbox }
    if !entry.mailboxes.isEmpty {
      entries[lease] = entry
      return
    }
    entries[lease] = nil
    if entry.isTimeKnown { grants[lease] = Grant(time: entry.time, expiry: entry.expiry) }
  }

  mutating func removeAll() -> [RenewalMailbox] {
    defer { entries = [:] }
    return entries.values.flatMap(\.mailboxes)
  }

  /// Removes a lease that no longer exists, and returns the subscribers to notify.
  mutating func remove(_ lease: LeaseID) -> [RenewalMailbox] {
    entries.removeValue(forKey: lease)?.mailboxes ?? []
  }

  /// Removes expired leases, and returns their subscribers with the error for each.
  mutating func removeExpired(at now: Instant) -> [(RenewalMailbox, KeelsonError)] {
    var ended: [(RenewalMailbox, KeelsonError)] = []
    for (lease, entry) in entries where entry.expiry <= now {
      entries[lease] = nil
      let error =
        entry.isTimeKnown
        ? KeelsonError(
          .leaseNotFound, "no server responded within the time to live of lease \(lease)")
        : KeelsonError(
          .unavailable, "no server confirms that lease \(lease) is alive", outcome: .notApplied)
      ended += entry.mailboxes.map { ($0, error) }
    }
    return ended
  }

  /// Returns the leases whose renewal is due, and marks them as sent.
  mutating func takeDue(at now: Instant) -> [LeaseID] {
    let due = entries.filter { $0.value.sentAt == nil && $0.value.nextRenewal <= now }.map(\.key)
    for lease in due { entries[lease]?.sentAt = now }
    return due
  }

  /// Returns whether any renewal has timed out.
  func isOverdue(at now: Instant) -> Bool {
    entries.values.contains { entry in
      entry.sentAt.map { $0 + entry.renewalTimeout <= now } ?? false
    }
  }

  /// Schedules outstanding renewals to be sent again, after the stream has failed.
  mutating func resendOutstanding(at now: Instant) {
    for (lease, entry) in entries where entry.sentAt != nil {
      entries[lease]?.sentAt = nil
      entries[lease]?.nextRenewal = now
    }
  }

  /// Records a renewal response, and returns the subscribers to notify.
  mutating func renew(_ lease: LeaseID, seconds: Int64) -> [RenewalMailbox] {
    // Ignore a response without an outstanding request, because its send time is unknown.
    guard var entry = entries[lease], let sentAt = entry.sentAt else { return [] }
    entry.time = Self.duration(seconds)
    entry.isTimeKnown = true
    entry.expiry = sentAt + entry.time
    entry.nextRenewal = sentAt + entry.time / 3
    entry.sentAt = nil
    entries[lease] = entry
    return entry.mailboxes
  }

  /// Converts a TTL to a duration of at most a century, so that adding it to a clock cannot overflow.
  private static func duration(_ seconds: Int64) -> Duration {
    .seconds(min(max(0, seconds), 3_155_760_000))
  }
}
