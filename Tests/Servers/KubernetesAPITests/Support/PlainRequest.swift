import KeelsonProcessHarness
import NIOHTTP1

/// An HTTP request, used to check whether its sender is authorized.
struct PlainRequest: Sendable {
  var method = "GET"
  var path: String
  var headers: [String] = []
  var body = ""

  func send(over connection: HTTPConnection) async throws -> (status: Int, body: String) {
    let fields = headers.map {
      $0.split(separator: ": ", maxSplits: 1, omittingEmptySubsequences: false)
    }
    let response = try await connection.response(
      to: method, path, headers: HTTPHeaders(fields.map { (String($0[0]), String($0[1])) }),
      body: Array(body.utf8))
    return (response.status, response.text)
  }
}
