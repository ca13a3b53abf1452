internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The types that were built from catalogs. Each schema is read once, for all clusters.
struct CatalogTypes {
  private struct Entry {
    var versions: [ByteString: CatalogSchema] = [:]
    var type: ResourceType?
  }

  private let lookUp: ManifestValidation.SchemaLookup
  private var schemas: [GroupVersionKind: CatalogSchema?] = [:]
  private var entries: [ByteString: Entry] = [:]

  init(_ lookUp: @escaping ManifestValidation.SchemaLookup) { self.lookUp = lookUp }

  /// Adds those of the kinds that have a schema, in the schema's spelling, and returns these schemas.
  mutating func define(_ kinds: Set<GroupVersionKind>, in options: inout ValidationOptions)
    async throws
    -> [GroupVersionKind: CatalogSchema]
  {
    var defined: [GroupVersionKind: CatalogSchema] = [:]
    for written in kinds.sorted(by: { ($0.apiVersion, $0.kind) < ($1.apiVersion, $1.kind) }) {
      if !schemas.keys.contains(written) { schemas[written] = .some(try await lookUp(written)) }
      let schema = schemas[written] ?? nil
      let kind = GroupVersionKind(
        apiVersion: written.apiVersion, kind: schema?.spelling(of: written.kind) ?? written.kind)
      options.kindsWithoutCRD.insert(kind)
      defined[kind] = schema

      let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
      let key = "\(group)/\(kind.kind)"
      var entry = entries[key] ?? Entry()
      if let schema, entry.versions.updateValue(schema, forKey: version) == nil {
        entry.type = CatalogSchema.type(group: group, kind: kind.kind, versions: entry.versions)
      }
      entries[key] = entry
      if let type = entry.type { _ = options.kinds.define(type) }
    }
    return defined
  }
}
