import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("Batches in a cluster with backups", .release)
struct BatchRestoreTests {
  @Test("the longest batch passes a follower, and survives kills and a restore")
  func largest() async throws {
    let target = try TemporaryDirectory()
    let url = "file://" + target.path
    // On a busy machine, a large entry delays heartbeats by more than the default timeout.
    let cluster = try await ArchivingCluster.started(
      3, target: url, flags: ["--election-timeout=8000"])
    defer { cluster.killAll() }
    var batch = Transaction()
    let count = BatchLimits.operationsMax
    let value = Bytes(repeating: 7, count: 1_000)
    batch.success = (0..<count).map { .put(PutRequest("k\($0)", value)) }
    var request = RangeRequest(.prefix("k"))
    request.keysOnly = true

    let follower = try StoreClient(
      .init(endpoints: [cluster.endpoint(await (cluster.leader() + 1) % 3)]))
    _ = try await follower.commit(batch: batch, timeout: .after(.seconds(60)))
    await follower.shutdown()
    cluster.killAll()
    try await cluster.start()
    try await cluster.archive()
    cluster.killAll()

    let restored = try ArchivingCluster()
    defer { restored.killAll() }
    try await restored.restore(["--backup-target", url])
    let records = try await restored.client.range(request, timeout: .after(.seconds(60))).records
    #expect(Set(records.map(\.modRevision)).count == count)
    withExtendedLifetime(target) {}
  }
}
