import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

@Suite(
  "a member with the flags of the chart", .serialized,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ChartServesTests {
  /// The chart's flags, with the paths and ports of a pod replaced by this test's.
  private struct Pod {
    let folder: TemporaryDirectory
    let clientPort = LoopbackPorts.next()
    let metricsPort = LoopbackPorts.next()
    let kubePort = LoopbackPorts.next()
    let peerPort = LoopbackPorts.next()
    let certificates: Certificates

    init() throws {
      folder = try TemporaryDirectory()
      certificates = try Certificates()
    }

    func flags(_ chart: Chart.Rendering) -> [String] {
      let files = [
        ("/var/lib/keelson", folder.path),
        ("/etc/keelson/tls/\(chart.pod.item("server-tls", 0))", certificates.path("server.pem")),
        ("/etc/keelson/tls/\(chart.pod.item("server-tls", 1))", certificates.path("server.key")),
        ("/etc/keelson/client-ca/\(chart.pod.item("client-ca", 0))", certificates.path("ca.pem")),
        ("/etc/keelson/peer/tls.crt", certificates.path("server.pem")),
        ("/etc/keelson/peer/tls.key", certificates.path("server.key")),
        ("/etc/keelson/peer/ca.crt", certificates.path("ca.pem")),
      ]
      let ports = [
        "client": clientPort, "kube": kubePort, "metrics": metricsPort, "peer": peerPort,
      ]
      return chart.flags.map { flag in
        var flag = files.reduce(flag) { $0.replacingOccurrences(of: $1.0, with: $1.1) }
        for (name, port) in ports where flag.hasPrefix("--listen-\(name)-urls") {
          flag = flag.replacing(/(0\.0\.0\.0|\[::\]):\d+/) { "\($0.1):\(port)" }
        }
        return flag
      }
    }

    /// The container's command, with its config map in the folder.
    func start(_ chart: Chart.Rendering) throws -> ChildProcess {
      for name in ["start", "settings"] {
        let text = chart.file(name).replacingOccurrences(of: "/var/lib/keelson", with: folder.path)
          // The names of other pods do not resolve here.
          .replacingOccurrences(of: "\nlast=4\n", with: "\nlast=0\n")
          // There is no API server for the bootstrap record either.
          .replacingOccurrences(of: "\nstate=new\n", with: "\nstate=ephemeral\n")
        try text.write(toFile: folder.path + "/\(name)", atomically: true, encoding: .utf8)
      }
      let command = chart.member["command"].texts.map {
        $0.replacingOccurrences(of: "/etc/keelson/start", with: folder.path)
      }
      var environment = chart.environment(of: 0)
      environment["KEELSON_SHUTDOWN_DELAY_DURATION"] = nil
      if let path = environment["KEELSON_ENCRYPTION_PROVIDER_CONFIG"] {
        let mount = chart.member["volumeMounts"].named("encryption")["mountPath"].text ?? ""
        let secret = chart["encryption.yaml"]
        #expect(
          chart.pod["volumes"].named("encryption")["secret"]["secretName"]
            == secret["metadata"]["name"])
        let text = try #require(secret["data"][String(path.dropFirst(mount.count + 1))].text)
        try Data(base64Encoded: text)?.write(to: URL(filePath: folder.path + "/keys"))
        environment["KEELSON_ENCRYPTION_PROVIDER_CONFIG"] = folder.path + "/keys"
      }
      let programs = URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent().path
      environment["PATH"] = "\(programs):/usr/bin:/bin"
      return try ChildProcess(
        command[0], command.dropFirst() + flags(chart), environment: environment, in: folder.path)
    }
  }

  @Test(
    "starts, responds to the probes and keeps its data in the volume", .release,
    arguments: [
      "default", "plain", "tls", "server-tls", "metrics", "everything", "etcd", "encryption",
    ])
  func serves(_ name: String) async throws {
    let chart = try await Chart.rendering(name)
    let pod = try Pod()
    let child = try pod.start(chart)
    defer { child.kill() }
    try await child.waitUntilReady()
    #expect(try child.variables.contains("SWIFT_BACKTRACE=enable=no"))
    for probe in ["startupProbe", "livenessProbe", "readinessProbe"] {
      let page = chart.member[probe]["httpGet"]["path"].text ?? ""
      let reply = try await HTTPConnection.get(page, port: pod.metricsPort)
      #expect(reply.status == 200, "\(probe)")
    }
    #expect(FileManager.default.fileExists(atPath: pod.folder.path + "/data/member"))
    #expect(!child.errors.contains("this flag has no effect"), "\(child.errors)")

    let administrator = pod.folder.path + "/data/kube/admin.kubeconfig"
    let servesKubernetes = FileManager.default.fileExists(atPath: administrator)
    #expect(servesKubernetes == (name != "etcd"))
    if servesKubernetes {
      let found = try await run(
        try Programs.peer("bin/kubectl"),
        ["--kubeconfig", administrator, "get", "--raw", "/readyz"],
        environment: ["HOME": pod.folder.path])
      #expect(found.output == "ok", "\(found.errors)")
    }

    if name == "plain" {
      for (host, status) in [("keelson.store.svc", "200"), ("other.example", "421")] {
        let response = try await run(
          "/usr/bin/curl",
          [
            "--silent", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}",
            "--header", "Host: \(host):2379", "--data", "{}",
            "http://127.0.0.1:\(pod.clientPort)/v3/maintenance/status",
          ])
        #expect(response.output == status, "\(host)")
      }
    }

    var words = ["--endpoints", "localhost:\(pod.clientPort)", "endpoint", "health"]
    if chart.flags.contains(where: { $0.contains("--cert-file") }) {
      words[1] = "https://" + words[1]
      words += ["--cacert", pod.certificates.path("ca.pem")]
      let mutual = chart.flags.contains("--client-cert-auth")
      let stranger = try await run(try Programs.ours("keelsonctl"), words)
      #expect((stranger.code == 0) != mutual, "\(stranger.errors)")
      words += ["--cert", pod.certificates.path("client.pem")]
      words += ["--key", pod.certificates.path("client.key")]
    }
    let health = try await run(try Programs.ours("keelsonctl"), words)
    #expect(health.code == 0, "\(health.errors)")
    #expect(health.output.contains("is healthy"))
    if name == "encryption" {
      let stored = try await run(
        try Programs.ours("keelsonctl"),
        words.filter { $0 != "endpoint" && $0 != "health" } + [
          "get", "/keelson/kubernetes/authority",
        ])
      #expect(
        stored.output.contains("k8s:enc:secretbox:") && chart.notes.contains("outside the backups"))
    }
    child.signal(SIGTERM)
    #expect(try await child.wait(seconds: 30) == 0)
  }
}

extension JSONValue {
  /// Returns the file of a secret's item in a volume of this pod, or "-" if the pod does not mount it.
  fileprivate func item(_ volume: String, _ index: Int) -> String {
    self["volumes"].named(volume)["secret"]["items"][index]["path"].text ?? "-"
  }
}
