import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonTestSupport
import SwiftProtobuf

/// Members that form a cluster, as processes.
public final class TestCluster: Sendable {
  public let nodes: [Node]
  public let network: Network?
  /// Holds the members' data directories, and may hold the test's files.
  public let folder: TemporaryDirectory
  /// The flags of every member.
  public let flags: [String]
  private let initialCluster: String
  private let kind: ServerProcess.Kind
  private let scheme: String

  /// Configures a cluster without starting it.
  /// - Parameter spares: additional nodes that are not in the initial cluster.
  /// - Parameter scheme: that of the peer URLs.
  /// - Parameter firstNumber: the number in the first member's name.
  public init(
    _ count: Int = 3, of kind: ServerProcess.Kind = .keelson, spares: Int = 0,
    network: Network? = nil,
    scheme: String = "http", firstNumber: Int = 1, flags: [String] = []
  ) throws {
    let folder = try TemporaryDirectory()
    self.folder = folder
    self.kind = kind
    self.network = network
    self.scheme = scheme
    nodes = (0..<count + spares).map { place in
      Node(
        "m\(firstNumber + place)", host: network?.host(place) ?? "127.0.0.1", in: folder.path,
        wrapper: network?.wrapper(place) ?? [])
    }
    initialCluster = nodes.prefix(count).map { "\($0.name)=\($0.peerURL(scheme))" }.joined(
      separator: ",")
    self.flags =
      ["--initial-cluster", initialCluster, "--initial-cluster-token", folder.path] + flags
  }

  deinit { for node in nodes { node.process?.kill() } }

  /// Returns the flags that name a member and its cluster, for a restore.
  public func identity(of node: Node) -> [String] {
    [
      "--name", node.name, "--data-dir", node.dataDirectory,
      "--initial-advertise-peer-urls", node.peerURL(scheme), "--initial-cluster", initialCluster,
    ]
  }

  /// Starts a member, without waiting until it serves.
  public func start(_ node: Node, extra: [String] = [], environment: [String: String] = [:]) throws
  {
    try node.launch(flags + extra, scheme: scheme, program: kind.program, environment: environment)
  }

  public func start() throws { for node in nodes { try start(node) } }

  /// Waits until the latest process of each member that was started serves.
  public func waitUntilReady() async throws {
    for node in nodes { try await node.process?.waitUntilReady(seconds: 60) }
  }

  /// Adds an empty node as a voter, and starts it.
  /// - Returns: its member ID.
  public func join(_ node: Node, by requested: Node, extra: [String] = []) async throws -> UInt64 {
    let client = try await requested.client()
    let request = Etcdserverpb_MemberAddRequest.with { $0.peerUrls = [node.peerURL(scheme)] }
    let response: Etcdserverpb_MemberAddResponse = try await Self.change(
      "MemberAdd", request, client)
    await client.connection.close()
    let names = response.members.map { member in
      // The member that joined before may not have published its name yet.
      let url = member.peerUrls.first ?? ""
      return "\(nodes.first { $0.peerURL(scheme) == url }?.name ?? member.name)=\(url)"
    }
    try start(
      node,
      extra: [
        "--initial-cluster", names.joined(separator: ","), "--initial-cluster-state", "existing",
      ] + extra)
    return response.member.id
  }

  /// Removes a member.
  public func remove(_ id: UInt64, by requested: Node) async throws {
    let client = try await requested.client()
    let _: Etcdserverpb_MemberRemoveResponse = try await Self.change(
      "MemberRemove", Etcdserverpb_MemberRemoveRequest.with { $0.id = id }, client)
    await client.connection.close()
  }

  /// Requests a membership change, with retries: changes are rejected until all members are healthy.
  private static func change<Response: Message>(
    _ method: String, _ request: any Message, _ client: WireClient
  ) async throws -> Response {
    var failure = ""
    return try await eventually("\(method) to succeed: \(failure)") { () async -> Response? in
      do {
        return try await client.call("Cluster/" + method, request, seconds: 30, as: Response.self)
      } catch {
        failure = "\(error)"
        return nil
      }
    }
  }

  /// Returns the leader according to a majority of all nodes, or of `some`.
  public func leader(of some: [Node]? = nil, seconds: Double = 30) async throws -> Node {
    let nodes = some ?? nodes
    func logs() -> String { nodes.map { "\n\($0.name): \($0.log.suffix(1_500))" }.joined() }
    return try await eventually("a leader" + logs(), seconds: seconds) { () async -> Node? in
      var votes: [UInt64: Int] = [:]
      var members: [UInt64: Node] = [:]
      for node in nodes {
        guard let status = await node.status(seconds: 2) else { continue }
        members[status.header.memberID] = node
        if status.leader != 0 { votes[status.leader, default: 0] += 1 }
      }
      if let (leader, count) = votes.max(by: { $0.value < $1.value }), count * 2 > nodes.count,
        let node = members[leader]
      {
        return node
      }
      return nil
    }
  }
}
