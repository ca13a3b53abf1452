internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// The requests with which commands switch a kube-apiserver's admission.
extension APIClient {
  var isKeelson: Bool {
    get async throws {
      String(try await object("GET", "/version")?.string("gitVersion") ?? "").contains("keelson")
    }
  }

  /// Returns nil if the path does not exist.
  func object(_ method: String, _ path: String, query: [(String, String)] = [], body: Bytes = [])
    async throws -> Value?
  {
    let response = try await send(method, path, query: query, body: body)
    if response.status == 404 { return nil }
    try check(response)
    return response.body
  }

  /// Returns the stored object. Server-side apply also repairs one that was edited.
  @discardableResult
  func apply(_ object: Value, at path: String) async throws -> Value {
    let response = try await send(
      "PATCH", path, query: [("fieldManager", "keelsonctl"), ("force", "true")],
      contentType: "application/apply-patch+yaml", body: object.json)
    try check(response)
    return response.body
  }

  nonisolated func check(_ response: (status: Int, body: Value)) throws(Failure) {
    if (200..<300).contains(response.status) { return }
    throw Failure(.error, "\(server): \(response.body.string("message"))")
  }
}
