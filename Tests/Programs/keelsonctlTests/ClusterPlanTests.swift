import ArgumentParser
import Testing

@testable import keelsonctl

@Suite("Plans of clusters")
struct ClusterPlanTests {
  @Test("give members of one machine separate data directories, wherever they are written")
  func data() throws {
    func data(_ flags: String...) throws -> [String] {
      let words = ["m1=127.0.0.1,1,2,3", "m2=127.0.0.1,4,5,6"]
      let plan = try ClusterPlan(words: words, try ClusterBootstrap.parse(words + flags))
      return plan.members.map(plan.data)
    }
    #expect(try data("--dir", "/etc/store") == ["/etc/store/m1/data", "/etc/store/m2/data"])
    #expect(Set(try data("--install", "/etc/keelson")) == ["/var/lib/keelson"])
    #expect(Set(try data("--install", "/opt/keelson")) == ["/opt/keelson/data"])
  }
}
