public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
internal import KeelsonSerialization

/// Generates the discovery, version and OpenAPI documents.
public struct APIDocuments: Sendable {
  let table: ResourceTable
  let fragments: OpenAPIFragmentCache
  package var extensions: [ExtensionVersion] = []
  package var groupCache = DiscoveryGroupCache()
  private let serverAddress: ByteString
  private let otherPaths: [ByteString]

  /// Creates the generator. `serverAddress` is the server's `HOST:PORT` for clients, and `otherPaths` are further paths
  /// to list at `/`, such as `/healthz`.
  public init(
    _ table: ResourceTable, serverAddress: ByteString, otherPaths: [ByteString] = [],
    fragments: OpenAPIFragmentCache = OpenAPIFragmentCache()
  ) {
    self.fragments = fragments
    self.table = table
    self.serverAddress = serverAddress
    self.otherPaths = otherPaths
  }

  /// Generates a document.
  /// - Parameter accept: the `Accept` header, or an empty string.
  /// - Throws: if the document does not exist, or no media type is acceptable.
  public func response(
    _ document: APIDocument, accept: ByteString = ""
  ) throws(APIError) -> DocumentResponse {
    let documents = DiscoveryDocuments(
      table: table, serverAddress: serverAddress, extensions: extensions)
    switch document {
    case .paths: return plain(.members([("paths", .texts(paths) ?? .array([]))]))
    case .version: return plain(Self.version)
    case .coreVersions, .groups:
      let isCore = document == .coreVersions
      if let apiVersion = Self.aggregatedVersion(accept) {
        let parts = apiVersion.split(separator: "/")
        return DocumentResponse(
          documents.aggregated(isCore: isCore, apiVersion: apiVersion, cache: groupCache)
            + Self.end,
          contentType: "application/json;g=\(parts[0]);v=\(parts[1]);as=APIGroupDiscoveryList")
      }
      return try negotiated(isCore ? documents.coreVersions : documents.groups, accept)
    case .group(let name):
      guard let group = documents.group(name) else { throw .unknownResource }
      return try negotiated(group, accept)
    case .resources(let group, let version):
      return try negotiated(documents.resources(group: group, version: version), accept)
    case .openAPIv2, .openAPIv3Paths, .openAPIv3:
      return try openAPI(document, accept: accept)
    }
  }

  private static let end: Bytes = [UInt8(ascii: "\n")]

  private func plain(_ document: OrderedValue) -> DocumentResponse {
    DocumentResponse(document.goJSON + Self.end, contentType: "application/json")
  }

  private func negotiated(
    _ document: OrderedValue, _ accept: ByteString
  ) throws(APIError) -> DocumentResponse {
    let form = try ResponseFormat(accept: accept, QueryParameters(""), for: .object)
    if form.encoding == .json { return plain(document) }
    let value = document.value
    if form.encoding == .protobuf {
      if let encoded = try? ObjectCodec.encode(value.with("apiVersion", "v1"), as: .protobuf) {
        return DocumentResponse(encoded.bytes, contentType: form.contentType)
      }
    }
    return DocumentResponse(Bytes(value.yaml.utf8), contentType: ObjectEncoding.yaml.mediaType)
  }

  /// Returns the client's preferred version of aggregated discovery, or nil if it prefers unaggregated discovery.
  private static func aggregatedVersion(_ accept: ByteString) -> ByteString? {
    for range in MediaRange.ranges(accept) where range.accepts(.json) {
      let parameters = Dictionary(
        range.parameters.map { ($0.name, $0.value) }, uniquingKeysWith: { first, _ in first })
      guard let kind = parameters["as"] else { return nil }
      if kind == "APIGroupDiscoveryList", parameters["g"] == "apidiscovery.k8s.io",
        let version = parameters["v"], ["v2", "v2beta1"].contains(version)
      {
        return "apidiscovery.k8s.io/\(version)"
      }
    }
    return nil
  }

  private var paths: [ByteString] {
    var paths = [
      "/api", "/api/v1", "/apis", "/apis/", "/openapi/v2", "/openapi/v3", "/openapi/v3/",
    ]
    for group in table.servedGroups(with: extensions) {
      paths.append("/apis/\(group.name)")
      paths += group.versions.map { "/apis/\(group.name)/\($0)" }
    }
    return (paths + ["/version"] + otherPaths).sorted()
  }

  /// The `/version` document: the served Kubernetes release, with the suffix `+keelson`.
  private static var version: OrderedValue {
    let numbers = Schema.release.split(separator: ".").compactMap { Int($0) }
    let minor = numbers.count > 1 ? numbers[1] : 0
    func text(_ text: ByteString) -> OrderedValue { .scalar(.string(text)) }
    #if arch(arm64)
      let architecture = "arm64"
    #else
      let architecture = "amd64"
    #endif
    return .members([
      ("major", text(ByteString(numbers.first ?? 1))), ("minor", text(ByteString(minor))),
      ("emulationMajor", text(ByteString(numbers.first ?? 1))),
      ("emulationMinor", text(ByteString(minor))),
      ("minCompatibilityMajor", text(ByteString(numbers.first ?? 1))),
      ("minCompatibilityMinor", text(ByteString(minor - 1))),
      ("gitVersion", text("v\(Schema.release)+keelson")), ("gitCommit", ""),
      ("gitTreeState", "clean"), ("buildDate", "1970-01-01T00:00:00Z"), ("goVersion", ""),
      ("compiler", "swiftc"), ("platform", text("linux/\(architecture)")),
    ])
  }
}
