internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonURLs

/// The files, folders and URLs of `--schema-location`, which hold a JSON Schema for each custom kind.
struct SchemaLocations {
  private struct Location {
    var template: String
    /// Whether the path leaves the kind open, so that the schema or the file's name must tell it.
    var isSingleFile = false
  }

  private var locations: [Location] = []
  private let downloads = SchemaDownloads()

  private static let catalogLayout = "/{{.Group}}/{{.Kind}}_{{.Version}}.json"
  /// The names of files in a flat folder, the most specific first.
  private static let fileNames = [
    "{{.Group}}_{{.Kind}}_{{.Version}}.json", "{{.Kind}}{{.KindSuffix}}.json",
    "{{.Kind}}_{{.Version}}.json", "{{.Kind}}.json",
  ]

  init(_ names: [String]) throws(Failure) {
    // For kubeconform, `default` stands for the built-in kinds.
    for location in names where location != "default" {
      let isTemplate = location.contains("{{")
      let base = location.hasSuffix("/") ? String(location.dropLast()) : location
      let isSingleFile = !isTemplate && location.hasSuffix(".json")
      let template = isTemplate || isSingleFile ? location : base + Self.catalogLayout
      let sample = try Self.expanded(template, group: "a.b", version: "v1", kind: "c")
      let fixed = template.prefix { $0 != "{" }
      locations.append(Location(template: template, isSingleFile: isSingleFile))

      if location.contains("://") {
        // A manifest must not choose the server.
        guard HTTPAddress(sample) != nil, fixed.count(where: { $0 == "/" }) > 2 else {
          throw .badArguments("--schema-location needs an http or https URL with a fixed host")
        }
        continue
      }
      if isSingleFile {
        guard unsafe access(location, R_OK) == 0 else {
          throw .ofSystem("--schema-location \(location)")
        }
        continue
      }
      if location.hasSuffix(".yaml") || location.hasSuffix(".yml"), !isTemplate {
        throw .badArguments(
          "--schema-location takes JSON Schemas; for CRDs, use --with \(location)")
      }
      let folder = fixed.lastIndex(of: "/").map { String(fixed[...$0]) } ?? "."
      guard unsafe access(folder, X_OK) == 0 else { throw .ofSystem("--schema-location \(folder)") }
      if isTemplate { continue }
      // The layouts of a clone of fluxcd/flux-schema, and of kubeconform's own folders.
      let layouts =
        ["/catalog/latest" + Self.catalogLayout, "/master-standalone-strict/" + Self.fileNames[1]]
        + Self.fileNames.map { "/" + $0 }
      locations += layouts.map { Location(template: base + $0) }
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

    func expanded(_ template: String) throws(Failure) -> String {
      try Self.expanded(
        template, group: String(group), version: String(version), kind: String(kind.kind))
    }

    for location in locations {
      let place = try expanded(location.template)
      let address = HTTPAddress(place)
      do {
        let found =
          if let address { try await downloads.contents(of: address) } else {
            try Self.contents(of: place)
          }
        guard let found else { continue }
        let schema = try CatalogSchema(Value(json: found))
        let hasName =
          try !location.isSingleFile
          || Self.fileNames.contains {
            try ("/" + place.lowercased()).hasSuffix("/" + expanded($0))
          }
        if schema.describes(kind) ?? hasName { return schema }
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
