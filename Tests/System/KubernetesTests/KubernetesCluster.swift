import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport

/// Members that serve both the Kubernetes and the etcd API, and the client programs for them.
final class KubernetesCluster: Sendable {
  enum Features {
    case defaults
    /// The three members of `every_feature.py`, of which the last is the leader.
    case all
  }

  private let cluster: TestCluster
  /// The flags of each member, in addition to those of `cluster`.
  private let flags: [[String]]
  private let memberEnvironment: [String: String]
  /// The process that serves the webhooks of `Features.all`.
  private let webhooks: ChildProcess?

  /// Holds the test's files.
  var folder: TemporaryDirectory { cluster.folder }
  var nodes: [Node] { cluster.nodes }
  /// The ports of the etcd API.
  var clientPorts: [Int] { nodes.map(\.clientPort) }
  /// The ports of the Kubernetes API.
  var kubePorts: [Int] { nodes.map(\.kubePort) }

  /// Starts a cluster, and waits until all members serve.
  /// - Parameter flags: additional flags for the members.
  /// - Parameter restoreFlags: flags for the restore of `Features.all`.
  init(
    _ features: Features = .defaults, members count: Int = 1, flags: [String] = [],
    restoreFlags: [String] = [], environment: [String: String] = [:]
  ) async throws {
    cluster = try TestCluster(features == .all ? 3 : count, firstNumber: 0)
    memberEnvironment = environment
    if features == .all {
      let (folder, program) = (cluster.folder, try Programs.ours("keelson"))
      let programs = URL(filePath: program).deletingLastPathComponent().path
      var words = [Self.scripts + "every_feature.py", programs, folder.path]
      words += cluster.nodes.flatMap { ["\($0.clientPort)", "\($0.peerPort)", "\($0.kubePort)"] }
      words += flags.map { "--flag=\($0)" }
      words += restoreFlags.map { "--restore-flag=\($0)" }
      let script = try ChildProcess(try Programs.peer("python/bin/python3"), words, in: folder.path)
      let isRestored = try await script.wait(seconds: 180) { $0.output.hasSuffix("\n") }
      guard isRestored else { throw HarnessError(script.errors) }
      self.flags = try JSONDecoder().decode([[String]].self, from: script.outputBytes)
      webhooks = script
    } else {
      self.flags = cluster.nodes.map { $0.kubeFlags + flags }
      webhooks = nil
    }
    for (node, flags) in zip(nodes, self.flags) {
      try cluster.start(node, extra: flags, environment: environment)
    }
    try await cluster.waitUntilReady()
    if features == .all { try await moveLeader(to: nodes.count - 1) }
  }

  /// The password of the etcd API's user root, if authentication is on.
  var rootPassword: String? { webhooks == nil ? nil : "secret" }

  /// The members' EncryptionConfiguration with `Features.all`.
  var encryptionFile: String? { webhooks == nil ? nil : folder.path + "/encryption.json" }

  func moveLeader(to member: Int) async throws {
    let leader = try await leader()
    if leader == member { return }
    let status = try await control("keelsonctl", ["endpoint", "status"], member: member)
    guard status.code == 0 else { throw HarnessError("\(status)") }
    let id = String(status.output.split(separator: ", ")[1])
    let moved = try await control("keelsonctl", ["move-leader", id], member: leader)
    guard moved.code == 0 else { throw HarnessError("\(moved)") }
  }

  /// Kills a member, as a machine failure would.
  func kill(member: Int) { nodes[member].process?.kill() }

  /// Stops a member's process while `body` runs.
  func freeze(member: Int, while body: () async throws -> Void) async throws {
    let process = nodes[member].process
    process?.signal(SIGSTOP)
    defer { process?.signal(SIGCONT) }
    try await body()
  }

  /// Returns the log of the member's latest process.
  func log(member: Int = 0) -> String { nodes[member].process?.errors ?? "" }

