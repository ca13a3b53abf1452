import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("three members on one machine")
struct ThreeMembersTests {
  @Test("deploy/three-members generates certificates, starts a cluster that serves, and stops it")
  func script() async throws {
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    let programs = URL(filePath: control).deletingLastPathComponent().path
    let port = LoopbackPorts.next(consecutive: 9)
    let script = try ChildProcess(
      Programs.packageRoot + "/deploy/three-members",
      [folder.path + "/members", "\(port)", "\(port + 6)"],
      environment: [
        "PATH": "\(programs):/usr/bin:/bin", "ETCDCTL_ENDPOINTS": "127.0.0.1:1",
        "KEELSONCTL_CACERT": "/nowhere", "ETCD_DISCOVERY_SRV": "nowhere.invalid",
        "KEELSON_CONFIG_FILE": "/nowhere",
      ], in: folder.path)
    let serves = try await script.wait(seconds: 60) { $0.output.contains("Three members serve") }
    #expect(serves, "\(script.output)\(script.errors)")
    let endpoints = (1...3).map { "unix://\(folder.path)/members/m\($0)/etcd.sock" }
    for (place, endpoint) in endpoints.enumerated() {
      let put = try await run(control, ["--endpoints", endpoint, "put", "k\(place)", "v"])
      #expect(put.code == 0, "\(put.errors)")
    }
    let got = try await run(
      control, ["--endpoints", endpoints[2], "get", "k", "--prefix", "--keys-only"])
    #expect(got.output.split(separator: "\n") == ["k0", "k1", "k2"])
    let line = try #require(
      script.output.split(separator: "\n").first { $0.hasPrefix("  kubectl ") })
    #expect(line.contains(" \(folder.path)/members/m1/kube/admin.kubeconfig "))
    for number in 1...3 {
      let file = "\(folder.path)/members/m\(number)/kube/admin.kubeconfig"
      try await waitUntil(file) { FileManager.default.fileExists(atPath: file) }
      let text = try String(contentsOfFile: file, encoding: .utf8)
      #expect(text.contains("server: https://127.0.0.1:\(port + 5 + number)\n"))
    }
    let logs = try (1...3).map {
      try String(contentsOfFile: folder.path + "/members/m\($0).log", encoding: .utf8)
    }
    #expect(logs.allSatisfy { $0.contains("connected to another member") })
    script.signal(SIGTERM)
    _ = try await script.wait(seconds: 30)
    for number in 1...3 {
      let log = try String(
        contentsOfFile: folder.path + "/members/m\(number).log", encoding: .utf8)
      #expect(log.contains("\"msg\":\"stopped\""), "m\(number)")
    }
  }

}
