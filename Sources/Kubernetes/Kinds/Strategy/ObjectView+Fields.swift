internal import APIMachinery
internal import Documents
internal import Primitives

extension ObjectView {
  /// Returns the paths of fields, as errors show them.
  static func paths(_ fields: PartialKeyPath<Self>...) -> [ByteString] {
    fields.map { $0.fieldPath }
  }

  /// Prints a direct member that may be a string or a number, or returns `missing` if it is absent or empty.
  func printed(_ field: PartialKeyPath<Self>, or missing: ByteString = "") -> ByteString {
    raw.string(field.fieldPath, or: missing)
  }

  /// Returns a copy with these fields as they are in `other`.
  func taking(_ fields: PartialKeyPath<Self>..., from other: Self) -> Self {
    fields.reduce(into: self) { $0[$1] = other[$1] }
  }
}

extension ObjectView {
  static var schemaType: SchemaType {
    guard let type = Schema.type(named: ByteString(schemaName.description)) else {
      fatalError("the schema has no type \(schemaName)")
    }
    return type
  }
}