  /// Stops a member with a signal, starts it again, and waits until it serves.
  /// - Parameter flags: additional flags for this start.
  /// - Parameter whileDown: runs in between.
  func restart(
    by signal: Int32, member: Int = 0, flags: [String] = [],
    whileDown: () async throws -> Void = {}
  ) async throws {
    let node = nodes[member]
    node.process?.signal(signal)
    try await node.process?.wait(seconds: 30)
    try await whileDown()
    try cluster.start(node, extra: self.flags[member] + flags, environment: memberEnvironment)
    try await node.process?.waitUntilReady()
  }

  /// Returns the environment that points clients at a member, and at the test's folder for their files.
  private func environment(_ member: Int) -> [String: String] {
    [
      "KUBECONFIG": nodes[member].kubeconfig, "HOME": folder.path,
      "KUBECTL_KYAML": "false", "PYTHONDONTWRITEBYTECODE": "1", "PYTHONPATH": Self.scripts,
    ]
  }

  /// Runs kubectl to completion.
  /// - Parameter member: the member that gets the request.
  func kubectl(
    _ words: [String], input: String = "", editor: String = "false", member: Int = 0
  ) async throws -> Finished {
    try await run(
      try Programs.peer("bin/kubectl"), words, input: input,
      environment: environment(member).merging(["KUBE_EDITOR": editor]) { $1 }, seconds: 60)
  }

  /// Starts a long-running kubectl command.
  func start(_ words: [String]) throws -> ChildProcess {
    try ChildProcess(
      try Programs.peer("bin/kubectl"), words, environment: environment(0), in: folder.path)
  }

  /// Starts a long-running Python program: a Kubernetes client, or a server that the members call.
  func startPython(_ script: String, _ words: [String] = []) throws -> ChildProcess {
    try ChildProcess(
      try Programs.peer("python/bin/python3"), [Self.scripts + script] + words,
      environment: environment(0), in: folder.path)
  }

  /// Runs a Python Kubernetes client to completion.
  func python(_ script: String, _ words: [String] = [], seconds: Double = 600) async throws
    -> Finished
  {
    let selection = TestSettings.pythonSelection(in: Self.scripts + script)
    let outcome = try await run(
      try Programs.peer("python/bin/python3"), [Self.scripts + script] + words + selection,
      environment: environment(0), seconds: seconds)
    if !selection.isEmpty { print(outcome.errors) }
    return outcome
  }

  private static let scripts = Programs.packageRoot + "/Tests/System/Python/"

  /// Runs `etcdctl` or `keelsonctl` against the etcd API.
  func control(
    _ program: String, _ words: [String], input: String = "", member: Int = 0
  ) async throws -> Finished {
    var environment = ["ETCDCTL_API": "3"]
    environment["ETCDCTL_USER"] = rootPassword.map { "root:" + $0 }
    environment["KEELSONCTL_ENCRYPTION_PROVIDER_CONFIG"] = encryptionFile
    let dial = program == "etcdctl" ? ["--dial-timeout=10s"] : []
    return try await run(
      program == "etcdctl" ? try Programs.peer("bin/etcdctl") : try Programs.ours(program),
      ["--endpoints", nodes[member].endpoint] + dial + words, input: input,
      environment: environment, seconds: 60)
  }

  /// Returns the index of the leader.
  func leader() async throws -> Int {
    // With a password, a status needs a token, but the metrics need none.
    try await KeelsonTestSupport.eventually("a leader") {
      for (index, node) in nodes.enumerated()
      where try await node.metric("etcd_server_is_leader") == 1 {
        return index
      }
      return nil
    }
  }

  /// Writes a file for the test, and returns its path.
  func write(_ name: String, _ text: String, isProgram: Bool = false) throws -> String {
    let path = folder.path + "/" + name
    try Data(text.utf8).write(to: URL(filePath: path))
    if isProgram {
      try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
    }
    return path
  }
}
