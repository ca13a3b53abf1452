import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a member whose file member/instance is lost", .release, .serialized)
struct InstanceFileTests {
  @Test("keeps its vote if the file is missing or damaged, even if all members have lost it")
  func allMembers() async throws {
    let cluster = try await TestCluster.withData(2)
    try await awaitRecordedInstances(cluster)
    let paths = cluster.nodes.map { $0.dataDirectory + "/member/instance" }
    let instances = try paths.map { try String(contentsOfFile: $0, encoding: .utf8) }
    for node in cluster.nodes { node.process?.kill() }
    try FileManager.default.removeItem(atPath: paths[0])
    try "".write(toFile: paths[1], atomically: false, encoding: .utf8)
    try cluster.start()
    try await cluster.servesData()
    #expect(try paths.map { try String(contentsOfFile: $0, encoding: .utf8) } == instances)
  }

  @Test("serves again with --force-new-cluster if the file holds another ID than the cluster's")
  func otherID() async throws {
    let cluster = try await TestCluster.withData(2)
    try await awaitRecordedInstances(cluster)
    let node = cluster.nodes[0]
    for node in cluster.nodes { node.process?.kill() }
    try "1234\n".write(
      toFile: node.dataDirectory + "/member/instance", atomically: false, encoding: .utf8)
    try cluster.start(node, extra: ["--force-new-cluster"])
    try await cluster.servesData([node])
    try await node.terminate()
    try cluster.start(node)
    try await cluster.servesData([node])
  }

  /// No API shows instances, so this looks for their varints in the copy of the member list.
  private func awaitRecordedInstances(_ cluster: TestCluster) async throws {
    for node in cluster.nodes {
      let text = try String(
        contentsOfFile: node.dataDirectory + "/member/instance", encoding: .utf8)
      var id = try #require(UInt64(text.dropLast(), radix: 16))
      var varint = Data()
      while id >= 0x80 {
        varint.append(UInt8(id & 0x7F) | 0x80)
        id >>= 7
      }
      try await waitUntil("\(node.name)'s instance in its member list") {
        try Data(contentsOf: URL(filePath: node.dataDirectory + "/member/cluster"))
          .firstRange(of: varint) != nil
      }
    }
  }
}
