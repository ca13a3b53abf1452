package import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import Synchronization

enum OpenAPIFormat {
  case v2, v2Protobuf, v3

  var specVersion: OpenAPISchemas.SpecVersion { self == .v3 ? .v3 : .v2 }
}

/// Encoded paths, and the schemas that they refer to. A document is a concatenation of fragments.
struct OpenAPIFragment: Sendable {
  private let paths: [Bytes]
  private let schemas: [(name: ByteString, entry: Bytes)]

  init(paths: [Value.Object.Member], schemas: [Value.Object.Member], as format: OpenAPIFormat) {
    func entry(_ member: Value.Object.Member, isPath: Bool) -> Bytes {
      if format == .v2Protobuf { return OpenAPIMessage.entry(member, isPath: isPath) }
      return Value.string(member.name).json + ":".utf8 + member.value.json
    }
    self.paths = paths.map { entry($0, isPath: true) }
    self.schemas = schemas.map { ($0.name, entry($0, isPath: false)) }
  }

  var byteCount: Int { (paths + schemas.map(\.entry)).reduce(0) { $0 + $1.count } }

  /// Returns the document that consists of the fragments. Of several schemas with the same name, it contains the first.
  static func document(of fragments: [OpenAPIFragment], as format: OpenAPIFormat) -> Bytes {
    var names: Set<ByteString> = []
    let paths = fragments.flatMap(\.paths)
    let schemas = fragments.flatMap(\.schemas).filter { names.insert($0.name).inserted }.map(
      \.entry)
    let release = Schema.release.split(separator: ".").prefix(2).joined(separator: ".")
    let security = Value.object([
      "BearerToken": .object(["in": "header", "name": "authorization", "type": "apiKey"])
    ])
    var head: Value.Object = [
      "info": .object(["title": "Kubernetes", "version": .string(release)])
    ]
    if format == .v3 {
      head["openapi"] = "3.0.0"
    } else {
      head["swagger"] = "2.0"
      head["security"] = .array([.object(["BearerToken": .array([])])])
      head["securityDefinitions"] = security
    }
    if format == .v2Protobuf {
      return OpenAPIMessage.document(.object(head), paths: paths, definitions: schemas)
    }
    var json = Bytes(Value.object(head).json.dropLast())
    func append(_ start: ByteString, _ entries: [Bytes]) {
      json += ",\(start):{".utf8
      for (index, entry) in entries.enumerated() {
        if index > 0 { json += ",".utf8 }
        json += entry
      }
      json += "}".utf8
    }
    append(#""paths""#, paths)
    if format == .v2 {
      append(#""definitions""#, schemas)
    } else {
      append(#""components":{"securitySchemes":\#(security.jsonText),"schemas""#, schemas)
      json += "}".utf8
    }
    json += "}".utf8
    return json
  }
}

/// Caches the fragments of OpenAPI documents, so that a change of one CRD only regenerates the fragments of that CRD.
public final class OpenAPIFragmentCache: Sendable {
  struct Key: Hashable {
    var format: OpenAPIFormat
    /// The version of a custom resource, or the path of a built-in document.
    var name: ByteString
    /// Empty for built-in resources.
    var specDigest: Bytes = []
  }

  /// The maximum size of the cache. Further fragments are generated for each document.
  private static let bytesMax = 128 * 1024 * 1024

  private let state = Mutex<(fragments: [Key: OpenAPIFragment], byteCount: Int)>(([:], 0))

  public init() {}

  var keys: Set<Key> { state.withLock { Set($0.fragments.keys) } }

  /// Returns a fragment, which `build` generates unless it is cached.
  func fragment(_ key: Key, _ build: (inout OpenAPIDocument) -> Void) -> OpenAPIFragment {
    if let cached = state.withLock({ $0.fragments[key] }) { return cached }
    var document = OpenAPIDocument(key.format.specVersion)
    build(&document)
    let fragment = document.finish(as: key.format)
    state.withLock { state in
      guard state.fragments[key] == nil, state.byteCount + fragment.byteCount <= Self.bytesMax
      else { return }
      state.fragments[key] = fragment
      state.byteCount += fragment.byteCount
    }
    return fragment
  }

  /// Removes the fragments of CRDs that have been changed or deleted.
  package func removeFragments(notIn table: ResourceTable) {
    if state.withLock({ $0.fragments.isEmpty }) { return }
    let digests = Set(table.types.map(\.specDigest))
    state.withLock { state in
      for key in state.fragments.keys.filter({ !digests.contains($0.specDigest) }) {
        state.byteCount -= state.fragments.removeValue(forKey: key)?.byteCount ?? 0
      }
    }
  }
}
