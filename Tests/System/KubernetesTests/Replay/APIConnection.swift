import KeelsonDocuments
import KeelsonPrimitives
import KeelsonProcessHarness
import NIOHTTP1
import NIOSSL

/// A persistent connection to a test's own Kubernetes API, as the user whose token is `secret`.
final class APIConnection: Sendable {
  private let connection: HTTPConnection

  init(port: Int) async throws {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.certificateVerification = .none
    connection = try await HTTPConnection(
      port: port, tls: NIOSSLContext(configuration: configuration))
  }

  /// Sends a request, and waits for its response. Calls must not overlap.
  func send(
    _ method: HTTPMethod, _ path: String, _ body: Value? = nil, type: String = "application/json"
  ) async throws -> APIResponse {
    let headers: HTTPHeaders = [
      "Authorization": "Bearer secret", "User-Agent": "test", "Content-Type": type,
    ]
    return APIResponse(
      try await connection.response(
        to: method.rawValue, path, headers: headers, body: body?.json ?? []))
  }
}

/// A response of the Kubernetes API.
struct APIResponse: Sendable {
  let status: Int
  let warnings: [String]
  /// Null if the body is not JSON.
  let object: Value

  init(_ response: HTTPConnection.Response) {
    status = response.status
    warnings = response.headers["Warning"]
    object = (try? Value(json: response.body)) ?? .null
  }
}
