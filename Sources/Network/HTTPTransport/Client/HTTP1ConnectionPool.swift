internal import Synchronization

/// A pool of HTTP/1.1 keep-alive connections.
///
/// A server may close an idle connection at any time. A request that gets no response on a reused connection is retried
/// on a new one, if it `isRepeatable`.
public final class HTTP1ConnectionPool: Sendable {
  let idleSeconds: Double
  private let countMax: Int
  /// The idle connections, least recently used first.
  private let idle = Mutex<[HTTP1ClientConnection]>([])

  /// - Parameter countMax: the maximum number of idle connections. Beyond it, the least recently used one is closed.
  public init(countMax: Int, idleSeconds: Double) {
    self.countMax = countMax
    self.idleSeconds = idleSeconds
  }

  deinit { for connection in idle.withLock({ $0 }) { connection.close() } }

  public var count: Int { idle.withLock { $0.count } }

  /// Removes and returns an idle connection to `server`, if there is one.
  func take(to server: HTTP1Server) -> HTTP1ClientConnection? {
    idle.withLock { idle in
      idle.lastIndex { $0.server.isSame(as: server) }.map { idle.remove(at: $0) }
    }
  }

  /// Adds a connection whose response is complete.
  func keep(_ connection: HTTP1ClientConnection) {
    let oldest = idle.withLock { idle in
      idle.append(connection)
      return idle.count > countMax ? idle.removeFirst() : nil
    }
    oldest?.close()
  }

  /// Removes a connection from the pool. Returns false if it was not idle.
  @discardableResult
  func remove(_ connection: HTTP1ClientConnection) -> Bool {
    idle.withLock { idle in
      guard let index = idle.firstIndex(where: { $0 === connection }) else { return false }
      idle.remove(at: index)
      return true
    }
  }
}

/// The pool's key: an endpoint, and how its certificate is verified.
struct HTTP1Server: Sendable {
  var endpoint: Endpoint
  /// The name or IP address that the server's certificate must have.
  var name: String
  /// The CAs that verify the server, or nil for plain text.
  var trust: ServerTrust?
  var proxy: HTTPProxy?

  /// Whether requests go through a tunnel. An HTTP proxy gets plain requests itself.
  var isTunneled: Bool { proxy.map { trust != nil || $0.scheme != .http } ?? false }

  /// Returns whether connections to the two servers are interchangeable.
  func isSame(as other: HTTP1Server) -> Bool {
    guard endpoint == other.endpoint, name == other.name, proxy == other.proxy else { return false }
    guard let trust, let otherTrust = other.trust else { return trust == nil && other.trust == nil }
    return trust.isSame(as: otherTrust)
  }
}
