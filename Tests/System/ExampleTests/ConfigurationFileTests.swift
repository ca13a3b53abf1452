import Foundation
import KeelsonProcessHarness
import Testing

@Suite("the configuration file that the documents show")
struct ConfigurationFileTests {
  @Test("starts the first of three members, and the others with their own names and addresses")
  func starts() async throws {
    let sample = try Documents.block(
      of: "docs/operate/configure-a-member.md", under: "## Use a configuration file")
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    // Three local ports for each member, and the certificates that the sample names.
    let ports = (1...3).map { _ in (0..<3).map { _ in "\(LoopbackPorts.next())" } }
    let members = ports.enumerated().map {
      "m\($0.offset + 1)=127.0.0.1,\($0.element.joined(separator: ","))"
    }
    let made = try await run(
      control, ["cluster", "bootstrap"] + members + ["--dir", folder.path + "/new"])
    #expect(made.code == 0, "\(made.errors)")

    var children: [ChildProcess] = []
    defer { for child in children { child.kill() } }
    for number in 1...3 {
      let home = "\(folder.path)/new/m\(number)"
      var lines = sample.split(separator: "\n").map(String.init)
      for place in lines.indices where !lines[place].hasPrefix("initial-cluster:") {
        lines[place] = lines[place].replacingOccurrences(of: "name: m1", with: "name: m\(number)")
          .replacingOccurrences(of: "10.0.0.1:", with: "10.0.0.\(number):")
      }
      let text = lines.joined(separator: "\n").replacing(/10\.0\.0\.(\d):(2379|2380|6443)/) {
        let own = ports[Int($0.1)! - 1]
        return "127.0.0.1:" + own[["2379", "2380", "6443"].firstIndex(of: String($0.2))!]
      }
      .replacingOccurrences(of: "/var/lib/keelson", with: home + "/data")
      .replacingOccurrences(of: "/etc/keelson", with: home)
      #expect(!text.contains("10.0.0."), "\(text)")
      let file = home + "/keelson.yaml"
      try text.write(toFile: file, atomically: true, encoding: .utf8)
      children.append(
        try ChildProcess(
          try Programs.ours("keelson"), ["--config-file", file], in: folder.path))
    }
    for child in children {
      try await child.waitUntilReady()
    }
    let client = folder.path + "/new/client"
    let health = try await run(
      control,
      [
        "--endpoints", "https://127.0.0.1:\(ports[0][0])", "--cacert", client + "/ca.crt",
        "--cert", client + "/root.crt", "--key", client + "/root.key", "endpoint", "health",
        "--cluster",
      ])
    #expect(health.code == 0, "\(health.errors)")
    let healthy = (health.output + health.errors).ranges(of: " is healthy").count
    #expect(healthy == 3, "\(health)")
  }
}
