internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonURLs

/// The folders and URLs of `--schema-location`, which hold a JSON Schema for each custom kind.
struct SchemaLocations {
  private var templates: [String] = []
  private let downloads = SchemaDownloads()

  private static let catalogLayout = "/{{.Group}}/{{.Kind}}_{{.Version}}.json"

  init(_ locations: [String]) throws(Failure) {
    // For kubeconform, `default` stands for the built-in kinds.
    for location in locations where location != "default" {
      let isTemplate = location.contains("{{")
      let base = location.hasSuffix("/") ? String(location.dropLast()) : location
      let template = isTemplate ? location : base + Self.catalogLayout
      let sample = try Self.expanded(template, group: "a.b", version: "v1", kind: "c")
      let fixed = template.prefix { $0 != "{" }
      templates.append(template)

      if location.contains("://") {
        // A manifest must not choose the server.
        guard HTTPAddress(sample) != nil, fixed.count(where: { $0 == "/" }) > 2 else {
          throw .badArguments("--schema-location needs an http or https URL with a fixed host")
        }
        continue
      }
      let folder = fixed.lastIndex(of: "/").map { String(fixed[...$0]) } ?? "."
      guard unsafe access(folder, X_OK) == 0 else { throw .ofSystem("--schema-location \(folder)") }
      if isTemplate { continue }
      // The layouts of a clone of fluxcd/flux-schema, and of kubeconform's own folders.
      templates += [
        base + "/catalog/latest" + Self.catalogLayout, base + "/{{.Kind}}{{.KindSuffix}}.json",
        base + "/master-standalone-strict/{{.Kind}}{{.KindSuffix}}.json",
      ]
    }
  }

  /// Returns the schema from the first location that has one.
  func schema(of kind: GroupVersionKind) async throws -> CatalogSchema? {
    let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
    // Only names that a CRD could have become part of a path.
    let labels = group.split(omittingEmptySubsequences: false) { $0 == "." }.map { ByteString($0) }
    let names = labels + [version, kind.kind.lowercased()]
    guard group.utf8.count <= 253, names.allSatisfy({ NamespaceName.errorMessage($0) == nil })
    else {
      return nil
    }

    for template in templates {
      let place = try Self.expanded(
        template, group: String(group), version: String(version), kind: String(kind.kind))
      let address = HTTPAddress(place)
      do {
        let found =
          if let address { try await downloads.contents(of: address) } else {
            try Self.contents(of: place)
          }
        guard let found else { continue }
        return try CatalogSchema(Value(json: found))
      } catch {
        let reason = (error as? SyntaxError)?.message ?? (error as? SourceError)?.message
        // The credentials and the query of a URL may be secret.
        let shown = address.map { $0.authority + $0.path.prefix { $0 != "?" } } ?? place
        throw Failure(
          .error,
          "the schema \(shown) cannot be read: \(reason ?? ByteString(Failure(error).message))")
      }
    }
    return nil
  }

  private static func contents(of path: String) throws(SourceError) -> Bytes? {
    let bytes = Descriptor.contents(of: path, bytesMax: RepositoryLimits.schemaBytes)
    if bytes == nil, errno != ENOENT, errno != ENOTDIR { throw .lastError }
    return bytes
  }

  /// Fills in the variables of kubeconform and flux-schema.
  private static func expanded(_ template: String, group: String, version: String, kind: String)
    throws(Failure) -> String
  {
    let prefix = String(group.prefix { $0 != "." })
    let values = [
      ".Group": group, ".GroupPrefix": prefix,
      ".Kind": kind.lowercased(), ".ResourceKind": kind.lowercased(),
      ".Version": version, ".ResourceAPIVersion": version, ".KindSuffix": "-\(prefix)-\(version)",
      ".NormalizedKubernetesVersion": "master", ".StrictSuffix": "-strict",
    ]
    var text = template
    while let start = text.firstRange(of: "{{") {
      guard let end = text[start.upperBound...].firstRange(of: "}}"),
        let value = values[text[start.upperBound..<end.lowerBound].filter { $0 != " " }]
      else {
        let known = values.keys.sorted().map { "{{\($0)}}" }.joined(separator: ", ")
        throw .badArguments("--schema-location knows only the variables \(known)")
      }
      text.replaceSubrange(start.lowerBound..<end.upperBound, with: value)
    }
    return text
  }
}
