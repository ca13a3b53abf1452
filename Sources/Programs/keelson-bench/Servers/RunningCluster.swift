internal import EtcdProtocol
internal import Glibc
internal import HTTPTransport
internal import NIOCore
internal import Primitives
internal import SwiftProtobuf

/// A local cluster of one server program, with one process per member.
final class RunningCluster: MeasuredTarget, @unchecked Sendable {
  let program: ServerProgram
  /// The members, sorted by name.
  private(set) var members: [RunningServer] = []
  private let folder: String
  private let firstPort: Int
  private let group: any EventLoopGroup

  /// The election timeout, which is the default of both Keelson and etcd.
  static let electionMilliseconds = 1_000.0
  private static let ports = 2

  /// Describes a cluster whose members each use two consecutive ports, starting at `port`.
  init(_ program: ServerProgram, count: Int, folder: String, port: Int, group: any EventLoopGroup) {
    self.program = program
    self.folder = folder
    self.group = group
    firstPort = port
    let places = 0..<count
    let names = places.map { "m\($0 + 1)=\(peer($0))" }.joined(separator: ",")
    members = places.map { member($0, flags: ["--initial-cluster", names]) }
  }

  private func peer(_ index: Int) -> String {
    "http://127.0.0.1:\(firstPort + Self.ports * index + 1)"
  }

  private func member(_ index: Int, flags: [String]) -> RunningServer {
    let own = "\(folder)/m\(index + 1)"
    let port = firstPort + Self.ports * index
    let client = "http://127.0.0.1:\(port)"
    return RunningServer(
      program, folder: own, port: port, group: group,
      arguments: [
        "--name", "m\(index + 1)", "--data-dir", own + "/data",
        "--listen-client-urls", client, "--advertise-client-urls", client,
        "--listen-peer-urls", peer(index), "--initial-advertise-peer-urls", peer(index),
        "--quota-backend-bytes", "\(16 * 1024 * 1024 * 1024)",
      ] + flags)
  }

  /// Starts all members, and waits until each serves requests.
  func start() async throws {
    for index in members.indices {
      try SystemFile.makeFolder("\(folder)/m\(index + 1)")
      try members[index].launch()
    }
    for member in members { try await member.waitUntilServing() }
  }

  /// Kills all members.
  func stop() async {
    for member in members { try? await member.stop(SIGKILL) }
  }

  // MARK: MeasuredTarget

  var name: String { program.name }
  var headers: Headers { [] }

  var memory: Memory {
    members.map(\.memory).reduce(into: Memory()) { sum, memory in
      sum.resident += memory.resident
      sum.anonymous += memory.anonymous
      sum.peak += memory.peak
    }
  }

  /// Opens connections, round-robin over the members.
  func connect(_ count: Int) async throws -> [ClientConnection] {
    var connections: [ClientConnection] = []
    for number in 0..<count {
      connections.append(try await members[number % members.count].connect())
    }
    return connections
  }

  func revision() async throws -> Int64 { try await members[0].revision() }

  func cpuSeconds() throws -> Double {
    try members.reduce(0) { try $0 + $1.cpuSeconds() }
  }

  // MARK: Members

  func leader() async throws -> Int {
    let deadline = ProcessClock.now + 30
    while ProcessClock.now < deadline {
      for (index, member) in members.enumerated() {
        if let status = try? await status(of: member), status.leader != 0,
          status.leader == status.header.memberID
        {
          return index
        }
      }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw BenchError("\(name): there is no leader")
  }

  private func status(of member: RunningServer) async throws -> Etcdserverpb_StatusResponse {
    try await Self.call(member, "Maintenance/Status", Etcdserverpb_StatusRequest())
  }

  private static func call<Response: Message>(
    _ member: RunningServer, _ method: String, _ request: some Message
  ) async throws -> Response {
    let response = try await member.call(
      "/etcdserverpb." + method, try request.serializedBytes(), seconds: 10)
    return try Response(serializedBytes: response)
  }

  /// Adds a member as a learner, and waits until it is promoted.
  func join() async throws -> Newcomer {
    let added: Etcdserverpb_MemberAddResponse = try await Self.call(
      members[0], "Cluster/MemberAdd",
      Etcdserverpb_MemberAddRequest.with {
        $0.peerUrls = [peer(members.count)]
        $0.isLearner = true
      })
    let index = members.count
    let names = added.members.map { member in
      let name = member.name.isEmpty ? "m\(index + 1)" : member.name
      return "\(name)=\(member.peerUrls.first ?? "")"
    }
    let server = member(
      index,
      flags: [
        "--initial-cluster", names.joined(separator: ","), "--initial-cluster-state", "existing",
      ])
    try SystemFile.makeFolder("\(folder)/m\(index + 1)")
    try server.launch()
    let deadline = ProcessClock.now + 120
    let request = Etcdserverpb_MemberPromoteRequest.with { $0.id = added.member.id }
    while ProcessClock.now < deadline {
      let response: Etcdserverpb_MemberPromoteResponse? = try? await Self.call(
        members[0], "Cluster/MemberPromote", request)
      if response != nil { return Newcomer(id: added.member.id, index: index, server: server) }
      try await Task.sleep(for: .milliseconds(100))
    }
    try? await server.stop(SIGKILL)
    throw BenchError("\(name): the new member does not catch up")
  }

  struct Newcomer: Sendable {
    let id: UInt64
    let index: Int
    let server: RunningServer
  }

  /// Removes a member that joined, with its data.
  func remove(_ newcomer: Newcomer) async throws {
    let _: Etcdserverpb_MemberRemoveResponse = try await Self.call(
      members[0], "Cluster/MemberRemove",
      Etcdserverpb_MemberRemoveRequest.with { $0.id = newcomer.id })
    try await newcomer.server.stop(SIGKILL)
    SystemFile.removeFolder("\(folder)/m\(newcomer.index + 1)")
  }
}
