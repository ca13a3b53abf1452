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
    let open = #""replicaCount": 3, "allowUnauthenticatedEtcd": true"#
    let cases: [(values: String, open: [Substring])] = [
      ("{}", []), (#"{"replicaCount": 3}"#, []), (#"{"kube": {"enabled": false}}"#, []),
      (#"{\#(open), "tls": {"generate": false}}"#, ["http://0.0.0.0:2379"]),
      (#"{\#(open), "peer": {"tls": {"generate": false}}}"#, ["http://0.0.0.0:2380"]),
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
    #expect(environment["KEELSON_LISTEN_KUBE_URLS"] != nil)
    #expect(Self.openURLs(environment.map { "\($0)=\($1)" }) == [])
  }

  @Test("the image opens none")
  func image() throws {
    #expect(Self.openURLs(try DockerfileTests.environment().map { "\($0)=\($1)" }) == [])
  }
}
