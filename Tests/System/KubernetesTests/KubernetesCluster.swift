import Foundation
import ProcessHarness
import Synchronization
import TestSupport

/// Members that serve both the Kubernetes and the etcd API, and the client programs for them.
final class KubernetesCluster: Sendable {
  enum Features {
    case defaults
    /// The three members of `every_feature.py`, of which the last is the leader.
    case all
  }

  /// Holds the test's files.
  let folder: TemporaryDirectory
  private let members: Mutex<[ChildProcess]>
  private let commands: [[String]]
  private let memberEnvironment: [String: String]
  /// The process that serves the webhooks of `Features.all`.
  private let webhooks: ChildProcess?
  /// The ports of the etcd API.
  let clientPorts: [Int]
  /// The ports of the Kubernetes API.
  let kubePorts: [Int]

  /// Starts a cluster, and waits until all members serve.
  /// - Parameter flags: additional flags for the members.
  /// - Parameter restoreFlags: flags for the restore of `Features.all`.
  init(
    _ features: Features = .defaults, members count: Int = 1, flags: [String] = [],
    restoreFlags: [String] = [], environment: [String: String] = [:]
  ) async throws {
    let folder = try TemporaryDirectory()
    let count = features == .all ? 3 : count
    let ports = (0..<3 * count).map { _ in LoopbackPorts.next() }
    let program = try Programs.ours("keelson")
    if features == .all {
      let programs = URL(filePath: program).deletingLastPathComponent().path
      var words = [Self.scripts + "every_feature.py", programs, folder.path]
      words += ports.map { "\($0)" }
      words += flags.map { "--flag=\($0)" }
      words += restoreFlags.map { "--restore-flag=\($0)" }
      let script = try ChildProcess(try Programs.peer("python/bin/python3"), words, in: folder.path)
      let isRestored = try await script.wait(seconds: 180) { $0.output.hasSuffix("\n") }
      guard isRestored else { throw HarnessError(script.errors) }
      commands = try JSONDecoder().decode([[String]].self, from: script.outputBytes)
      webhooks = script
    } else {
      commands = Self.commands(ports, in: folder, flags)
      webhooks = nil
    }
    let started = try commands.map {
      try ChildProcess(program, $0, environment: environment, in: folder.path)
    }
    memberEnvironment = environment
    members = Mutex(started)
    clientPorts = (0..<count).map { ports[3 * $0] }
    kubePorts = (0..<count).map { ports[3 * $0 + 2] }
    self.folder = folder
    for member in started { try await Self.waitUntilReady(member) }
    if features == .all { try await moveLeader(to: count - 1) }
  }

  private static func commands(_ ports: [Int], in folder: TemporaryDirectory, _ flags: [String])
    -> [[String]]
  {
    let count = ports.count / 3
    func peer(_ place: Int) -> String { "http://127.0.0.1:\(ports[3 * place + 1])" }
    let all = (0..<count).map { "m\($0)=\(peer($0))" }.joined(separator: ",")
    return (0..<count).map { place in
      let client = "http://127.0.0.1:\(ports[3 * place])"
      return [
        "--name", "m\(place)", "--data-dir", "\(folder.path)/m\(place)",
        "--listen-client-urls", client, "--advertise-client-urls", client,
        "--listen-peer-urls", peer(place), "--initial-advertise-peer-urls", peer(place),
        "--initial-cluster", all,
        "--listen-kube-urls", "https://127.0.0.1:\(ports[3 * place + 2])",
      ] + flags
    }
  }

  /// The password of the etcd API's user root, if authentication is on.
  var rootPassword: String? { webhooks == nil ? nil : "secret" }

  /// The members' EncryptionConfiguration with `Features.all`.
  var encryptionFile: String? { webhooks == nil ? nil : folder.path + "/encryption.json" }

  private func moveLeader(to member: Int) async throws {
    let leader = try await leader()
    if leader == member { return }
    let status = try await control("keelsonctl", ["endpoint", "status"], member: member)
    guard status.code == 0 else { throw HarnessError("\(status)") }
    let id = String(status.output.split(separator: ", ")[1])
    let moved = try await control("keelsonctl", ["move-leader", id], member: leader)
    guard moved.code == 0 else { throw HarnessError("\(moved)") }
  }

  private static func waitUntilReady(_ member: ChildProcess) async throws {
    let isReady = try await member.wait(seconds: 60) {
      ($0.output + $0.errors).contains("ready to serve client requests")
    }
    guard isReady else { throw HarnessError("\(member.output)\(member.errors)") }
  }

  /// Kills a member, as a machine failure would.
  func kill(member: Int) { members.withLock { $0[member] }.kill() }

  /// Stops a member's process while `body` runs.
  func freeze(member: Int, while body: () async throws -> Void) async throws {
    let process = members.withLock { $0[member] }
    process.signal(SIGSTOP)
    defer { process.signal(SIGCONT) }
    try await body()
  }

  /// Returns the log of the member's latest process.
  func log(member: Int = 0) -> String { members.withLock { $0[member] }.errors }

  /// Stops a member with a signal, starts it again, and waits until it serves.
  /// - Parameter flags: additional flags for this start.
  /// - Parameter whileDown: runs in between.
  func restart(
    by signal: Int32, member: Int = 0, flags: [String] = [],
    whileDown: () async throws -> Void = {}
  ) async throws {
    let old = members.withLock { $0[member] }
    old.signal(signal)
    try await old.wait(seconds: 30)
    try await whileDown()
    let new = try ChildProcess(
      try Programs.ours("keelson"), commands[member] + flags, environment: memberEnvironment,
      in: folder.path)
    members.withLock { $0[member] = new }
    try await Self.waitUntilReady(new)
  }

  deinit { members.withLock { for member in $0 { member.kill() } } }

  /// Returns the environment that points clients at a member, and at the test's folder for their files.
  private func environment(_ member: Int) -> [String: String] {
    [
      "KUBECONFIG": "\(folder.path)/m\(member)/kube/admin.kubeconfig", "HOME": folder.path,
      "KUBECTL_KYAML": "false", "PYTHONDONTWRITEBYTECODE": "1",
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
    try await run(
      try Programs.peer("python/bin/python3"), [Self.scripts + script] + words,
      environment: environment(0), seconds: seconds)
  }

  private static let scripts = Programs.packageRoot + "/Tests/Support/Scripts/"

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
      ["--endpoints", "127.0.0.1:\(clientPorts[member])"] + dial + words, input: input,
      environment: environment, seconds: 60)
  }

  /// Returns the index of the leader.
  func leader() async throws -> Int {
    try await TestSupport.eventually("a leader") { try await currentLeader() }
  }

  private func currentLeader() async throws -> Int? {
    for place in clientPorts.indices {
      let status = try await control(
        "etcdctl", ["endpoint", "status", "-w", "json"], member: place)
      let response = try JSONSerialization.jsonObject(with: Data(status.output.utf8))
      guard let state = (response as? [[String: Any]])?.first?["Status"] as? [String: Any],
        let header = state["header"] as? [String: Any],
        let own = header["member_id"] as? UInt64,
        let leader = (state["leader"] ?? UInt64(0)) as? UInt64
      else { throw HarnessError("\(status)") }
      if own == leader { return place }
    }
    return nil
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
