import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite(
  "a damaged member on a full disk", .release,
  .enabled(if: getuid() == 0, "needs the right to mount"))
struct FullDiskRepairTests {
  @Test("names the lack of space, advises no restore, and is repaired when there is room")
  func noRoom() async throws {
    let cluster = try await TestCluster.withData(3)
    let (node, others) = (cluster.nodes[2], cluster.nodes.prefix(2))
    let client = try await others[0].client()
    for number in 0..<8 {
      // Random bytes, which the engine cannot compress.
      let words = (0..<125_000).map { _ in UInt64.random(in: .min ... .max) }
      let request = Etcdserverpb_PutRequest.with {
        ($0.key, $0.value) = (Data("large\(number)".utf8), words.withUnsafeBytes { Data($0) })
      }
      let _: Etcdserverpb_PutResponse = try await client.call("KV/Put", request, seconds: 60)
    }
    await client.connection.close()
    for member in cluster.nodes { member.process?.kill() }

    let (data, program) = (node.dataDirectory, node.dataDirectory + ".sh")
    try FileManager.default.removeItem(atPath: data + "/member/log")
    try """
    #!/bin/sh
    [ -n "$IS_UNSHARED" ] || IS_UNSHARED=1 exec unshare --mount --propagation private "$0" "$@"
    set -e
    cp -a \(data) \(data).copy
    mount -t tmpfs -o size=200m,mode=700 tmpfs \(data)
    cp -a \(data).copy/. \(data)
    exec \(try Programs.ours("keelson")) "$@"
    """.write(toFile: program, atomically: true, encoding: .utf8)
    chmod(program, 0o755)
    try node.launch(cluster.flags, program: program)
    try await node.awaitProblem("disk_nearly_full")

    let volume = "/proc/\(try #require(node.process).pid)/root" + data
    let fill = "fallocate -l $(($(stat -f -c '%a * %S' \(volume)) - 3000000)) \(volume)/other"
    try #require(try await run("/bin/sh", ["-c", fill]).code == 0)
    for member in others { try cluster.start(member) }
    try await waits("the advice", cluster) {
      node.log.contains("needs free space for a whole copy")
    }
    #expect(node.log.contains("this member's data is damaged"))
    #expect(!node.log.contains("restore"))

    try FileManager.default.removeItem(atPath: volume + "/other")
    try await cluster.servesData()
  }
}
