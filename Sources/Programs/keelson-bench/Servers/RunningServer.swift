internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// The target of a load: one server, or a cluster.
protocol MeasuredTarget: Sendable {
  /// The name in the report.
  var name: String { get }
  var memory: Memory { get }
  func connect(_ count: Int) async throws -> [ClientConnection]
  func revision() async throws -> Int64
  func cpuSeconds() throws -> Double
}

/// A server that was started for measurement.
final class RunningServer: MeasuredTarget, @unchecked Sendable {
  let program: ServerProgram
  let endpoint: Endpoint
  private let folder: String
  private let port: Int
  private let group: any EventLoopGroup
  private let arguments: [String]?
  private(set) var pid: pid_t = 0
  private(set) var clock = ProcessClock.own

  /// The startup timeout, which allows for large data sets.
  private static let startSeconds = 90.0

  /// Describes a server without starting it. If `arguments` is nil, it gets the flags of a single-member cluster.
  init(
    _ program: ServerProgram, folder: String, port: Int, group: any EventLoopGroup,
    arguments: [String]? = nil
  ) {
    self.program = program
    self.arguments = arguments
    self.folder = folder
    self.port = port
    self.group = group
    endpoint = .tcp(host: "127.0.0.1", port: port)
  }

  /// The client address as `host:port`.
  var address: String { "127.0.0.1:\(port)" }

  var name: String { program.name }

  /// Starts the server, and waits until it serves a read.
  /// - Returns: the startup time in seconds.
  @discardableResult
  func start() async throws -> Double {
    let begin = ProcessClock.now
    try launch()
    try await waitUntilServing()
    return ProcessClock.now - begin
  }

  func launch() throws {
    pid = try ChildProcesses.start(
      program.path, arguments ?? program.arguments(folder: folder + "/data", port: port),
      log: folder + "/log")
    guard let clock = ProcessClock(pid: pid) else { throw BenchError("\(name) did not start") }
    self.clock = clock
  }

  /// Waits until the server serves a read.
  func waitUntilServing() async throws {
    let begin = ProcessClock.now
    while ProcessClock.now - begin < Self.startSeconds {
      if await isServing() { return }
      if ChildProcesses.ending(of: pid) != nil {
        pid = 0
        throw BenchError("\(name) exited during startup: \(log.suffix(500))")
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw BenchError("\(name) does not respond after \(Int(Self.startSeconds)) s")
  }

  private func isServing() async -> Bool {
    guard let connection = try? await connect() else { return false }
    let response = try? await connection.unary(
      Methods.range, message: Requests.range([0]), deadline: .now() + .seconds(60))
    await connection.close()
    return response != nil
  }

  func signal(_ number: Int32) throws {
    guard pid > 0, kill(pid, number) == 0 else { throw BenchError("\(name) does not run") }
  }

  /// Sends a signal and waits for the process to exit, with SIGKILL after 30 s.
  func stop(_ number: Int32 = SIGTERM) async throws {
    guard pid > 0 else { return }
    kill(pid, number)
    for round in 0..<12_000 {
      if ChildProcesses.ending(of: pid) != nil {
        pid = 0
        return
      }
      if round == 6_000 { kill(pid, SIGKILL) }
      try await Task.sleep(for: .milliseconds(5))
    }
    throw BenchError("\(name) does not end")
  }

  func connect() async throws -> ClientConnection {
    var configuration = ClientConfiguration()
    configuration.tls = program.security?.tls
    return try await ClientConnection.connect(
      to: endpoint, configuration: configuration, group: group)
  }

  func connect(_ count: Int) async throws -> [ClientConnection] {
    var connections: [ClientConnection] = []
    for _ in 0..<count { connections.append(try await connect()) }
    return connections
  }

  /// Makes one call on a new connection.
  func call(_ method: String, _ message: Bytes, seconds: Int64 = 60) async throws -> Bytes {
    let connection = try await connect()
    do throws(CallStatus) {
      let response = try await connection.unary(
        method, message: message, deadline: .now() + .seconds(seconds))
      await connection.close()
      return response
    } catch {
      throw BenchError("\(name) refuses \(method): \(error)")
    }
  }

  func revision() async throws -> Int64 {
    let response = try await call(Methods.range, Requests.range([0]))
    guard let revision = Responses.revision(response) else {
      throw BenchError("\(name) responds without a revision")
    }
    return revision
  }

  var log: String { SystemFile.read(folder + "/log") }

  /// Checks that the server still has all keys after a restart.
  func expectAll(_ keys: KeySpace) async throws {
    let response = try await call(
      Methods.range, Requests.range(keys.prefix, end: keys.end, countOnly: true))
    guard Responses.number(4, response) == Int64(keys.count) else {
      throw BenchError("\(name) has lost keys in a restart")
    }
  }

  /// Reads every value once, in small pages. Until then, etcd's values are in the page cache, and
  /// do not count as its memory.
  func readAll(_ keys: KeySpace) async throws {
    let pageKeys = 1_000
    for first in stride(from: 0, to: keys.count, by: pageKeys) {
      _ = try await call(
        Methods.range, Requests.range(keys.key(first), end: keys.key(first + pageKeys)))
    }
  }

  func cpuSeconds() throws -> Double {
    guard let seconds = clock.seconds else { throw BenchError("\(name) has ended") }
    return seconds
  }

  var memory: Memory { Memory(pid: pid) }

  /// Resets the process's peak resident memory.
  func resetPeakMemory() { SystemFile.write("5", to: "/proc/\(pid)/clear_refs") }

  /// Waits up to `seconds` until the server uses almost no CPU for a second.
  func waitUntilIdle(seconds: Double) async throws {
    let deadline = ProcessClock.now + seconds
    while ProcessClock.now < deadline {
      let before = try cpuSeconds()
      try await Task.sleep(for: .seconds(1))
      if try cpuSeconds() - before < 0.03 { return }
    }
  }
}
