internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Sends a member's own requests to one server of an extension.
struct ExtensionClient: Sendable {
  struct Failure: Error {
    var message: ByteString
    var status: Int?

    /// Discovery may list verbs that the server lacks, which kube-controller-manager tolerates.
    var isUnsupported: Bool { status == 404 || status == 405 }
  }

  let service: APIService
  let backend: Backend
  let proxy: ReverseProxy

  /// The number of objects that one attempt counts, or deletes one by one.
  private static let pageObjects = 500

  /// Returns the entries of the group version's `APIResourceList`.
  func resources() async throws(Failure) -> [Value] {
    try await get(service.path, seconds: 5).list("resources")
  }

  /// Returns the hash of the group version's OpenAPI v3 document, or nil if it has none.
  func openAPIHash() async -> ByteString? {
    let index = try? await get("/openapi/v3", seconds: 5)
    guard let entry = index?[path: "paths", ByteString(service.path.dropFirst())] else {
      return nil
    }
    return escaped(
      QueryParameters(entry.string("serverRelativeURL").parts("?").last ?? "")["hash"] ?? "")
  }

  /// Whether a resource has objects that are deleted with their namespace.
  static func isSwept(_ resource: Value) -> Bool {
    let verbs = resource.list("verbs")
    return resource["namespaced"] == true && resource.string("name").parts("/").count == 1
      && verbs.contains("delete") && (verbs.contains("list") || verbs.contains("deletecollection"))
  }

  /// Deletes a resource's objects in a namespace, and returns how many remain.
  func deleteAll(_ resource: Value, in namespace: ByteString) async throws(Failure) -> Int {
    let path =
      "\(service.path)/namespaces/\(escaped(namespace))/\(escaped(resource.string("name")))"
    let verbs = resource.list("verbs")
    func list() async throws(Failure) -> [Value] {
      guard verbs.contains("list") else { return [] }
      do throws(Failure) {
        return try await get("\(path)?limit=\(Self.pageObjects)").list("items")
      } catch {
        if error.isUnsupported { return [] }
        throw error
      }
    }

    let isDeleted = verbs.contains("deletecollection") ? try await delete(path) : false
    if !isDeleted {
      for object in try await list() {
        _ = try await delete("\(path)/\(escaped(object.string("metadata", "name")))")
      }
    }
    return try await list().count
  }

  /// Returns false if the target is missing, or cannot be deleted.
  private func delete(_ target: ByteString) async throws(Failure) -> Bool {
    do throws(Failure) {
      _ = try await send("DELETE", target + "?propagationPolicy=Background")
      return true
    } catch {
      if error.isUnsupported { return false }
      throw error
    }
  }

  private func get(_ target: ByteString, seconds: Double = 60) async throws(Failure) -> Value {
    let body = try await send("GET", target, seconds: seconds)
    guard let value = try? Value(json: body) else { throw failure(target, "it is not JSON") }
    return value
  }

  private func send(_ method: ByteString, _ target: ByteString, seconds: Double = 60)
    async throws(Failure)
    -> Bytes
  {
    let response: HTTPResponse
    do { response = try await exchange(backend.request(method, target), seconds: seconds) } catch {
      throw failure(target, (error as? AddressResolver.Failure)?.message ?? "\(error)")
    }
    guard (200..<300).contains(response.status) else {
      throw failure(target, "bad status \(response.status)", status: response.status)
    }
    return response.body
  }

  private func exchange(_ request: HTTP1Request, seconds: Double) async throws -> HTTPResponse {
    var request = request
    request.headers = try Headers(identifying: .administrator("system:kube-aggregator"))
    request.headers.append("accept", "application/json")
    // Truncated JSON does not parse.
    request.acceptsUncleanEnd = true
    var addresses = try await proxy.resolver.addresses(of: backend.host, port: backend.port)
    let trust = try backend.tls.map { try proxy.credentials.trust(for: $0) }

    while true {
      let endpoint = Endpoint.tcp(host: String(addresses.removeFirst()), port: backend.port)
      let result = await withCheckedContinuation { caller in
        request.send(
          to: endpoint, trusting: trust, seconds: seconds, limit: ProxyLimits.extensionDocumentBytes
        ) {
          caller.resume(returning: $0)
        }
      }
      if case .failure(let error) = result, error.code == .connect, !addresses.isEmpty { continue }
      return try result.get()
    }
  }

  private func failure(_ target: ByteString, _ reason: ByteString, status: Int? = nil) -> Failure {
    Failure(
      message: "failing or missing response from https://\(backend.authority)\(target): \(reason)",
      status: status)
  }
}
