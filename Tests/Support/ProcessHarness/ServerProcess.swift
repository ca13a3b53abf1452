import Foundation
import Synchronization

/// An etcd or Keelson member on its own loopback ports, which can be killed and restarted.
public final class ServerProcess: Sendable {
  public enum Kind: Sendable {
    case etcd
    case keelson
  }

  public let kind: Kind
  public let dataDirectory: String
  public let clientPort: Int
  /// The advertised peer port.
  public let peerPort: Int
  /// The port for probes and metrics.
  public let metricsPort: Int
  /// The folder for this server's files, which is removed with the server.
  public let folder: TemporaryDirectory
  private let flags: [String]
  private let current = Mutex<ChildProcess?>(nil)

  /// Configures a server without starting it.
  public init(
    _ kind: Kind, flags: [String] = [], dataDirectory: String? = nil, name: String = "m1"
  ) throws {
    self.kind = kind
    folder = try TemporaryDirectory()
    self.dataDirectory = dataDirectory ?? folder.path + "/data"
    clientPort = LoopbackPorts.next()
    peerPort = LoopbackPorts.next()
    metricsPort = LoopbackPorts.next()
    self.flags =
      [
        "--name", name, "--data-dir", self.dataDirectory,
        "--listen-client-urls", "http://127.0.0.1:\(clientPort)",
        "--advertise-client-urls", "http://127.0.0.1:\(clientPort)",
        "--listen-peer-urls", "http://127.0.0.1:\(peerPort)",
        "--initial-advertise-peer-urls", "http://127.0.0.1:\(peerPort)",
        "--initial-cluster", "\(name)=http://127.0.0.1:\(peerPort)",
        "--initial-cluster-token", "interop", "--initial-cluster-state", "new",
        "--listen-metrics-urls", "http://127.0.0.1:\(metricsPort)",
      ] + flags
  }

  deinit { current.withLock { $0?.kill() } }

  /// The client endpoint.
  public var endpoint: String { "127.0.0.1:\(clientPort)" }

  /// The current or most recent process.
  public var process: ChildProcess? { current.withLock { $0 } }

  /// The log of the current or most recent process.
  public var log: String { process.map { $0.output + $0.errors } ?? "" }

  /// Starts the server without waiting until it serves.
  /// - Parameter wrapper: a program, with its arguments, that starts the server.
  @discardableResult
  public func launch(wrapper: [String] = []) throws -> ChildProcess {
    let program =
      switch kind {
      case .etcd: try Programs.peer("bin/etcd")
      case .keelson: try Programs.ours("keelson")
      }
    let words = wrapper + [program] + flags
    let child = try ChildProcess(words[0], Array(words.dropFirst()), in: folder.path)
    current.withLock { $0 = child }
    return child
  }

  /// Starts the server and waits until it serves.
  public func start(wrapper: [String] = [], seconds: Double = 30) async throws {
    let child = try launch(wrapper: wrapper)
    try await waitUntilReady(child, seconds: seconds)
  }

  /// Waits for the log line that reports readiness.
  public func waitUntilReady(_ child: ChildProcess, seconds: Double = 30) async throws {
    let isReady = try await child.wait(seconds: seconds) {
      ($0.errors + $0.output).contains("ready to serve client requests")
    }
    guard isReady else {
      let ended = child.exitCode.map { "ended with code \($0)" } ?? "is not ready"
      throw HarnessError("the \(kind) server \(ended) after \(seconds) s or less; its log:\n\(log)")
    }
  }

  /// Stops the server gracefully, and waits until it has exited.
  /// - Returns: its exit code.
  @discardableResult
  public func stop(seconds: Double = 30) async throws -> Int32 {
    guard let process else { return 0 }
    process.signal(SIGTERM)
    return try await process.wait(seconds: seconds)
  }

  /// Kills the server, so that nothing is flushed or logged.
  public func kill() { process?.kill() }

  /// Runs a peer program, or `keelsonctl`, against the server.
  public func control(
    _ arguments: [String], program: String? = nil, input: String = "", seconds: Double = 30
  ) async throws -> Finished {
    let dial = program == nil ? ["--dial-timeout=10s"] : []
    return try await run(
      try program ?? Programs.peer("bin/etcdctl"), ["--endpoints", endpoint] + dial + arguments,
      input: input, environment: ["ETCDCTL_API": "3"], seconds: seconds)
  }
}

/// Starts a server, and stops it whatever happens in `body`.
public func withServer<Result>(
  _ kind: ServerProcess.Kind, flags: [String] = [],
  _ body: (ServerProcess) async throws -> Result
) async throws -> Result {
  let server = try ServerProcess(kind, flags: flags)
  defer { server.kill() }
  try await server.start()
  return try await body(server)
}

extension ServerProcess.Kind {
  /// The server that single-server tests start: Keelson, unless `KEELSON_SERVER_UNDER_TEST` is `etcd`. That setting
  /// shows whether a test expects more than etcd provides.
  public static let underTest: Self =
    ProcessInfo.processInfo.environment["KEELSON_SERVER_UNDER_TEST"] == "etcd" ? .etcd : .keelson
}
