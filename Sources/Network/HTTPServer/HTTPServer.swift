internal import Glibc
public import KeelsonHTTPTransport
package import KeelsonMemory
internal import KeelsonPrimitives
internal import NIOCore
public import NIOPosix
internal import Synchronization

/// Serves gRPC and HTTP/1.1 on any number of listeners.
public final class HTTPServer: Sendable {
  private let group: MultiThreadedEventLoopGroup
  /// Whether the server must shut down the event loop group.
  private let ownsGroup: Bool
  private let mailboxes: [ObjectIdentifier: EventLoopMailbox]
  private let connections = ConnectionRegistry()
  private let budget: MemoryBudget
  private let requests: RequestBudget
  private let listeners = Mutex<[any Channel]>([])
  private let isClosed = Atomic<Bool>(false)
  private let isMonitoringUploads = Atomic<Bool>(false)

  private static let backlog: ChannelOptions.Types.BacklogOption.Value = 1_024

  /// The memory budget of a server that serves no member's clients.
  private static let defaultMemoryBytes = 2 << 30

  /// Creates a server without listeners.
  /// - Parameter eventLoops: the number of event loop threads.
  public convenience init(eventLoops: Int = 1) {
    self.init(eventLoops: eventLoops, memory: MemoryBudget(capacity: Self.defaultMemoryBytes))
  }

  /// - Parameter memory: counts large request bodies and unsent responses. No other server may use it.
  package convenience init(eventLoops: Int = 1, memory: MemoryBudget) {
    self.init(
      group: MultiThreadedEventLoopGroup(numberOfThreads: max(1, eventLoops)), ownsGroup: true,
      memory: memory)
  }

  /// Creates a server without listeners, on shared event loops that outlive it.
  public convenience init(on group: MultiThreadedEventLoopGroup) {
    self.init(
      group: group, ownsGroup: false, memory: MemoryBudget(capacity: Self.defaultMemoryBytes))
  }

  private init(group: MultiThreadedEventLoopGroup, ownsGroup: Bool, memory: MemoryBudget) {
    budget = memory
    requests = RequestBudget(memory)
    self.group = group
    self.ownsGroup = ownsGroup
    var mailboxes: [ObjectIdentifier: EventLoopMailbox] = [:]
    for loop in group.makeIterator() {
      mailboxes[ObjectIdentifier(loop)] = EventLoopMailbox(eventLoop: loop)
    }
    self.mailboxes = mailboxes
    memory.observeWaits { [weak self] in self?.monitorUploads() }
  }

