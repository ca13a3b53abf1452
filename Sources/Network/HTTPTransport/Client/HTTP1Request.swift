public import KeelsonPrimitives
public import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOSSL

/// An HTTP/1.1 client request. Redirects are not followed.
public struct HTTP1Request: Sendable {
  public var method: String
  /// The path and query, percent-encoded.
  public var path: String
  /// The `Host` header, or nil for the endpoint.
  public var host: String?
  /// The name or IP address that the server's certificate must have, or nil for the endpoint's host.
  public var serverName: String?
  /// The proxy through which the server is reached, if any.
  public var proxy: HTTPProxy?
  public var headers: Headers = []
  public var body: Bytes = []
  /// Called to reserve memory for each chunk of the response body. If it returns false, the request fails.
  public var room: (@Sendable (Int) -> Bool)?
  /// Whether a body without a length may end without a TLS close_notify, and so may be truncated.
  package var acceptsUncleanEnd = false
  /// Whether the server may get the request twice.
  package var isRepeatable = true
  /// Gets the body of a 200 response as it arrives. Such a request must not use a pool.
  package var responseBody: HTTP1ResponseBody?

  public init(_ method: String, _ path: String) {
    self.method = method
    self.path = path
  }

  /// Sends the request.
  /// - Parameters:
  ///   - trust: how the server's certificate is verified, or nil for plain text.
  ///   - seconds: the total timeout, including connecting.
  ///   - limit: the size limit of the response body.
  ///   - connections: the connection pool, or nil for a connection that is not reused.
  ///   - group: the event loops for new connections, or nil for the process-wide singleton.
  ///   - completion: called once, on an event loop.
  public func send(
    to endpoint: Endpoint, trusting trust: ServerTrust?, seconds: Double, limit: Int,
    over connections: HTTP1ConnectionPool? = nil, group: (any EventLoopGroup)? = nil,
    completion: @escaping @Sendable (Result<HTTPResponse, TransportError>) -> Void
  ) {
    let server = HTTP1Server(
      endpoint: endpoint, name: serverName ?? TLSFiles.certifiedHost(of: endpoint), trust: trust,
      proxy: proxy)
    let dispatch = HTTP1Dispatch(
      request: self, server: server, limit: limit, deadline: .now() + .lasting(seconds),
      connections: connections, group: group ?? MultiThreadedEventLoopGroup.singleton,
      completion: completion)
    dispatch.send(over: connections?.take(to: server))
  }
}

/// A request in flight, with its deadline and retry.
private struct HTTP1Dispatch: Sendable {
  let request: HTTP1Request
  let server: HTTP1Server
  let limit: Int
  let deadline: NIODeadline
  let connections: HTTP1ConnectionPool?
  let group: any EventLoopGroup
  let completion: @Sendable (Result<HTTPResponse, TransportError>) -> Void

  /// Sends the request over a pooled connection, or over a new one if `pooled` is nil.
  func send(over pooled: HTTP1ClientConnection?) {
    if let pooled { return send(over: pooled, on: pooled.channel.eventLoop) }
    // From another thread, a handshake could fail before the request waits for it, and lose its error.
    let loop = group.any()
    loop.execute { send(over: nil, on: loop) }
  }

  private func send(over pooled: HTTP1ClientConnection?, on loop: any EventLoop) {
    let response = loop.makePromise(of: HTTPResponse.self)
    let timer = loop.scheduleTask(deadline: deadline) {
      response.fail(TransportError(.timeout, "the server did not respond in time"))
    }
    let connection = pooled.map { loop.makeSucceededFuture($0) } ?? connect(on: loop)
    connection.whenComplete { result in
      switch result {
      // The request has already timed out.
      case .success where NIODeadline.now() >= deadline: break
      case .success(let connection): connection.send(request, limit: limit, response)
      case .failure(let error): response.fail(error)
      }
    }
    response.futureResult.whenComplete { result in
      timer.cancel()
      if case .failure(let error) = result {
        connection.whenSuccess { $0.close() }
        if pooled != nil, let lost = error as? HTTP1ClientConnection.NoResponse {
          if request.isRepeatable || !lost.wasSent { return send(over: nil) }
          return completion(
            .failure(TransportError(.closed, "the connection ended without a response")))
        }
      }
      completion(result.mapError { TransportError(of: $0) })
    }
  }

  private func connect(on loop: any EventLoop) -> EventLoopFuture<HTTP1ClientConnection> {
    if server.proxy?.scheme == .https, server.trust == nil {
      return loop.makeFailedFuture(Self.plainServerBehindTLS)
    }

    let bootstrap = ClientBootstrap(group: loop)
      // Let the request's own timer fire first, because its error is clearer.
      .connectTimeout(max(.zero, deadline - .now()) + .seconds(1))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if let proxy = server.proxy, proxy.scheme == .https {
            try channel.pipeline.syncOperations.addHandler(tlsHandler(for: proxy))
          }
          if !server.isTunneled { try addHandlers(to: channel) }
        }
      }
    var channel =
      switch server.proxy?.endpoint ?? server.endpoint {
      case .tcp(let host, let port): bootstrap.connect(host: host, port: port)
      case .unix(let path): bootstrap.connect(unixDomainSocketPath: path)
      }
    if server.proxy != nil {
      channel = channel.flatMapErrorThrowing { throw TransportError(ofProxy: $0) }
    }
    if let proxy = server.proxy, server.isTunneled {
      channel = channel.flatMap { channel in
        proxy.openTunnel(to: server.endpoint, on: channel, until: deadline).flatMapThrowing {
          try addHandlers(to: channel)
          return channel
        }
      }
    }
    return channel.flatMapThrowing { channel in
      try channel.pipeline.syncOperations.handler(type: HTTP1ClientConnection.self)
    }
  }

  private static let plainServerBehindTLS = TransportError(
    .connect, "an https proxy is supported only for an https server")

  /// As in Go programs, the server's CAs and an explicit server name apply to the proxy too.
  private func tlsHandler(for proxy: HTTPProxy) throws -> NIOSSLClientHandler {
    guard let trust = server.trust else { throw Self.plainServerBehindTLS }
    return try trust.handler(for: request.serverName ?? TLSFiles.certifiedHost(of: proxy.endpoint))
  }

  private func addHandlers(to channel: any Channel) throws {
    let pipeline = channel.pipeline.syncOperations
    if let trust = server.trust { try pipeline.addHandler(trust.handler(for: server.name)) }
    try pipeline.addHTTPClientHandlers(leftOverBytesStrategy: .dropBytes)
    try pipeline.addHandler(HTTP1ClientConnection(server, channel, stayingIn: connections))
  }
}
