import KeelsonClient
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

/// Leases against a real etcd.
@Suite(
  "leases", .enabled(if: RealEtcd.isInstalled, "\(RealEtcd.missingReason)"), .serialized)
struct LeaseTests {
  @Test("grant, time to live, renewal, list and revocation")
  func calls() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    let grant = try await client.grantLease(seconds: 60, lease: LeaseID(77))
    #expect(grant.lease == LeaseID(77))
    #expect(grant.ttlSeconds == 60)
    await #expect(throws: KeelsonError.self) {
      try await client.grantLease(seconds: 60, lease: LeaseID(77))
    }
    try await client.put("a", "1", lease: grant.lease)
    let time = try await client.timeToLive(of: grant.lease, includingKeys: true)
    #expect(time.exists)
    #expect(time.grantedSeconds == 60)
    #expect(time.keys == [Array("a".utf8)])
    #expect(try await client.renewLeaseOnce(grant.lease).ttlSeconds == 60)
    #expect(try await client.leases().leases == [grant.lease])
    try await client.revokeLease(grant.lease)
    #expect(try await client.get("a") == nil)
    #expect(try await !client.timeToLive(of: grant.lease).exists)
    let error = await #expect(throws: KeelsonError.self) {
      try await client.renewLeaseOnce(grant.lease)
    }
    #expect(error?.code == .leaseNotFound)
    await client.shutdown()
  }

  @Test("renewals continue in the background, across a restart, and end with the lease")
  func keepAlive() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    let short = try await client.grantLease(seconds: 12).lease
    let other = try await client.grantLease(seconds: 12).lease
    let renewals = client.keepAlive(short)
    var others = client.keepAlive(other).makeAsyncIterator()
    // The client gives a lease up unless the server returns within the TTL after a renewal.
    _ = try await others.next()
    try etcd.kill()
    try etcd.start()

    // Longer than the TTL.
    try await Task.sleep(for: .seconds(13))
    #expect(try await client.timeToLive(of: short).exists)
    #expect(try await client.timeToLive(of: other).exists)
    withExtendedLifetime(others) {}
    try await client.revokeLease(short)
    var count = 0
    let error = await #expect(throws: KeelsonError.self) {
      for try await renewal in renewals {
        #expect(renewal.ttlSeconds == 12)
        count += 1
      }
    }
    #expect(error?.code == .leaseNotFound)
    #expect(count > 1)
    await client.shutdown()
  }

  @Test("a lease whose renewals are dropped expires")
  func dropped() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    let lease = try await client.grantLease(seconds: 4).lease
    do {
      for try await _ in client.keepAlive(lease) { break }
    }
    try await waitUntil("the lease to expire") { try await !client.timeToLive(of: lease).exists }
    await client.shutdown()
  }
}
