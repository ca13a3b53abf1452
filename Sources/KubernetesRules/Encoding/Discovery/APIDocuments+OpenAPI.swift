internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests

extension APIDocument {
  /// Whether this is an OpenAPI document. These are large, and generating one can take more than a second.
  public var isOpenAPI: Bool {
    switch self {
    case .openAPIv2, .openAPIv3, .openAPIv3Paths: true
    default: false
    }
  }

  /// Returns the part of an `Accept` header that affects the document, for use in a cache key.
  public func form(accept: ByteString) -> ByteString {
    switch self {
    case .openAPIv2: APIDocuments.wantsMessage(accept) ? APIDocuments.messageType : ""
    case .openAPIv3, .openAPIv3Paths, .paths, .version: ""
    default: accept
    }
  }
}

extension APIDocuments {
  fileprivate static let messageType =
    "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"

  /// Clients spell the protobuf media type in two ways, so only the common prefix is compared.
  fileprivate static func wantsMessage(_ accept: ByteString) -> Bool {
    MediaRange.ranges(accept).first?.subtype.hasPrefix("com.github.proto-openapi.spec.v2") == true
  }

  func openAPI(
    _ document: APIDocument, accept: ByteString
  ) throws(APIError) -> DocumentResponse {
    switch document {
    case .openAPIv3(let path):
      let parts = path.split(separator: "/", omittingEmptySubsequences: false).map(ByteString.init)
      var all = builtInPaths.contains(path) ? [builtIn([path], named: path, as: .v3)] : []
      if parts.count == 3, parts[0] == "apis" {
        all += table.types(inGroup: parts[1]).filter { $0.isCustom && $0.isServed(parts[2]) }
          .map { fragment(of: $0, parts[2], as: .v3) }
      }
      if all.isEmpty { throw .unknownResource }
      return DocumentResponse(
        OpenAPIFragment.document(of: all, as: .v3), contentType: "application/json")
    case .openAPIv3Paths:
      fragments.removeFragments(notIn: table)
      // kube-apiserver serves this index as plain text.
      return DocumentResponse(index.json, contentType: "text/plain; charset=utf-8")
    default:
      fragments.removeFragments(notIn: table)
      let format: OpenAPIFormat = Self.wantsMessage(accept) ? .v2Protobuf : .v2
      var all = [builtIn(builtInPaths, named: "", as: format)]
      for type in table.types where type.isCustom {
        all += type.versions.map { fragment(of: type, $0, as: format) }
      }
      return DocumentResponse(
        OpenAPIFragment.document(of: all, as: format),
        contentType: format == .v2 ? "application/json" : Self.messageType)
    }
  }

  private func builtIn(_ paths: [ByteString], named name: ByteString, as format: OpenAPIFormat)
    -> OpenAPIFragment
  {
    fragments.fragment(.init(format: format, name: name)) { document in
      for path in paths { Self.add(path, to: &document) }
    }
  }

  private func fragment(of type: ResourceType, _ version: ByteString, as format: OpenAPIFormat)
    -> OpenAPIFragment
  {
    fragments.fragment(.init(format: format, name: version, specDigest: type.specDigest)) {
      $0.add(type, version: version)
    }
  }

  /// The paths that have an OpenAPI v3 document without any CRD.
  private var builtInPaths: [ByteString] {
    if table.runtimeConfig.isDefault { return Self.defaultPaths }
    var builtIn = ResourceTable.kubernetes
    builtIn.runtimeConfig = table.runtimeConfig
    return Self.paths(in: builtIn).filter {
      if case .document? = try? RequestPath("/" + $0, in: builtIn) { true } else { false }
    }
  }

  private static let defaultPaths = paths(in: .kubernetes)

  private static func paths(in table: ResourceTable) -> [ByteString] {
    ["api", "api/v1", "apis", "version"]
      + table.servedGroups.flatMap { group in
        ["apis/\(group.name)"] + group.versions.map { "apis/\(group.name)/\($0)" }
      }
  }

  /// The URLs of the v3 documents, each with a hash that changes whenever the document does.
  private var index: Value {
    var digests = Dictionary(uniqueKeysWithValues: builtInPaths.map { ($0, Bytes()) })
    for type in table.types where type.isCustom {
      for version in type.versions {
        digests["apis/" + type.apiVersion(version), default: []] += type.specDigest
      }
    }
    let own = digests.map { path, digest in
      (path, DocumentResponse.hash("\(Version.keelson) \(Schema.release) \(path)".utf8 + digest))
    }
    var hashes = Dictionary(uniqueKeysWithValues: own)
    for served in extensions {
      hashes["apis/\(served.group)/\(served.version)"] = served.openAPIHash
    }
    let paths = hashes.map { path, hash in
      Value.Object.Member(
        path, .object(["serverRelativeURL": .string("/openapi/v3/\(path)?hash=\(hash)")]))
    }
    return .object(["paths": .object(Value.Object(unordered: paths) ?? Value.Object())])
  }

  private static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."

  private static func add(_ path: ByteString, to document: inout OpenAPIDocument) {
    let parts = path.split(separator: "/").map(ByteString.init)
    switch (parts[0], parts.count) {
    case ("api", 1):
      document.addDocument(
        "/api/", Self.meta + "APIVersions", tag: "core", identifier: "getCoreAPIVersions")
    case ("api", _): document.add(group: "", version: parts[1])
    case ("apis", 1):
      document.addDocument(
        "/apis/", Self.meta + "APIGroupList", tag: "apis", identifier: "getAPIVersions")
    case ("apis", 2):
      let table = ResourceTable.kubernetes
      guard let version = table.servedGroups.first(where: { $0.name == parts[1] })?.versions.first,
        let resource = table.served(group: parts[1], version: version).first
      else { return }
      let entry = OpenAPIPaths.Entry(path: "", resource: resource, operations: [])
      let tag = ByteString(entry.tag.prefix { $0 != "_" })
      document.addDocument(
        "/apis/\(parts[1])/", Self.meta + "APIGroup", tag: tag,
        identifier: "get\(tag.prefix(1).uppercased() + tag.dropFirst())APIGroup")
    case ("apis", _): document.add(group: parts[1], version: parts[2])
    default:
      document.addDocument(
        "/version/", "io.k8s.apimachinery.pkg.version.Info", tag: "version",
        identifier: "getCodeVersion", isJSONOnly: true)
    }
  }
}
