public import KeelsonPrimitives
public import NIOCore

/// A buffered HTTP/1.1 response.
public struct HTTPResponse: Sendable, Hashable {
  public var status: Int
  public var headers: Headers
  public var body: Bytes

  public init(status: Int, headers: Headers = [], body: Bytes = []) {
    self.status = status
    self.headers = headers
    self.body = body
  }

  /// Gets a path such as `/health` or `/version` over a new connection.
  /// - Parameters:
  ///   - path: the path and query, percent-encoded.
  ///   - seconds: the total timeout, including connecting.
  ///   - limit: the size limit of the response body.
  public static func fetch(
    _ path: String, from endpoint: Endpoint, tls: TLSConfiguration? = nil, seconds: Double = 5,
    limit: Int = 8_388_608, group: (any EventLoopGroup)? = nil
  ) async throws(TransportError) -> HTTPResponse {
    let trust = try tls.map { options throws(TransportError) in try ServerTrust(options) }
    var request = HTTP1Request("GET", path)
    request.serverName = tls?.serverName
    let result = await withCheckedContinuation { continuation in
      request.send(to: endpoint, trusting: trust, seconds: seconds, limit: limit, group: group) {
        continuation.resume(returning: $0)
      }
    }
    do throws(TransportError) { return try result.get() } catch {
      throw TransportError(
        error.code, "cannot fetch \(path) from \(endpoint): \(error.message)")
    }
  }
}
