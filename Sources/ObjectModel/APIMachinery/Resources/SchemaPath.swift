public import KeelsonPrimitives

/// Resolves field paths against the schema.
public enum SchemaPath {
  /// Returns why a path does not name a scalar field; nil if it does, or if the kind has no schema.
  public static func errorMessage(
    _ path: [ByteString], type: ResourceType, schema: Schema
  ) -> ByteString? {
    guard let start = structure(of: type, schema: schema) else { return nil }
    var field = FieldType.structure(start)
    for (depth, name) in path.enumerated() {
      switch field {
      case .structure(let structure):
        if let next = structure.field(named: name) {
          field = next.type
        } else if structure.keepsUnknownFields {
          return nil
        } else {
          let title = path[...depth].joined(separator: ".")
          let near = EditDistance.nearest(name, among: structure.fields.map(\.name))
          return "\(type.qualifiedName) have no field \(title)"
            + (near.isEmpty ? "" : "; did you mean \(near.joined(separator: ", "))?")
        }
      case .map(let values): field = values
      case .any, .either: return nil
      default:
        return "\(path[..<depth].joined(separator: ".")) of \(type.qualifiedName) has no fields"
      }
    }
    switch field {
    case .structure, .list, .map:
      return "\(path.joined(separator: ".")) of \(type.qualifiedName) is no single value"
    default: return nil
    }
  }

  /// Returns the schema of the most preferred version that has one.
  public static func structure(of type: ResourceType, schema: Schema) -> SchemaType? {
    type.versions.lazy.compactMap {
      schema.type(apiVersion: type.apiVersion($0), kind: type.kind)
    }.first
  }
}
