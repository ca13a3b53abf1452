public import KeelsonPrimitives
public import NIOCore
internal import NIOPosix
internal import NIOSSL
internal import Synchronization

/// One HTTP/2 connection to a gRPC server. It does not reconnect.
public final class ClientConnection: Sendable {
  private let channel: any Channel
  let handler: HTTP2ClientHandler
  let mailbox: EventLoopMailbox
  let connectionState: ClientConnectionState
  let maxMessageBytes: Int

  private init(
    channel: any Channel, handler: HTTP2ClientHandler, mailbox: EventLoopMailbox,
    connectionState: ClientConnectionState, maxMessageBytes: Int
  ) {
    self.channel = channel
    self.handler = handler
    self.mailbox = mailbox
    self.connectionState = connectionState
    self.maxMessageBytes = maxMessageBytes
  }

  deinit { channel.close(promise: nil) }

  /// Connects, completes the TLS handshake, and waits for the server's SETTINGS, because a hung process still accepts
  /// connections.
  /// - Parameter group: the event loops, or nil for the process-wide singleton.
  public static func connect(
    to endpoint: Endpoint, configuration: ClientConfiguration = ClientConfiguration(),
    group: (any EventLoopGroup)? = nil
  ) async throws(TransportError) -> ClientConnection {
    let trust = try configuration.tls.map { options throws(TransportError) in
      try ServerTrust(options, protocols: ["h2"])
    }
    let loop = (group ?? MultiThreadedEventLoopGroup.singleton).any()
    let mailbox = EventLoopMailbox(eventLoop: loop)
    let connectionState = ClientConnectionState()
    let host = configuration.tls?.serverName ?? TLSFiles.certifiedHost(of: endpoint)
    let bootstrap = ClientBootstrap(group: loop)
      .connectTimeout(.lasting(configuration.connectSeconds))
      .channelOption(
        .writeBufferWaterMark,
        value: ChannelOptions.Types.WriteBufferWaterMark(
          low: TransportLimits.streamBufferBytes / 2, high: TransportLimits.streamBufferBytes))
    let ready = loop.makePromise(of: HTTP2ClientHandler.self)
    let greeting = loop.makePromise(of: Void.self)
    let gate = bootstrap.channelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        let pipeline = channel.pipeline.syncOperations
        if let trust { try pipeline.addHandler(trust.handler(for: host)) }
        try pipeline.addHandler(
          ClientHandshakeHandler(
            tls: configuration.tls, host: host, seconds: configuration.connectSeconds, ready: ready
          ) {
            HTTP2ClientHandler(
              session: HTTP2ClientSession(
                configuration: configuration, authority: endpoint.authority, mailbox: mailbox),
              tls: configuration.tls, connectionState: connectionState, greeting: greeting)
          })
      }
    }
    do {
      let channel: any Channel
      switch endpoint {
      case .tcp(let host, let port):
        channel = try await gate.channelOption(.tcpOption(.tcp_nodelay), value: 1)
          .connect(host: host, port: port).get()
      case .unix(let path) where path.hasPrefix("@"):
        channel = try await gate.withConnectedSocket(AbstractSocket.connect(to: path)).get()
      case .unix(let path): channel = try await gate.connect(unixDomainSocketPath: path).get()
      }
      let handler = try await ready.futureResult.get()
      let timeout = loop.scheduleTask(in: .lasting(configuration.connectSeconds)) {
        handler.close(
          CallStatus(.unavailable, "no response: the connection is accepted, but not served"))
      }
      // Cancel the timeout on the event loop, because this task may not resume until long after the deadline.
      greeting.futureResult.whenComplete { _ in timeout.cancel() }
      try await greeting.futureResult.get()
      return ClientConnection(
        channel: channel, handler: handler, mailbox: mailbox, connectionState: connectionState,
        maxMessageBytes: configuration.maxMessageBytes)
    } catch {
      ready.fail(error)
      greeting.fail(error)
      throw TransportError(of: error)
    }
  }

  /// Whether new calls can start: the connection is not closed, and has received no GOAWAY.
  public var isOpen: Bool { connectionState.isOpen }

  /// Whether another long-lived stream fits below the server's stream limit. Calls beyond the limit wait for others to
  /// end.
  public var hasRoom: Bool { connectionState.hasRoom }

  /// Makes a unary call. Cancelling the task cancels the call.
  public func unary(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil
  ) async throws(CallStatus) -> Bytes {
    do throws(CallFailure) {
      return try await attempt(path, headers: headers, message: message, deadline: deadline)
    } catch {
      throw error.status
    }
  }

  /// Makes a unary call whose error reports whether the server may have processed it, for callers that retry.
  /// - Parameter isRepeatable: fails the call with UNAVAILABLE if the server sends nothing for half of the timeout
  ///   (`ClientConfiguration.probesSilentServers`), so that another server can be tried.
  /// - Parameter responseBytesMax: a lower limit than `ClientConfiguration.maxMessageBytes`.
  public func attempt(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil,
    isRepeatable: Bool = false, responseBytesMax: Int? = nil
  ) async throws(CallFailure) -> Bytes {
    let holder = CallCancellation(connection: self)
    let result: Result<Bytes, CallFailure> = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        onLoop {
          let call = self.unaryCall(path, headers, deadline, bytesMax: responseBytesMax) { result in
            let isSent = holder.release()
            continuation.resume(
              returning: result.mapError { CallFailure(status: $0, isSent: isSent) })
          }
          call.isRepeatable = isRepeatable
          holder.set(call)
          self.startUnary(call, message)
        }
      }
    } onCancel: {
      holder.cancel()
    }
    return try result.get()
  }

  /// Makes a unary call, and runs `completion` on the connection's event loop. The caller must retain the connection,
  /// which closes when it is released.
  public func call(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil,
    completion: @escaping @Sendable (Result<Bytes, CallStatus>) -> Void
  ) {
    onLoop {
      self.startUnary(self.unaryCall(path, headers, deadline, completion), message)
    }
  }

  private func unaryCall(
    _ path: String, _ headers: Headers, _ deadline: NIODeadline?, bytesMax: Int? = nil,
    _ completion: @escaping (Result<Bytes, CallStatus>) -> Void
  ) -> ClientCall {
    var response: Bytes?
    return ClientCall(
      path: path, headers: headers, deadline: deadline,
      maxMessageBytes: min(bytesMax ?? .max, maxMessageBytes),
      onMessage: { response = $0 },
      onEnd: { status in
        if status.code != .ok {
          completion(.failure(status))
        } else if let response {
          completion(.success(response))
        } else {
          completion(.failure(CallStatus(.internalError, "the server sent no message")))
        }
      })
  }

  private func startUnary(_ call: ClientCall, _ message: Bytes) {
    handler.session.start(call)
    handler.session.send(message, on: call)
    handler.session.halfClose(call)
  }

  /// Opens a bidirectional stream. For a server-streaming method, call `send` and then `halfClose`.
  /// - Parameter needsRoom: fails with RESOURCE_EXHAUSTED unless `hasRoom` is true. Without it, the stream waits for
  ///   another to end.
  public func openStream(
    _ path: String, headers: Headers = [], deadline: NIODeadline? = nil, needsRoom: Bool = false
  ) async throws(CallStatus) -> ClientStream {
    guard isOpen else { throw CallStatus(.unavailable, connectionState.reason) }
    guard connectionState.beginStream(needsRoom: needsRoom) else {
      throw CallStatus(.resourceExhausted, "the connection has no room for another stream")
    }
    let stream = ClientStream(connection: self)
    onLoop { stream.start(path, headers, deadline) }
    return stream
  }

  /// Rejects new calls. Running calls continue, and the connection closes when it is released.
  public func retire(because reason: String) { connectionState.close(because: reason) }

  /// Stops reading from the socket, to test how a server handles stalled clients.
  public func stopReading() { _ = channel.setOption(.autoRead, value: false) }

  /// Returns when the connection has closed, for whatever reason.
  public func waitUntilClosed() async { try? await channel.closeFuture.get() }

  /// Ends all calls with CANCELLED and closes.
  public func close() async {
    onLoop { self.handler.close(CallStatus(.cancelled, "the client closed the connection")) }
    await waitUntilClosed()
  }

  /// Runs `body` on the event loop, synchronously if the caller is already on it.
  func onLoop(_ body: @escaping @Sendable () -> Void) {
    if mailbox.isCurrent { body() } else { mailbox.execute(body) }
  }
}