  /// Starts listening.
  /// - Returns: the address that was bound, with the port that the system chose.
  public func bind(
    to address: ListenAddress, configuration: ServerConfiguration
  ) async throws(TransportError) -> ListenAddress {
    let acceptor = try ConnectionAcceptor(
      configuration: configuration, mailboxes: mailboxes, registry: connections,
      budget: budget, requests: requests)
    let bootstrap = ServerBootstrap(group: group)
      .serverChannelOption(.backlog, value: Self.backlog)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.maxMessagesPerRead, value: 4)
      // Allow half-closure, or SwiftNIO closes all disconnected connections at once and bypasses `CloseScheduler`.
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(
        .writeBufferWaterMark,
        value: ChannelOptions.Types.WriteBufferWaterMark(
          low: TransportLimits.streamBufferBytes / 2, high: TransportLimits.streamBufferBytes)
      )
      .childChannelInitializer { channel in acceptor.accept(channel) }
    do {
      let channel: any Channel
      switch address {
      case .tcp(let host, let port):
        let bootstrap = bootstrap.childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
        channel =
          host == "0.0.0.0"
          ? try await Self.bindEverywhere(bootstrap, port)
          : try await bootstrap.bind(host: host, port: port).get()
      case .unix(let path):
        channel = try await bootstrap.bind(
          unixDomainSocketPath: path, cleanupExistingSocketFile: true
        ).get()
      }
      listeners.withLock { $0.append(channel) }
      acceptor.tls?.followFiles(of: channel)
      guard case .tcp(let host, _) = address else { return address }
      return .tcp(host: host, port: channel.localAddress?.port ?? 0)
    } catch {
      throw TransportError(.bind, "cannot listen on \(address): \(Self.explain(error))")
    }
  }

  /// Reports how late a timer fires on each event loop, twice a second until the server shuts down.
  package func sampleLag(_ report: @escaping @Sendable (_ nanoseconds: Int64) -> Void) {
    for loop in group.makeIterator() { sampleLag(of: loop, report) }
  }

  private func sampleLag(of loop: any EventLoop, _ report: @escaping @Sendable (Int64) -> Void) {
    let due = NIODeadline.now() + .milliseconds(500)
    loop.scheduleTask(deadline: due) { [self] in
      if isClosed.load(ordering: .relaxed) { return }
      report((.now() - due).nanoseconds)
      sampleLag(of: loop, report)
    }
  }

  /// Rejects stalled uploads once a second, for as long as other requests wait for memory.
  private func monitorUploads() {
    guard !isClosed.load(ordering: .relaxed),
      !isMonitoringUploads.exchange(true, ordering: .sequentiallyConsistent)
    else { return }

    group.next().scheduleTask(in: .seconds(1)) { [self] in
      isMonitoringUploads.store(false, ordering: .sequentiallyConsistent)
      guard budget.statistics.waiting > 0 else { return }
      connections.endStalledRequests()
      monitorUploads()
    }
  }

  /// Binds a dual-stack wildcard socket, as Go servers do. NIO clears IPV6_V6ONLY, regardless of the system's default.
  /// Falls back to IPv4 if IPv6 is unavailable or its port is in use.
  private static func bindEverywhere(
    _ bootstrap: ServerBootstrap, _ port: Int
  ) async throws -> any Channel {
    do {
      return try await bootstrap.bind(host: "::", port: port).get()
    } catch {
      return try await bootstrap.bind(host: "0.0.0.0", port: port).get()
    }
  }

  /// Describes a bind error with its remedy.
  private static func explain(_ error: any Error) -> String {
    guard let number = (error as? IOError)?.errnoCode else { return "\(error)" }
    let text = unsafe String(cString: strerror(number)).lowercased()
    return switch number {
    case EADDRINUSE: text + "; stop what listens there, or choose another port"
    case EADDRNOTAVAIL: text + "; choose an address of this machine"
    case EACCES:
      text + "; a port below 1024 takes a privilege, and a socket's folder must be writable"
    default: text
    }
  }

  /// Makes clients prefer other servers, until `takeClientsBack` (ADR 41). Thread-safe.
  ///
  /// HTTP/2 connections get GOAWAY, and their open requests go on. New connections are served, but gRPC's load balancers
  /// learn of them late. A response with 503 or `CallStatus.sentAway` asks its client to leave again.
  package func sendClientsAway() { connections.sendAway() }

  package func takeClientsBack() { connections.takeBack() }

  /// Stops listening, sends GOAWAY, waits for open calls up to `graceSeconds`, and closes.
  public func shutdown(graceSeconds: Double = 5) async {
    if isClosed.exchange(true, ordering: .relaxed) { return }
    await drain(graceSeconds: graceSeconds)
    connections.closeAll()
    await waitForConnections(seconds: 2)
    if ownsGroup { try? await group.shutdownGracefully() }
  }

  /// Sends clients away for good: closes the listeners too, and waits until the open requests have ended.
  package func drain(graceSeconds: Double) async {
    for listener in listeners.withLock({ $0 }) { try? await listener.close().get() }
    connections.shutdown()
    await waitForConnections(seconds: graceSeconds)
  }

  private func waitForConnections(seconds: Double) async {
    let end = NIODeadline.now() + .lasting(seconds)
    while connections.count > 0, NIODeadline.now() < end {
      try? await Task.sleep(nanoseconds: 2_000_000)
    }
  }
}
