import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives

/// Checks that no lease expires early. The TTL counts from when the last acknowledged renewal was sent, on the fastest
/// possible clock.
struct LeaseLifetimes {
  private struct Lifetime {
    var seconds: Int64
    var renewedAt: MonotonicTime
    var mayBeRevoked = false
  }

  /// The maximum number of concurrent leases in the workload.
  static let most = 12

  private var lifetimes: [LeaseID: Lifetime] = [:]
  private var seen: [MemberID: Set<LeaseID>] = [:]
  private(set) var ended = 0
  /// The leases granted to clients, in order.
  private(set) var known: [LeaseID] = []

  mutating func granted(_ lease: LeaseID, seconds: Int64, requestedAt time: MonotonicTime) {
    if lifetimes.updateValue(Lifetime(seconds: seconds, renewedAt: time), forKey: lease) == nil {
      known.append(lease)
    }
  }

  mutating func renewed(_ lease: LeaseID, requestedAt time: MonotonicTime) {
    guard let incarnation = lifetimes[lease] else { return }
    lifetimes[lease]?.renewedAt = max(incarnation.renewedAt, time)
  }

  /// Returns whether 70% of a lease's TTL has elapsed, which is when a lazy client renews it.
  func isNearExpiry(_ lease: LeaseID, now: MonotonicTime) -> Bool {
    guard let incarnation = lifetimes[lease] else { return false }
    return (now - incarnation.renewedAt).saturatingNanoseconds > incarnation.seconds * 700_000_000
  }

  /// Records that a client has requested the lease's revocation.
  mutating func revoking(_ lease: LeaseID) { lifetimes[lease]?.mayBeRevoked = true }

  /// Resets the leases seen on a member that restarts.
  mutating func forget(_ member: MemberID) { seen[member] = nil }

  /// Checks the leases that have disappeared from a member's store.
  mutating func inspect(
    at member: MemberID, _ store: Store, now: MonotonicTime
  ) -> Violation? {
    var violation: Violation?
    for lease in known {
      if store.lease(lease) != nil {
        seen[member, default: []].insert(lease)
      } else if seen[member]?.contains(lease) == true, let incarnation = lifetimes[lease] {
        violation = violation ?? end(lease, incarnation, now)
      }
    }
    if lifetimes.count < known.count { known.removeAll { lifetimes[$0] == nil } }
    return violation
  }

  private mutating func end(
    _ lease: LeaseID, _ incarnation: Lifetime, _ now: MonotonicTime
  ) -> Violation? {
    lifetimes[lease] = nil
    ended += 1
    if incarnation.mayBeRevoked { return nil }
    let lived = (now - incarnation.renewedAt).saturatingNanoseconds
    // Allow for clock drift: the rates of two machines' clocks differ by up to 2.5%.
    guard lived + lived / 40 < incarnation.seconds * 1_000_000_000 else { return nil }
    return Violation(
      .leases, "a lease of \(incarnation.seconds) s ended \(lived / 1_000_000) ms after its renewal"
    )
  }
}
