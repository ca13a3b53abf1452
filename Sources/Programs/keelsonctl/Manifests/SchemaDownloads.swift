internal import Glibc
internal import KeelsonCertificates
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonURLs

/// Fetches schemas, and caches each as it was served. An empty file in the cache stands for a 404.
final class SchemaDownloads {
  private static let cachedSeconds: Int64 = 24 * 3600
  private static let missingSeconds: Int64 = 600
  private static let redirectsMax = 3

  private let environment = Subprocess.environment
  private var trust: ServerTrust?
  private var count = 0

  private var cacheFolder: String? {
    let bases = [environment["XDG_CACHE_HOME"], environment["HOME"].map { $0 + "/.cache" }]
    return bases.compactMap(\.self).first { $0.hasPrefix("/") }.map { $0 + "/keelson/schemas" }
  }

  /// Returns nil if the server says that there is no such file.
  func contents(of address: HTTPAddress) async throws -> Bytes? {
    let url = "\(address.isSecure) \(address.userInfo ?? "")@\(address.authority)\(address.path)"
    let name = sha256(Bytes(url.utf8)).map { String(0x100 + Int($0), radix: 16).dropFirst() }
      .joined()
    if let cached = cached(name) {
      if cached.isEmpty { return nil }
      // A damaged file is fetched again.
      if (try? CatalogSchema(Value(json: cached))) != nil { return cached }
    }

    count += 1
    guard count <= RepositoryLimits.schemaDownloads else {
      throw SourceError("one run downloads at most \(RepositoryLimits.schemaDownloads) schemas")
    }
    let body = try await fetch(address)
    // An error page with the status 200 must not stay in the cache.
    if let body { _ = try CatalogSchema(Value(json: body)) }
    // A cache that cannot be written only costs time.
    try? store(body ?? [], as: name)
    return body
  }

  private func cached(_ name: String) -> Bytes? {
    var status = stat()
    guard let path = cacheFolder.map({ "\($0)/\(name)" }), unsafe stat(path, &status) == 0 else {
      return nil
    }
    let age = WallClock.seconds - Int64(status.st_mtim.tv_sec)
    guard age < (status.st_size == 0 ? Self.missingSeconds : Self.cachedSeconds) else { return nil }
    return Descriptor.contents(of: path, bytesMax: RepositoryLimits.schemaBytes)
  }

  private func store(_ bytes: Bytes, as name: String) throws {
    guard let cacheFolder else { return }
    try LinuxFileSystem().createDirectory(cacheFolder)
    let file = try PartialFile(stem: "\(cacheFolder)/\(name)") { _, _ in SourceError.lastError }
    try file.write(bytes)
    try file.finish()
    try file.publish(as: name)
  }

  private func fetch(_ first: HTTPAddress) async throws -> Bytes? {
    var address = first
    for _ in 0...Self.redirectsMax {
      let response = try await getWithRetries(address)
      if response.status == 200 { return response.body }
      if response.status == 404 { return nil }
      guard (300..<400).contains(response.status),
        let target = response.headers.first(named: "location")
      else {
        throw SourceError("the server responded with the status \(response.status)")
      }
      let origin = "\(first.isSecure ? "https" : "http")://\(first.authority)"
      guard let next = HTTPAddress("\(target.hasPrefix("/") ? origin : "")\(target)"),
        next.endpoint == first.endpoint
      else { throw SourceError("the server redirects to another one, which no flag names") }
      address.path = next.path
    }
    throw SourceError("the server redirects more than \(Self.redirectsMax) times")
  }

  /// Returns the CAs of `SSL_CERT_FILE`, which kubeconform reads too; empty for the system's.
  private func authorities() throws(SourceError) -> Bytes {
    guard let path = environment["SSL_CERT_FILE"], !path.isEmpty else { return [] }
    guard let bytes = Descriptor.contents(of: path, bytesMax: RepositoryLimits.schemaBytes) else {
      throw SourceError("SSL_CERT_FILE: \(SourceError.lastError.message)")
    }
    return bytes
  }

  /// Repeats a request while the server is overloaded or failing, and returns its last response.
  private func getWithRetries(_ address: HTTPAddress) async throws -> HTTPResponse {
    var response = try await get(address)
    for attempt in 1..<RepositoryLimits.schemaAttempts {
      guard response.status == 429 || response.status >= 500 else { break }
      let requested = response.headers.first(named: "retry-after").flatMap { UInt("\($0)") }
      let longest = Duration.seconds(RepositoryLimits.schemaRetrySeconds)
      let usual = Backoff(from: .milliseconds(250), to: longest).delay(attempt)
      try await Task.sleep(for: requested.map { min(.seconds($0), longest) } ?? usual)
      response = try await get(address)
    }
    return response
  }

  private func get(_ address: HTTPAddress) async throws -> HTTPResponse {
    if address.isSecure, trust == nil { trust = try ServerTrust(authorities: authorities()) }
    var request = HTTP1Request("GET", address.path)
    request.host = address.authority
    request.proxy = try address.proxy(in: environment)
    if let user = address.userInfo {
      request.headers = [("authorization", "Basic \(Base64.encoded(Bytes(user.utf8)))")]
    }
    return try await withCheckedThrowingContinuation { continuation in
      request.send(
        to: address.endpoint, trusting: address.isSecure ? trust : nil,
        seconds: Double(RepositoryLimits.schemaSeconds), limit: RepositoryLimits.schemaBytes
      ) { continuation.resume(with: $0.mapError { SourceError(ByteString($0.message)) }) }
    }
  }
}
