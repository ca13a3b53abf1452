import KeelsonEngine
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

/// A thread-safe list of names.
final class Names: Sendable {
  private let names = Mutex<[String]>([])

  var all: [String] { names.withLock { $0 } }
  func add(_ name: String) { names.withLock { $0.append(name) } }
}

/// Several members in one process, each with a data directory of its own.
final class TestCluster {
  let directory = TemporaryDirectory()
  let network = LoopbackNetwork()
  var members: [String: Member] = [:]
  var configurations: [String: MemberConfiguration] = [:]
  let removals = Names()
  /// The members' log messages, each prefixed with the member's name.
  let notices = Names()

  /// Bootstraps a cluster of founders.
  init(_ names: [String], _ change: (inout MemberConfiguration) -> Void = { _ in }) throws {
    for name in names {
      var configuration = configuration(name)
      configuration.initialMembers = names.map {
        InitialMember(name: $0, peerURLs: ["http://\($0):2380"])
      }
      change(&configuration)
      configurations[name] = configuration
      try start(name)
    }
  }

  func configuration(_ name: String) -> MemberConfiguration {
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/" + name)
    configuration.name = name
    configuration.peerURLs = ["http://\(name):2380"]
    configuration.clientURLs = ["http://\(name):2379"]
    configuration.heartbeatMilliseconds = 20
    configuration.bootstrapDelay = .zero
    // Timeouts keep their defaults: with shorter ones a busy machine causes elections and failed requests.
    configuration.onRemoved = { [removals] in removals.add(name) }
    configuration.log = { [notices] in notices.add("\(name): \($0.message)") }
    configuration.connect = { [network] in network.connect($0) }
    return configuration
  }

  func start(_ name: String) throws {
    members[name] = try Member.start(configuration: try #require(configurations[name]))
  }

  /// Starts a member that was added.
  func join(
    _ name: String, by other: String, _ change: (inout MemberConfiguration) -> Void = { _ in }
  ) throws {
    var configuration = configuration(name)
    change(&configuration)
    configuration.joining = ClusterState(
      cluster: self[other].cluster, members: self[other].members)
    configurations[name] = configuration
    try start(name)
  }

  func stop(_ name: String) {
    guard let member = members.removeValue(forKey: name) else { return }
    member.stop()
    network.remove(member.id)
  }

  func stopAll() { for name in members.keys.sorted() { stop(name) } }

  subscript(name: String) -> Member { members[name]! }

  /// Waits until all members have joined and all running ones agree on a leader, and returns it.
  func leader() async throws -> Member {
    try await eventually("a leader that all follow") {
      let leaders = Set(members.values.map(\.status.leader))
      guard leaders.count == 1, let leader = leaders.first, leader != .none else { return nil }
      // A member that has not joined yet does not count towards quorum when another one fails.
      guard members.values.allSatisfy(\.isReady) else { return nil }
      // A member can apply its own attributes before the others do, which until then count it as
      // not started, and reject membership changes.
      let running = Set(members.values.map(\.id))
      let known = members.values.flatMap(\.members).filter { running.contains($0.id) }
      guard known.allSatisfy({ !$0.clientURLs.isEmpty }) else { return nil }
      return members.values.first { $0.id == leader }
    }
  }

  func followers() async throws -> [Member] {
    let leader = try await leader()
    return members.values.filter { $0.id != leader.id }.sorted { $0.id < $1.id }
  }

  func name(_ member: Member) -> String { members.first { $0.value.id == member.id }!.key }

  /// Waits until all members have applied as much as the leader.
  func converge() async throws {
    let target = try await leader().store.currentRevision
    try await eventually("all at revision \(target)") {
      members.values.allSatisfy { $0.store.currentRevision >= target } ? true : nil
    }
  }
}

extension WatchStream {
  /// Removes the pending events, and returns their count.
  func drain() -> Int {
    var events = 0
    while true {
      switch next(maxBytes: 1 << 20) {
      case .events(_, _, let more, _): events += more.count
      case .needsHistory: readHistory()
      case .progress: continue
      case .none, .canceled: return events
      }
    }
  }
}

extension Member {
  /// Loses a record, as a disk fault would.
  func lose(_ record: SubRevision) throws {
    try store.writeToEngine()
    var batch = EngineBatch()
    batch.delete(.records, key: StoreLayout.recordKey(record))
    try store.engine.apply(batch)
  }

  /// Puts a key, and retries during leader changes.
  func putEventually(_ key: String, _ value: String) async throws {
    try await eventually("a put") { await put(key, value).isSuccess ? true : nil }
  }

  func add(_ peerURLs: [String], isLearner: Bool) async -> Result<ClusterMember, ProposalError> {
    await withCheckedContinuation { continuation in
      addMember(peerURLs: peerURLs, isLearner: isLearner) { continuation.resume(returning: $0) }
    }
  }

  func remove(_ member: MemberID) async -> Result<[ClusterMember], ProposalError> {
    await withCheckedContinuation { continuation in
      removeMember(member) { continuation.resume(returning: $0) }
    }
  }

  func update(_ member: MemberID, peerURLs: [String]) async -> Result<
    [ClusterMember], ProposalError
  > {
    await withCheckedContinuation { continuation in
      updateMember(member, peerURLs: peerURLs) { continuation.resume(returning: $0) }
    }
  }

  func promote(_ member: MemberID) async -> Result<[ClusterMember], ProposalError> {
    await withCheckedContinuation { continuation in
      promoteMember(member) { continuation.resume(returning: $0) }
    }
  }

  func readIndex() async -> Result<Void, ProposalError> {
    await withCheckedContinuation { continuation in
      linearizableRead { continuation.resume(returning: $0) }
    }
  }
}
