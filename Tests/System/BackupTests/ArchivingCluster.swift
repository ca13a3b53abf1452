import Foundation
import HTTPTransport
import KeelsonClient
import Primitives
import ProcessHarness
import TestSupport

/// Members as processes, with credentials for `ObjectStorage`.
final class ArchivingCluster {
  /// Full backups and drills have a low priority, and get a few percent of a busy processor.
  static let backupSeconds = 400.0

  let folder: TemporaryDirectory
  let client: StoreClient
  private let ports: [(client: Int, peer: Int, kube: Int)]
  private let flags: [String]
  private let servesKubernetes: Bool
  private var environment = ObjectStorage.environment
  private(set) var members: [Int: ChildProcess] = [:]

  /// Configures the members without starting them.
  init(_ count: Int = 1, kubernetes: Bool = false, flags: [String] = []) throws {
    folder = try TemporaryDirectory()
    ports = (0..<count).map { _ in
      (LoopbackPorts.next(), LoopbackPorts.next(), LoopbackPorts.next())
    }
    (self.flags, servesKubernetes) = (flags, kubernetes)
    var configuration = Configuration(endpoints: ports.map { "127.0.0.1:\($0.client)" })
    configuration.requestTimeout = .seconds(30)
    client = try StoreClient(configuration)
  }

  /// Starts members that archive to a target, and waits for the first full backup and its drill.
  /// - Parameter checksOnce: whether a leader omits its periodic checks, so that only its tasks find a loss.
  static func started(
    _ count: Int = 1, kubernetes: Bool = false, target: String, keyFile: String? = nil,
    flags: [String] = [], checksOnce: Bool = false
  ) async throws -> ArchivingCluster {
    let own = [
      "--backup-target", target, "--backup-key-file", keyFile ?? "",
      "--backup-upload-interval=200ms",
    ]
    let cluster = try ArchivingCluster(count, kubernetes: kubernetes, flags: own + flags)
    if checksOnce { cluster.environment["TEST_UPKEEP_SECONDS"] = "86400" }
    try await cluster.start()
    try await cluster.waitForLog("a restore drill passed")
    return cluster
  }

  func dataDirectory(_ member: Int = 0) -> String { "\(folder.path)/m\(member)" }
  func peerURL(_ member: Int) -> String { "http://127.0.0.1:\(ports[member].peer)" }
  func endpoint(_ member: Int) -> String { "127.0.0.1:\(ports[member].client)" }
  var endpoints: [String] {
    ["--endpoints", members.keys.map { "127.0.0.1:\(ports[$0].client)" }.joined(separator: ",")]
  }
  var kubeconfig: String { dataDirectory(members.keys.min() ?? 0) + "/kube/admin.kubeconfig" }
  var kubeURL: String { "https://127.0.0.1:\(ports[members.keys.min() ?? 0].kube)" }

  /// The flags that both a member and a restore take.
  func identity(_ member: Int) -> [String] {
    [
      "--name", "m\(member)", "--data-dir", dataDirectory(member), "--initial-advertise-peer-urls",
      peerURL(member),
      "--initial-cluster", ports.indices.map { "m\($0)=\(peerURL($0))" }.joined(separator: ","),
    ]
  }

  /// Starts the members that do not run, and waits until they serve.
  func start(flags extra: [String] = []) async throws {
    let new = ports.indices.filter { members[$0] == nil }
    for member in new {
      let url = "http://127.0.0.1:\(ports[member].client)"
      let kube =
        servesKubernetes ? ["--listen-kube-urls", "https://127.0.0.1:\(ports[member].kube)"] : []
      let own = [
        "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls",
        peerURL(member),
      ]
      members[member] = try ChildProcess(
        try Programs.ours("keelson"), identity(member) + own + kube + flags + extra,
        environment: environment, in: folder.path)
    }
    try await waitUntil("the members: \(log)", seconds: 60) {
      new.allSatisfy { members[$0]?.errors.contains("ready to serve client requests") == true }
    }
  }

  /// Restores all members with the same flags, and starts them.
  func restore(_ source: [String]) async throws {
    for member in ports.indices {
      try await control(["backup", "restore"] + source + identity(member))
    }
    try await start()
  }

  func kill(_ member: Int) { members.removeValue(forKey: member)?.kill() }
  func killAll() { members.keys.forEach(kill) }

  /// The logs of the running members.
  var log: String { members.values.map(\.errors).joined() }

  func count(_ line: String) -> Int { log.ranges(of: line).count }

  func waitForLog(_ line: String, count wanted: Int = 1) async throws {
    try await waitUntil(
      "\(wanted) times \"\(line)\" in \(log.suffix(4_000))", seconds: Self.backupSeconds
    ) {
      count(line) >= wanted
    }
  }

  /// Returns the value of a metric without labels on each running member.
  func metric(_ name: String) async throws -> [Int: Double] {
    var values: [Int: Double] = [:]
    for member in members.keys {
      let page = try await HTTPResponse.fetch(
        "/metrics", from: .tcp(host: "127.0.0.1", port: ports[member].client), seconds: 30)
      let line = String(decoding: page.body, as: UTF8.self).split(separator: "\n").first {
        $0.hasPrefix(name + " ")
      }
      values[member] = line.flatMap { Double($0.dropFirst(name.count + 1)) }
    }
    return values
  }

  func leader() async throws -> Int {
    try await eventually("a leader", seconds: 60) {
      try await metric("keelson_archive_active").first { $0.value == 1 }?.key
    }
  }

  /// Writes a key, and waits until the archive has it.
  /// - Returns: the revision.
  @discardableResult
  func archive(_ key: String = "marker", _ value: String = "") async throws -> Int64 {
    let revision = try await eventually("a write") {
      try? await client.put(key, value).header.revision.rawValue
    }
    try await waitUntil(
      "revision \(revision) in the archive: \(log.suffix(4_000))", seconds: Self.backupSeconds
    ) {
      try await metric("keelson_archive_restorable_revision").values.contains {
        $0 >= Double(revision)
      }
    }
    return revision
  }

  func value(_ key: String) async throws -> String? {
    try await client.get(key).map { String(decoding: $0.value, as: UTF8.self) }
  }

  /// Runs kubectl, and returns its output. Throws if it fails.
  @discardableResult
  func kubectl(_ line: String, input: String = "") async throws -> String {
    let result = try await run(
      try Programs.peer("bin/kubectl"), line.split(separator: " ").map(String.init), input: input,
      environment: ["KUBECONFIG": kubeconfig, "HOME": folder.path], seconds: 120)
    guard result.code == 0 else { throw HarnessError("kubectl \(line): \(result.errors)") }
    return result.output
  }

  /// Waits until kubectl's output contains a text.
  func waitFor(_ text: String, in line: String) async throws {
    var output = ""
    try await waitUntil(
      "\"\(text)\" from kubectl \(line): \(output)\n\(log.suffix(2_000))",
      seconds: Self.backupSeconds
    ) {
      do { output = try await kubectl(line) } catch { output = "\(error)" }
      if output.contains(text) { return true }
      try await Task.sleep(for: .milliseconds(200))
      return false
    }
  }
}
