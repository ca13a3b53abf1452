internal import APIMachinery
internal import Documents
internal import Primitives
public import Requests

extension APIDocument {
  /// Whether this is an OpenAPI document. These are large, and generating one can take more than a second.
  public var isOpenAPI: Bool {
    switch self {
    case .openAPIv2, .openAPIv3, .openAPIv3Paths: true
    default: false
    }
  }

  /// Returns the part of an `Accept` header that affects the document, for use in a cache key.
  public func form(accept: String) -> String {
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
  fileprivate static func wantsMessage(_ accept: String) -> Bool {
    MediaRange.ranges(accept).first?.subtype.hasPrefix("com.github.proto-openapi.spec.v2") == true
  }

  func openAPI(
    _ document: APIDocument, accept: String
  ) throws(APIError) -> DocumentResponse {
    switch document {
    case .openAPIv3(let path):
      guard let value = openAPIv3(path) else { throw .unknownResource }
      return DocumentResponse(value.json, contentType: "application/json")
    case .openAPIv3Paths:
      var paths = Value.Object()
      for path in openAPIPaths {
        paths[path] = .object([
          "serverRelativeURL": .string("/openapi/v3/\(path)?hash=\(mark(ofOpenAPI: path))")
        ])
      }
      // kube-apiserver serves this index as plain text.
      return DocumentResponse(
        Value.object(["paths": .object(paths)]).json, contentType: "text/plain; charset=utf-8")
    default:
      let value = openAPIv2
      if Self.wantsMessage(accept) {
        return DocumentResponse(OpenAPIMessage.encoded(value), contentType: Self.messageType)
      }
      return DocumentResponse(value.json, contentType: "application/json")
    }
  }

  /// The paths that each have an OpenAPI v3 document.
  private var openAPIPaths: [String] {
    var paths = ["api", "api/v1", "apis", "version"]
    for group in table.servedGroups {
      // The group of a CRD has documents only for its versions.
      if table.type(ofGroup: group.name)?.isCustom != true { paths.append("apis/\(group.name)") }
      paths += group.versions.map { "apis/\(group.name)/\($0)" }
    }
    return paths
  }

  /// Returns a hash that changes whenever a path's document does, without generating the document.
  private func mark(ofOpenAPI path: String) -> String {
    var text = "\(Version.keelson) \(Schema.release) \(path)"
    let parts = path.split(separator: "/").map(String.init)
    if parts.count == 3 {
      for resource in table.served(group: parts[1], version: parts[2])
      where resource.type?.isCustom == true {
        text += " \(resource)"
        if let schema = table.schema.type(resource.kind)?.openAPI {
          text += schema.jsonText
        }
      }
    }
    return DocumentResponse.hash(Bytes(text.utf8))
  }

  private static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."

  private func openAPIv3(_ path: String) -> Value? {
    guard openAPIPaths.contains(path) else { return nil }
    var document = OpenAPIDocument(.v3, table)
    add(path, to: &document)
    return document.finish()
  }

  private var openAPIv2: Value {
    var document = OpenAPIDocument(.v2, table)
    for path in openAPIPaths { add(path, to: &document) }
    return document.finish()
  }

  private func add(_ path: String, to document: inout OpenAPIDocument) {
    let parts = path.split(separator: "/").map(String.init)
    switch (parts[0], parts.count) {
    case ("api", 1):
      document.addDocument(
        "/api/", Self.meta + "APIVersions", tag: "core", identifier: "getCoreAPIVersions")
    case ("api", _): document.add(group: "", version: parts[1])
    case ("apis", 1):
      document.addDocument(
        "/apis/", Self.meta + "APIGroupList", tag: "apis", identifier: "getAPIVersions")
    case ("apis", 2):
      let resource = table.served(group: parts[1], version: table.versions(ofGroup: parts[1])).first
      guard let resource else { return }
      let entry = OpenAPIPaths.Entry(path: "", resource: resource, operations: [])
      let tag = String(entry.tag.prefix { $0 != "_" })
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

extension ResourceTable {
  fileprivate func type(ofGroup group: String) -> ResourceType? {
    types.first { $0.group == group }
  }

  fileprivate func versions(ofGroup group: String) -> String {
    servedGroups.first { $0.name == group }?.versions.first ?? ""
  }
}
