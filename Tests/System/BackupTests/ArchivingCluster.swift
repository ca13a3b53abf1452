import Foundation
import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport

/// Members as processes, with credentials for `ObjectStorage`.
final class ArchivingCluster {
  /// Full backups and drills have a low priority, and get a few percent of a busy processor.
  static let backupSeconds = 400.0

  let client: StoreClient
  private let cluster: TestCluster
  private let servesKubernetes: Bool
  private var environment = ObjectStorage.environment
  private(set) var members: [Int: ChildProcess] = [:]

  /// Configures the members without starting them.
  init(_ count: Int = 1, kubernetes: Bool = false, flags: [String] = []) throws {
    cluster = try TestCluster(count, firstNumber: 0, flags: flags)
    servesKubernetes = kubernetes
    var configuration = Configuration(endpoints: cluster.nodes.map(\.endpoint))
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

  var folder: TemporaryDirectory { cluster.folder }
  func dataDirectory(_ member: Int = 0) -> String { cluster.nodes[member].dataDirectory }
  func peerURL(_ member: Int) -> String { cluster.nodes[member].peerURL() }
  func endpoint(_ member: Int) -> String { cluster.nodes[member].endpoint }
  var endpoints: [String] { ["--endpoints", members.keys.map(endpoint).joined(separator: ",")] }
  var kubeconfig: String { cluster.nodes[members.keys.min() ?? 0].kubeconfig }
  var kubeURL: String { cluster.nodes[members.keys.min() ?? 0].kubeURL }

  /// The flags that both a member and a restore take.
  func identity(_ member: Int) -> [String] { cluster.identity(of: cluster.nodes[member]) }

  /// Starts the members that do not run, and waits until they serve.
  func start(flags: [String] = []) async throws {
    for (index, node) in cluster.nodes.enumerated() where members[index] == nil {
      let kubeFlags = servesKubernetes ? node.kubeFlags : []
      try cluster.start(node, extra: kubeFlags + flags, environment: environment)
      members[index] = node.process
    }
    try await cluster.waitUntilReady()
  }

  /// Restores all members with the same flags, and starts them.
  func restore(_ source: [String]) async throws {
    for member in cluster.nodes.indices {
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
    for member in members.keys { values[member] = try await cluster.nodes[member].metric(name) }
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
