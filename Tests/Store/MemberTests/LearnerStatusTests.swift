import KeelsonMember
import KeelsonReplicaCore
import Testing

@Suite("A learner that joins", .serialized)
struct LearnerStatusTests {
  @Test("reports that it is a learner before it has received any cluster state")
  func atOnce() async throws {
    let cluster = try TestCluster(["a"])
    defer { cluster.stopAll() }
    _ = try await cluster.leader()
    let learner = try await cluster["a"].add(["http://b:2380"], isLearner: true).get()
    cluster.network.isolate(learner.id)
    try cluster.join("b", by: "a")
    #expect(cluster["b"].members.isEmpty)
    #expect(cluster["b"].status.isLearner)
    #expect(!cluster["a"].status.isLearner)
  }
}
