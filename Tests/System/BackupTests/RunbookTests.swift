import Foundation
import ProcessHarness
import TestSupport
import Testing

/// Runs the commands of docs/backups.md, with the machine's paths below a temporary root and a stand-in for systemctl.
@Suite("The runbooks", .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason))
struct RunbookTests {
  private struct Machine {
    let root: TemporaryDirectory
    let storage: ObjectStorage
    let port = LoopbackPorts.next()

    init(_ settings: [String] = []) async throws {
      (root, storage) = (try TemporaryDirectory(), try await ObjectStorage())
      for path in ["etc/keelson", "etc/default", "var/lib/keelson"] {
        try FileManager.default.createDirectory(
          atPath: "\(root.path)/\(path)", withIntermediateDirectories: true)
      }
      let lines =
        settings + [
          "DATA_DIR=\(root.path)/var/lib/keelson", "LISTEN_CLIENT_URLS=http://127.0.0.1:\(port)",
          "ADVERTISE_CLIENT_URLS=http://127.0.0.1:\(port)",
          "LISTEN_KUBE_URLS=https://127.0.0.1:\(LoopbackPorts.next())",
          "BACKUP_TARGET=\"\(storage.target())\"", "BACKUP_KEY_FILE=\(storage.keyFile)",
          "BACKUP_UPLOAD_INTERVAL=100ms",
        ]
      try lines.map { "KEELSON_\($0)\n" }.joined().write(
        toFile: root.path + "/etc/keelson/keelson.env", atomically: true, encoding: .utf8)
      try Data().write(to: URL(filePath: root.path + "/etc/default/keelson"))
    }

    /// Runs a script that ends the member when it exits, and returns its output.
    /// - Parameter script: `RUNBOOK` stands for the first block under the heading.
    func run(_ heading: String, in script: String, wrapper: [String] = []) async throws -> String {
      let page = try String(
        contentsOfFile: Programs.packageRoot + "/docs/backups.md", encoding: .utf8)
      let section = try #require(page.range(of: "\n## \(heading)\n")).upperBound
      let runbook = try #require(page[section...].firstMatch(of: /(?s)```sh\n(.*?)```/)).1
      let text = script.replacing("RUNBOOK", with: "(\n\(runbook))").replacing(
        /\ (\/etc\/|\/var\/)/
      ) { " \(root.path)\($0.1)" }
      let prelude = """
        chown() { :; }
        await() { for _ in $(seq 4000); do if grep -q "$1" "$ROOT/log"; then return; fi; sleep 0.1; done; cat "$ROOT/log"; false; }
        trap 'kill -9 "$(cat "$ROOT/pid")"' EXIT

        """
      let folders = try [Programs.ours("keelson"), Programs.peer("bin/kubectl")].map {
        URL(filePath: $0).deletingLastPathComponent().path
      }
      let variables = [
        "ROOT": root.path, "HOME": root.path, "KEELSONCTL_ENDPOINTS": "127.0.0.1:\(port)",
        "KUBECONFIG": root.path + "/var/lib/keelson/kube/admin.kubeconfig",
        "PATH":
          ([Programs.packageRoot + "/Tests/Support/Scripts"] + folders + ["/usr/bin", "/bin"])
          .joined(separator: ":"),
      ]
      let command = wrapper + ["/bin/bash", "-euc", prelude + text]
      let result = try await ProcessHarness.run(
        command[0], Array(command.dropFirst()),
        environment: ObjectStorage.environment.merging(variables) { $1 }, seconds: 840)
      #expect(result.code == 0, "\(result.output)\(result.errors)")
      return result.output
    }
  }

  private static let shop = """
    systemctl start keelson
    await 'a restore drill passed'
    kubectl create namespace shop
    kubectl create configmap prices -n shop --from-literal=tea=three
    """
  private static let check = "kubectl get configmap prices -n shop -o jsonpath='tea is {.data.tea}'"

  @Test("bring a deleted namespace back")
  func namespace() async throws {
    let script = "\(Self.shop)\nkubectl delete namespace shop\nRUNBOOK\n\(Self.check)"
    #expect(try await Machine().run("I deleted something", in: script).hasSuffix("tea is three"))
  }

  @Test("restore a lost cluster")
  func cluster() async throws {
    let script =
      "\(Self.shop)\nsystemctl stop keelson\nrm -r /var/lib/keelson\nRUNBOOK\n\(Self.check)"
    #expect(try await Machine().run("I lost the cluster", in: script).hasSuffix("tea is three"))
  }

  @Test("continue with one member of two")
  func quorum() async throws {
    let url = "http://127.0.0.1:\(LoopbackPorts.next())"
    let machine = try await Machine([
      "LISTEN_PEER_URLS=\(url)", "INITIAL_ADVERTISE_PEER_URLS=\(url)",
      "STRICT_RECONFIG_CHECK=false",
    ])
    let script = """
      \(Self.shop)
      keelsonctl member add lost --peer-urls http://127.0.0.1:\(LoopbackPorts.next())
      if keelsonctl --command-timeout 1s put key value; then exit 1; fi
      RUNBOOK
      await 'a restore drill passed'
      \(Self.check)
      """
    #expect(try await machine.run("I lost the quorum", in: script).hasSuffix("tea is three"))
    #expect(try await ListedTimeline.all(machine.storage.flags).count == 2)
  }

  @Test(
    "start again after the disk was full", .enabled(if: getuid() == 0, "needs the right to mount"))
  func disk() async throws {
    let script = """
      mount -t tmpfs -o size=400m tmpfs /var/lib/keelson
      \(Self.shop)
      cat /dev/zero > /var/lib/keelson/other || true
      for _ in $(seq 400); do head -c 1000000 /dev/urandom | keelsonctl put large || break; done
      await '"level":"\\(fatal\\|critical\\)"'
      mount -o remount,size=900m /var/lib/keelson
      RUNBOOK
      \(Self.check)
      """
    let output = try await Machine().run(
      "The disk is full", in: script,
      wrapper: ["/usr/bin/unshare", "--mount", "--propagation", "private"])
    #expect(output.hasSuffix("tea is three"))
  }
}
