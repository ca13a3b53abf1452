public import KeelsonHTTPTransport
public import KeelsonPrimitives
internal import NIOCore
public import Synchronization

/// The transport's counters. Thread-safe.
public final class TransportMetrics: Sendable {
  /// Received bytes of HTTP/2 frames and HTTP/1.1 bodies, after decryption.
  public let receivedBytes = Atomic<Int>(0)
  /// Sent bytes of HTTP/2 frames and HTTP/1.1 bodies, before encryption.
  public let sentBytes = Atomic<Int>(0)
  public let openConnections = Atomic<Int>(0)
  public let acceptedConnections = Atomic<Int>(0)
  /// The number of connections rejected to preserve the file descriptor reserve.
  public let refusedConnections = Atomic<Int>(0)
  /// The number of connections dropped because the client stopped reading.
  public let stalledConnections = Atomic<Int>(0)
  private let byPath = Mutex<[String: MethodMetrics]>([:])
  let clients = ClientVersions()

  public init() {}

  /// The counters of each gRPC method that was called at least once, by path.
  public var methods: [String: MethodMetrics] { byPath.withLock { $0 } }

  /// The call counters by `client-api-version`, with `unknown` for clients that send none.
  public var clientVersions: [ByteString: ClientVersionCounter] { clients.all }

  /// Creates zero counters for these methods, so that their first calls show as an increase.
  public func prepare(_ paths: [String]) {
    for path in paths { _ = method(path) }
  }

  /// Returns a method's counters, creating them on first use. Call it only for existing methods, so that clients cannot
  /// add labels.
  func method(_ path: String) -> MethodMetrics {
    byPath.withLock { methods in
      if let known = methods[path] { return known }
      let new = MethodMetrics()
      methods[path] = new
      return new
    }
  }
}

public final class MethodMetrics: Sendable {
  /// The number of calls whose headers have arrived.
  public let started = Atomic<Int>(0)
  public let receivedMessages = Atomic<Int>(0)
  public let sentMessages = Atomic<Int>(0)
  public let durations = CallDurations()
  public let failedDurations = CallDurations()
  private let ok = Atomic<Int>(0)
  private let failed = Mutex<[Int: Int]>([:])

  init() {}

  /// The number of finished calls, by status code.
  public var handled: [StatusCode: Int] {
    var counts: [StatusCode: Int] = [:]
    let succeeded = ok.load(ordering: .relaxed)
    if succeeded > 0 { counts[.ok] = succeeded }
    for (code, count) in failed.withLock({ $0 }) { counts[StatusCode(rawValue: code)] = count }
    return counts
  }

  func ended(_ code: StatusCode, after duration: TimeAmount) {
    durations.observe(duration)
    if code == .ok {
      ok.add(1, ordering: .relaxed)
    } else {
      failedDurations.observe(duration)
      failed.withLock { $0[code.rawValue, default: 0] += 1 }
    }
  }
}
