import Foundation
public import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import SwiftProtobuf
import Synchronization

/// The name, addresses and data directory of one member, and its latest process.
public final class Node: Sendable {
  public let name: String
  public let host: String
  public let clientPort = LoopbackPorts.next()
  public let peerPort = LoopbackPorts.next()
  /// A port for the Kubernetes API, which the member serves only with `kubeFlags`.
  public let kubePort = LoopbackPorts.next()
  public let dataDirectory: String
  private let folder: String
  private let wrapper: [String]
  private let current = Mutex<ChildProcess?>(nil)
  private let oldLogs = Mutex<String>("")

  /// - Parameter wrapper: a program, with its arguments, that starts each of the member's processes.
  public init(
    _ name: String, host: String = "127.0.0.1", in folder: String, dataDirectory: String? = nil,
    wrapper: [String] = []
  ) {
    self.name = name
    self.host = host
    self.folder = folder
    self.wrapper = wrapper
    self.dataDirectory = dataDirectory ?? folder + "/" + name
  }

  deinit { process?.kill() }

  public var process: ChildProcess? { current.withLock { $0 } }

  /// The member's log, across all restarts.
  public var log: String { oldLogs.withLock { $0 } + (process?.log ?? "") }

  public var endpoint: String { "\(host):\(clientPort)" }
  public var kubeURL: String { "https://\(host):\(kubePort)" }
  public var kubeFlags: [String] { ["--listen-kube-urls", kubeURL] }
  public var kubeconfig: String { dataDirectory + "/kube/admin.kubeconfig" }

  public func peerURL(_ scheme: String = "http") -> String { "\(scheme)://\(host):\(peerPort)" }

  /// Starts a process, without waiting until it serves.
  /// - Parameter flags: these override the member's own addresses.
  /// - Parameter scheme: that of the peer URL.
  /// - Parameter program: another one than the `keelson` under test.
  /// - Parameter wrapper: a further wrapper, for this process only.
  @discardableResult
  public func launch(
    _ flags: [String], scheme: String = "http", program: String? = nil, wrapper: [String] = [],
    environment: [String: String] = [:]
  ) throws -> ChildProcess {
    let earlier = log
    let words =
      self.wrapper + wrapper + [
        try program ?? Programs.ours("keelson"), "--name", name, "--data-dir", dataDirectory,
        "--listen-client-urls", "http://\(endpoint)", "--advertise-client-urls",
        "http://\(endpoint)",
        "--listen-peer-urls", peerURL(scheme), "--initial-advertise-peer-urls", peerURL(scheme),
      ] + flags
    let child = try ChildProcess(
      words[0], Array(words.dropFirst()),
      environment: Programs.openMember.merging(environment) { $1 },
      in: folder)
    oldLogs.withLock { $0 = earlier }
    current.withLock { $0 = child }
    return child
  }

  public func client(connectSeconds: Double = 10) async throws -> WireClient {
    try await WireClient(host: host, port: clientPort, connectSeconds: connectSeconds)
  }

  /// Pauses the process, so that it responds to nothing.
  public func pause() async throws { try await process?.pause() }

  /// Returns the member's status, or nil if it does not respond within `seconds`.
  public func status(seconds: Int64 = 10) async -> Etcdserverpb_StatusResponse? {
    guard let client = try? await client(connectSeconds: Double(seconds)) else { return nil }
    let status: Etcdserverpb_StatusResponse? = try? await client.call(
      "Maintenance/Status", Etcdserverpb_StatusRequest(), seconds: seconds)
    await client.connection.close()
    return status
  }

  /// Returns the value of a metric without labels.
  public func metric(_ name: String) async throws -> Double? {
    let page = try await HTTPConnection.get("/metrics", host: host, port: clientPort)
    let line = page.text.split(separator: "\n").first { $0.hasPrefix(name + " ") }
    return line.flatMap { Double($0.dropFirst(name.count + 1)) }
  }
}
