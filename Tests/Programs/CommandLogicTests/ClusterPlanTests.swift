import Foundation
import KeelsonCommandRuntime
import KeelsonProcessHarness
import Testing

@testable import KeelsonClusterSetup

@Suite("Plans of clusters")
struct ClusterPlanTests {
  @Test("give members of one machine separate data directories, wherever they are written")
  func data() throws {
    func data(in folder: String = "cluster", install: String? = nil) throws -> [String] {
      var options = ClusterPlan.Options(folder: folder)
      options.install = install
      let plan = try ClusterPlan(words: ["m1=127.0.0.1,1,2,3", "m2=127.0.0.1,4,5,6"], options)
      return plan.members.map(plan.data)
    }
    #expect(try data(in: "/etc/store") == ["/etc/store/m1/data", "/etc/store/m2/data"])
    #expect(Set(try data(install: "/etc/keelson")) == ["/var/lib/keelson"])
    #expect(Set(try data(install: "/opt/keelson")) == ["/opt/keelson/data"])
  }

  @Test(
    "refuse members that could not run together",
    arguments: [
      ("", "requires 1 to 9 members"), ("a=h a=i", "two members are called a"),
      ("a=h b=h,1,2", "share a port"), ("a=h,1,1", "does not describe"),
      ("a=h,1", "does not describe"), ("a=h,0,1", "does not describe"),
      ("pki=h", "does not describe"), ("../a=h", "does not describe"),
      ("a=h;x", "does not describe"),
    ])
  func refusals(line: String, reason: String) async {
    let words = line.split(separator: " ").map(String.init)
    #expect(await refusal { try ClusterPlan(words: words, .init(folder: "/c")) }.contains(reason))
  }

  @Test("give a further member the cluster's token and keys, and renewal keeps the CAs")
  func growth() async throws {
    let directory = try TemporaryDirectory()
    var options = ClusterPlan.Options(folder: directory.path + "/cluster")
    options.encrypts = true
    func file(_ name: String) throws -> String {
      try String(contentsOfFile: "\(directory.path)/cluster/\(name)", encoding: .utf8)
    }
    let plan = try ClusterPlan(words: ["a=::1"], options)
    _ = try plan.write()
    #expect(await refusal(plan.write).contains("give a new folder in --dir"))

    let folder = try ClusterFolder(options.folder, days: 30)
    #expect(await refusal { try ClusterPlan(adding: "b=::1", to: folder) }.contains("already"))
    _ = try ClusterPlan(adding: "b=10.0.0.2", to: folder).write(into: folder)
    let members = "a=https://[::1]:2380,b=https://10.0.0.2:2380"
    #expect(folder.setting("INITIAL_CLUSTER", of: "b") == members)
    #expect(folder.setting("INITIAL_CLUSTER_STATE", of: "b") == "existing")
    let token = "INITIAL_CLUSTER_TOKEN"
    #expect(folder.setting(token, of: "b") == folder.setting(token, of: "a"))
    #expect(try file("b/encryption.yaml") == file("a/encryption.yaml"))

    let before = try (authority: file("pki/peers.crt"), peer: file("b/peer.crt"))
    _ = try folder.renew()
    #expect(try file("pki/peers.crt") == before.authority)
    #expect(try file("b/peer.crt") != before.peer)
  }

  @Test("lead to the folder of the CAs if one is missing")
  func missingAuthority() {
    let failure = #expect(throws: Failure.self) { try ClusterFolder("/missing", days: 1) }
    #expect(failure?.status == .inputOutput)
    #expect(failure?.advice != nil)
  }
}
