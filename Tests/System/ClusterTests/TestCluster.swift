import EtcdProtocol
import Foundation
import HTTPTransport
import ProcessHarness
import SwiftProtobuf
import Synchronization
import TestSupport

/// One member of a cluster of real processes.
final class Node: Sendable {
  let name: String
  let host: String
  let clientPort: Int
  let peerPort: Int
  let dataDirectory: String
  private let folder: String
  private let wrapper: [String]
  private let current = Mutex<ChildProcess?>(nil)
  private let oldLogs = Mutex<String>("")

  init(_ name: String, host: String, in folder: String, wrapper: [String] = []) {
    self.name = name
    self.host = host
    self.folder = folder
    self.wrapper = wrapper
    clientPort = LoopbackPorts.next()
    peerPort = LoopbackPorts.next()
    dataDirectory = folder + "/" + name
  }

  var process: ChildProcess? { current.withLock { $0 } }

  /// The member's log, across all restarts.
  var log: String { oldLogs.withLock { $0 } + (process.map { $0.output + $0.errors } ?? "") }

  func peerURL(_ scheme: String) -> String { "\(scheme)://\(host):\(peerPort)" }

  /// - Parameter program: another `keelson` than the one under test.
  func launch(_ flags: [String], scheme: String = "http", program: String? = nil) throws {
    oldLogs.withLock { $0 = log(before: $0) }
    let words =
      wrapper + [
        try program ?? Programs.ours("keelson"), "--name", name, "--data-dir", dataDirectory,
        "--listen-client-urls", "http://\(host):\(clientPort)",
        "--advertise-client-urls", "http://\(host):\(clientPort)",
        "--listen-peer-urls", peerURL(scheme), "--initial-advertise-peer-urls", peerURL(scheme),
      ] + flags
    let child = try ChildProcess(words[0], Array(words.dropFirst()), in: folder)
    current.withLock { $0 = child }
  }

  private func log(before: String) -> String {
    before + (process.map { $0.output + $0.errors } ?? "")
  }

  func client(connectSeconds: Double = 10) async throws -> WireClient {
    try await WireClient(host: host, port: clientPort, connectSeconds: connectSeconds)
  }

  /// Pauses the process, so that it responds to nothing.
  func pause() async throws { try await process?.pause() }

  /// Returns the member's status, or nil if it does not respond within `seconds`.
  func status(seconds: Int64 = 10) async -> Etcdserverpb_StatusResponse? {
    guard let client = try? await client(connectSeconds: Double(seconds)) else { return nil }
    let status: Etcdserverpb_StatusResponse? = try? await client.call(
      "Maintenance/Status", Etcdserverpb_StatusRequest(), seconds: seconds)
    await client.connection.close()
    return status
  }
}

/// Members that form a cluster, as processes.
final class TestCluster: Sendable {
  let nodes: [Node]
  let network: Network?
  private let folder: TemporaryDirectory
  let flags: [String]
  private let scheme: String

  /// Configures a cluster without starting it.
  /// - Parameter spares: additional nodes that are not in the initial cluster.
  init(
    _ count: Int = 3, spares: Int = 0, network: Network? = nil, scheme: String = "http",
    flags: [String] = []
  ) throws {
    let folder = try TemporaryDirectory()
    self.folder = folder
    self.network = network
    self.scheme = scheme
    nodes = (0..<count + spares).map { place in
      Node(
        "m\(place + 1)", host: network?.host(place) ?? "127.0.0.1", in: folder.path,
        wrapper: network?.wrapper(place) ?? [])
    }
    let members = nodes.prefix(count).map { "\($0.name)=\($0.peerURL(scheme))" }.joined(
      separator: ",")
    self.flags = ["--initial-cluster", members, "--initial-cluster-token", folder.path] + flags
  }

  deinit { for node in nodes { node.process?.kill() } }

  func start(_ node: Node, extra: [String] = []) throws {
    try node.launch(flags + extra, scheme: scheme)
  }

  func start() throws { for node in nodes { try start(node) } }

  /// Adds an empty node as a voter, and starts it.
  /// - Returns: its member ID.
  func join(_ node: Node, by requested: Node, extra: [String] = []) async throws -> UInt64 {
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
  func remove(_ id: UInt64, by requested: Node) async throws {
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
  func leader(of some: [Node]? = nil, seconds: Double = 30) async throws -> Node {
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
