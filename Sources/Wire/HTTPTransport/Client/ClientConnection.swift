public import NIOCore
internal import NIOPosix
internal import NIOSSL
public import Primitives
internal import Synchronization

/// One HTTP/2 connection to a gRPC server. It does not reconnect: when it has closed, make another.
public final class ClientConnection: Sendable {
  private let channel: any Channel
  let handler: HTTP2ClientHandler
  let mailbox: EventLoopMailbox
  let openness: ClientConnectionState
  let maxMessageBytes: Int

  private init(
    channel: any Channel, handler: HTTP2ClientHandler, mailbox: EventLoopMailbox,
    openness: ClientConnectionState, maxMessageBytes: Int
  ) {
    self.channel = channel
    self.handler = handler
    self.mailbox = mailbox
    self.openness = openness
    self.maxMessageBytes = maxMessageBytes
  }

  deinit { channel.close(promise: nil) }

  /// Connects, completes the handshake with TLS, and waits for the server's settings: a process that hangs accepts
  /// connections, too.
  /// - Parameter group: the event loops; nil means those that the process shares.
  public static func connect(
    to endpoint: Endpoint, configuration: ClientConfiguration = ClientConfiguration(),
    group: (any EventLoopGroup)? = nil
  ) async throws(TransportError) -> ClientConnection {
    let trust = try configuration.tls.map { options throws(TransportError) in
      try ServerTrust(options, protocols: ["h2"])
    }
    let loop = (group ?? MultiThreadedEventLoopGroup.singleton).any()
    let mailbox = EventLoopMailbox(eventLoop: loop)
    let openness = ClientConnectionState()
    let name = TLSFiles.serverName(endpoint, configuration.tls)
    let host = name ?? endpoint.host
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
        if let trust { try pipeline.addHandler(trust.handler(for: name)) }
        try pipeline.addHandler(
          ClientHandshakeHandler(
            tls: configuration.tls, host: host, seconds: configuration.connectSeconds, ready: ready
          ) {
            HTTP2ClientHandler(
              session: HTTP2ClientSession(
                configuration: configuration, authority: endpoint.authority, mailbox: mailbox),
              tls: configuration.tls, openness: openness, greeting: greeting)
          })
      }
    }
    do {
      let channel: any Channel
      switch endpoint {
      case .tcp(let host, let port):
        channel = try await gate.channelOption(.tcpOption(.tcp_nodelay), value: 1)
          .connect(host: host, port: port).get()
      case .unix(let path): channel = try await gate.connect(unixDomainSocketPath: path).get()
      }
      let handler = try await ready.futureResult.get()
      let patience = loop.scheduleTask(in: .lasting(configuration.connectSeconds)) {
        handler.close(
          CallStatus(.unavailable, "nobody answers: the connection is accepted, but not served"))
      }
      // On the event loop: this task may get its next turn only when the time is long over.
      greeting.futureResult.whenComplete { _ in patience.cancel() }
      try await greeting.futureResult.get()
      return ClientConnection(
        channel: channel, handler: handler, mailbox: mailbox, openness: openness,
        maxMessageBytes: configuration.maxMessageBytes)
    } catch {
      ready.fail(error)
      greeting.fail(error)
      throw TransportError(of: error)
    }
  }

  /// Whether new calls can be made: neither closed, nor told by the server to go away.
  public var isOpen: Bool { openness.isOpen }

  /// Whether there is room for another stream that stays: beyond the number that the server takes, calls wait for
  /// others to end.
  public var hasRoom: Bool { openness.hasRoom }

  /// Calls a method with one message in both directions. Cancelling the task cancels the call.
  public func unary(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil
  ) async throws(CallStatus) -> Bytes {
    do throws(CallFailure) {
      return try await attempt(path, headers: headers, message: message, deadline: deadline)
    } catch {
      throw error.status
    }
  }

  /// The same, for who makes a failed call again: says whether the server may have begun with it.
  /// - Parameter isRepeatable: ends the call with UNAVAILABLE when half of its time has passed without any sign of the
  ///   server (`ClientConfiguration.probesSilentServers`), so that another can be asked.
  public func attempt(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil,
    isRepeatable: Bool = false
  ) async throws(CallFailure) -> Bytes {
    let holder = CallCancellation(connection: self)
    let result: Result<Bytes, CallFailure> = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        onLoop {
          let call = self.unaryCall(path, headers, deadline) { result in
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

  /// The same without `async`; `completion` runs on the connection's event loop. The caller keeps the
  /// connection: one that nobody holds closes.
  public func call(
    _ path: String, headers: Headers = [], message: Bytes, deadline: NIODeadline? = nil,
    completion: @escaping @Sendable (Result<Bytes, CallStatus>) -> Void
  ) {
    onLoop {
      self.startUnary(self.unaryCall(path, headers, deadline, completion), message)
    }
  }

  private func unaryCall(
    _ path: String, _ headers: Headers, _ deadline: NIODeadline?,
    _ completion: @escaping (Result<Bytes, CallStatus>) -> Void
  ) -> ClientCall {
    var answer: Bytes?
    return ClientCall(
      path: path, headers: headers, deadline: deadline, maxMessageBytes: maxMessageBytes,
      onMessage: { answer = $0 },
      onEnd: { status in
        if status.code != .ok {
          completion(.failure(status))
        } else if let answer {
          completion(.success(answer))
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

  /// Opens a stream in both directions; a server-streaming method gets its message by `send` and `halfClose`.
  /// - Parameter needsRoom: refuses with RESOURCE_EXHAUSTED where `hasRoom` does not hold; otherwise the stream waits until
  ///   another ends.
  public func openStream(
    _ path: String, headers: Headers = [], deadline: NIODeadline? = nil, needsRoom: Bool = false
  ) async throws(CallStatus) -> ClientStream {
    guard isOpen else { throw CallStatus(.unavailable, openness.reason) }
    guard openness.beginStream(needsRoom: needsRoom) else {
      throw CallStatus(.resourceExhausted, "the connection has no room for another stream")
    }
    let stream = ClientStream(connection: self)
    onLoop { stream.start(path, headers, deadline) }
    return stream
  }

  /// Takes no further calls; those that are under way go on, and the connection closes when nobody holds it.
  public func retire(because reason: String) { openness.close(because: reason) }

  /// Takes nothing more from the socket: for trials of how a server bears such clients.
  public func stopReading() { _ = channel.setOption(.autoRead, value: false) }

  /// Returns when the connection has closed, for whatever reason.
  public func waitUntilClosed() async { try? await channel.closeFuture.get() }

  /// Ends all calls with CANCELLED and closes.
  public func close() async {
    onLoop { self.handler.close(CallStatus(.cancelled, "the client closed the connection")) }
    await waitUntilClosed()
  }

  /// Runs `body` on the loop: at once where possible.
  func onLoop(_ body: @escaping @Sendable () -> Void) {
    if mailbox.isCurrent { body() } else { mailbox.execute(body) }
  }
}
