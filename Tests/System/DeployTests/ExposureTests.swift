import Foundation
import KeelsonProcessHarness
import Testing

/// Only probes and metrics may be reachable beyond loopback without authentication. The Kubernetes API always authenticates.
@Suite("the ports of a new installation")
struct ExposureTests {
  /// The etcd and peer URLs beyond loopback that require no client certificate.
  /// - Parameter settings: flags (`--name=value`) or variables (`KEELSON_NAME=value`).
  private static func openURLs(_ settings: some Sequence<String>) -> [Substring] {
    var values: [String: Substring] = [:]
    for setting in settings {
      guard let match = setting.wholeMatch(of: /(?:--|KEELSON_|ETCD_)([^=]+)(?:=(.*))?/) else {
        continue
      }
      values[match.1.lowercased().replacing("_", with: "-")] = match.2 ?? "true"
    }
    let ports = [("client", ""), ("client-http", ""), ("peer", "peer-")]
    return ports.flatMap { port, prefix in
      (values["listen-\(port)-urls"] ?? "").split(separator: ",").filter { url in
        let isLocal = url.contains(/^unixs?:|:\/\/(localhost|127\.0\.0\.1|\[::1\]):/)
        return !isLocal
          && !(url.hasPrefix("https:") && values[prefix + "client-cert-auth"] == "true")
      }
    }
  }

  @Test(
    "the chart opens none, for any number of members, unless a value says so",
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func chart() async throws {
    let cases: [(values: String, open: [Substring])] = [
      ("{}", []), (#"{"replicaCount": 3}"#, []), (#"{"kube": {"enabled": false}}"#, []),
      (#"{"replicaCount": 3, "tls": {"generate": false}}"#, ["http://0.0.0.0:2379"]),
      (#"{"replicaCount": 3, "peer": {"tls": {"generate": false}}}"#, ["http://0.0.0.0:2380"]),
    ]
    for (chart, expected) in zip(try await Chart.render(values: cases.map(\.values)), cases) {
      #expect(chart.error == nil)
      #expect(Self.openURLs(chart.flags) == expected.open, "\(expected.values)")
    }
  }

  @Test("the unit and its settings open none")
  func unit() throws {
    let lines = try SystemdTests.text("keelson.env").split(separator: "\n")
    let environment = try SystemdTests.environment(lines, in: try TemporaryDirectory())
    #expect(environment["KEELSON_LISTEN_CLIENT_URLS"] != nil)
    #expect(Self.openURLs(environment.map { "\($0)=\($1)" }) == [])
  }

  @Test("the image opens none, and a volume of an earlier image keeps its etcd port")
  func image() async throws {
    let folder = try TemporaryDirectory()
    // In place of the server, this prints the variables that it would get.
    try "#!/bin/sh\nexec env\n".write(
      toFile: folder.path + "/keelson", atomically: true, encoding: .utf8)
    try FileManager.default.setAttributes(
      [.posixPermissions: 0o755], ofItemAtPath: folder.path + "/keelson")
    /// Starts a container on a volume, after adding folders to its data directory.
    func start(
      _ volume: String, adding names: [String] = [], _ settings: [String: String] = [:],
      flags: [String] = []
    ) async throws -> [Substring] {
      let data = "\(folder.path)/\(volume)/data"
      for name in names {
        try FileManager.default.createDirectory(
          atPath: "\(data)/\(name)", withIntermediateDirectories: true)
      }
      var environment = try DockerfileTests.environment().merging(settings) { $1 }
      environment["KEELSON_DATA_DIR"] = data
      environment["PATH"] = "\(folder.path):/usr/bin:/bin"
      let result = try await run(DockerfileTests.entrypoint, flags, environment: environment)
      #expect(result.output.contains("KEELSON_DATA_DIR="), "\(result.errors)")
      return Self.openURLs(result.output.split(separator: "\n").map(String.init))
    }
    let open: [Substring] = ["http://0.0.0.0:2379"]
    let etcdOnly = ["KEELSON_LISTEN_KUBE_URLS": ""]
    #expect(try await start("new") == [])
    #expect(try await start("new", adding: ["member", "kube"]) == [])
    #expect(try await start("new", etcdOnly) == [])
    #expect(try await start("new", ["KEELSON_LISTEN_CLIENT_URLS": String(open[0])]) == open)
    #expect(try await start("restored", adding: ["member"]) == [])
    #expect(try await start("old", adding: ["member", "kube"]) == open)
    #expect(try await start("old") == open)
    #expect(try await start("old", ["KEELSON_LISTEN_CLIENT_URLS": "http://127.0.0.1:2379"]) == [])
    #expect(try await start("old-etcd", adding: ["member"], etcdOnly) == open)
    for flags in [["--listen-kube-urls=", "--name=a"], ["-listen-kube-urls", ""]] {
      #expect(try await start("old-etcd", flags: flags) == open, "\(flags)")
      #expect(try await start("new", flags: flags) == [], "\(flags)")
    }
    #expect(try await start("unused", flags: ["--data-dir", folder.path + "/old/data"]) == open)
  }
}
