internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The types that were built from catalogs. Each schema is read once, for all clusters.
struct CatalogTypes {
  private struct Entry {
    var requested: Set<ByteString> = []
    var versions: [ByteString: CatalogSchema] = [:]
    var type: ResourceType?
  }

  private let lookUp: ManifestValidation.SchemaLookup
  private var entries: [ByteString: Entry] = [:]

  init(_ lookUp: @escaping ManifestValidation.SchemaLookup) { self.lookUp = lookUp }

  /// Adds those of the kinds that have a schema.
  mutating func define(_ kinds: Set<GroupVersionKind>, in table: inout ResourceTable) async throws {
    for kind in kinds.sorted(by: { ($0.apiVersion, $0.kind) < ($1.apiVersion, $1.kind) }) {
      let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
      let key = "\(group)/\(kind.kind)"
      var entry = entries[key] ?? Entry()
      if entry.requested.insert(version).inserted, let schema = try await lookUp(kind) {
        entry.versions[version] = schema
        entry.type = CatalogSchema.type(group: group, kind: kind.kind, versions: entry.versions)
      }
      entries[key] = entry
      if let type = entry.type { _ = table.define(type) }
    }
  }
}
