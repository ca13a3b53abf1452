internal import KeelsonHTTPTransport
public import KeelsonPrimitives

extension StoreClient {
  /// Fetches an HTTP path of the server, such as `/metrics` or `/version`. The body is limited to 8 MiB.
  ///
  /// The request uses a separate connection to the first endpoint.
  /// - Throws: `connectionFailed`; `unavailable` for any status but 200.
  public func page(_ path: String) async throws(KeelsonError) -> Bytes {
    try await pool.first.page(path)
  }
}

extension EndpointSlot {
  fileprivate func page(_ path: String) async throws(KeelsonError) -> Bytes {
    let response: HTTPResponse
    do throws(TransportError) {
      response = try await HTTPResponse.fetch(path, from: address.endpoint, tls: settings.tls)
    } catch {
      throw KeelsonError(error, endpoint: address.text)
    }
    guard response.status == 200 else {
      throw KeelsonError(
        .unavailable, "\(address.text) returned status \(response.status) for \(path)")
    }
    return response.body
  }
}
