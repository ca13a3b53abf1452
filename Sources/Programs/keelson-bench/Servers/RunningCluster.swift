internal import Glibc
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import SwiftProtobuf

/// A local cluster of one server program, with one process per member.
struct RunningCluster: MeasuredTarget {
  let name: String
  /// The members, sorted by name.
  let members: [RunningServer]

  /// The election timeout, which is the default of both Keelson and etcd.
  static let electionMilliseconds = 1_000

  /// Returns the client ports of three members. Each has its peer port above that.
  static func clientPorts(from port: Int) -> [Int] { (0..<3).map { port + 2 * $0 } }

  /// Describes three members, whose ports start at `port`.
  init(_ program: ServerProgram, folder: String, port: Int, group: any EventLoopGroup) throws {
    name = program.name
    let ports = Self.clientPorts(from: port).enumerated().map { (name: "m\($0 + 1)", client: $1) }
    let cluster = ports.map { "\($0.name)=\(program.link.advertisedURL(port: $0.client + 1))" }
      .joined(
        separator: ",")
    members = try ports.map { name, port in
      let own = "\(folder)/\(program.name)-\(name)"
      try SystemFile.makeFolder(own)
      return RunningServer(
        program, folder: own, port: port, group: group,
        arguments: program.arguments(
          name: name, folder: own + "/data", port: port, cluster: cluster))
    }
  }

  /// Starts all members, and waits until each serves requests.
  func start() async throws {
    for member in members { try member.launch() }
    for member in members { try await member.waitUntilServing() }
  }

  // MARK: MeasuredTarget

  var memory: Memory {
    members.map(\.memory).reduce(into: Memory()) { sum, memory in
      sum.resident += memory.resident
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
    let response = try await member.call("/etcdserverpb.Maintenance/Status", [], seconds: 10)
    return try Etcdserverpb_StatusResponse(serializedBytes: response)
  }
}
