package import KeelsonDocuments
internal import KeelsonPrimitives
internal import Synchronization

/// The schema of one version of a CRD, compiled on first use.
///
/// A compiled schema takes several times the memory of its JSON, and most CRDs of a cloud provider
/// never have an object.
package final class VersionSchema: Hashable, Sendable {
  struct Definition: Equatable {
    let name: ByteString
    let kind: GroupVersionKind
    /// The `openAPIV3Schema`, if the version has one.
    let json: Bytes?
    let keepsUnknownFields: Bool
    /// The CRD's `preserveUnknownFields`, which applies at any depth.
    let prunesNothing: Bool
    let hasStatusSubresource: Bool
  }

  /// Stands for a schema that cannot be parsed again. It prunes nothing, and accepts no object.
  private static let unreadable = Value.object([
    "not": .emptyObject, "x-kubernetes-preserve-unknown-fields": true,
  ])

  let definition: Definition
  private let compiled = AtomicLazyReference<SchemaFields>()

  init(_ definition: Definition) { self.definition = definition }

  /// The type of whole objects. Cost: O(size of the schema) for the first use.
  package var type: SchemaType {
    SchemaType(custom: compiled.load() ?? compiled.storeIfNil(compile()))
  }

  package var structural: StructuralSchema? { type.structural }

  var isCompiled: Bool { compiled.load() != nil }

  package var keepsUnknownFields: Bool { definition.keepsUnknownFields }

  /// The `openAPIV3Schema`. Reading it does not compile it.
  package var openAPI: Value? {
    if let fields = compiled.load() { return fields.openAPI }
    return definition.json.map { (try? Value(json: $0)) ?? Self.unreadable }
  }

  /// Compiles the schema without keeping the result.
  package func compile() -> SchemaFields {
    WorkBudget.exempting { CustomSchema.compile(definition, openAPI) }
  }

  package static func == (left: VersionSchema, right: VersionSchema) -> Bool {
    left === right || left.definition == right.definition
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(definition.name) }
}
