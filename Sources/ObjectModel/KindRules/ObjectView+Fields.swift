internal import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

extension ObjectView {
  /// Returns the paths of fields, as errors show them.
  package static func paths(_ fields: PartialKeyPath<Self>...) -> [ByteString] {
    fields.map { $0.fieldPath }
  }

  /// Returns a copy with these fields as they are in `other`.
  package func taking(_ fields: PartialKeyPath<Self>..., from other: Self) -> Self {
    fields.reduce(into: self) { $0[$1] = other[$1] }
  }

  /// Returns the sorted names of the members that differ in `other`, except the changeable ones.
  package func changedFields(in other: Self, except changeable: [PartialKeyPath<Self>])
    -> [ByteString]
  {
    let names = Set([raw, other.raw].flatMap { $0.object?.members ?? [] }.map(\.name))
    return names.subtracting(changeable.map { $0.fieldPath }).filter { raw[$0] != other.raw[$0] }
      .sorted()
  }

  static var schemaType: SchemaType {
    guard let type = Schema.type(named: ByteString(schemaName.description)) else {
      fatalError("the schema has no type \(schemaName)")
    }
    return type
  }
}
