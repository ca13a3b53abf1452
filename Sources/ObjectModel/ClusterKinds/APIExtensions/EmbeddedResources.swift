public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for objects inside custom resources that have `x-kubernetes-embedded-resource`.
public enum EmbeddedResources {
  /// The type of `metadata`.
  public static let metadataType = SchemaType(
    kubernetes: KubernetesSchema.typeIndex(of: "meta.v1.ObjectMeta"))

  /// Returns whether a value can be decoded as one of the types that occur in `ObjectMeta`.
  package static func isWellFormed(_ value: Value, _ type: FieldType) -> Bool {
    switch (type, value) {
    case (_, .null), (.any, _), (.string, .string), (.boolean, .bool), (.int64, .integer): true
    case (.time, .string(let text)): Timestamp.seconds(text) != nil
    case (.list(let element), .array(let elements)):
      elements.allSatisfy { isWellFormed($0, element) }
    case (.map, .object(let object)), (.structure, .object(let object)):
      object.members.allSatisfy { isWellFormed($0.value, type.member($0.name) ?? .any) }
    default: false
    }
  }

  /// Validates the `apiVersion`, `kind` and `metadata` of each embedded resource in a value.
  public static func errors(in value: Value, _ schema: StructuralSchema) -> [FieldError] {
    var checker = RuleChecker(root: value)
    _ = schema.mapEmbeddedResources(in: value) { resource, path in
      checker.path = path
      checker.checkEmbedded(resource)
      return resource
    }
    return checker.errors
  }
}

extension RuleChecker {
  fileprivate mutating func checkEmbedded(_ resource: Value) {
    for field in ["apiVersion", "kind"] {
      switch resource[field] {
      case nil: required(field)
      case .string("")?: invalid(field, "", ["must not be empty"])
      case .string(let text)? where field == "apiVersion":
        if text.utf8.count(where: { $0 == UInt8(ascii: "/") }) > 1 {
          invalid(field, text, ["unexpected GroupVersion string: \(text)"])
        }
      case .string(let text)?: checkKindName(text, at: field)
      case let other?: invalid(field, shown: other.causeText, "must be a string")
      }
    }
    guard let metadata = resource["metadata"] else { return }
    inside(.field("metadata")) { $0.checkEmbedded(metadata: metadata) }
    checkOwners(ObjectMeta(metadata).ownerReferences)
  }

  private mutating func checkEmbedded(metadata: Value) {
    let (name, prefix) = (metadata.string("name"), metadata.string("generateName"))
    // A suffix is appended to `generateName`, so it may consist of dots.
    invalid("generateName", prefix, NameRules.errorMessages(name: prefix + "x", rule: .pathSegment))
    invalid("name", name, NameRules.errorMessages(name: name, rule: .pathSegment))
    check(metadata.string("namespace").raw, .label, at: "namespace")
    check(\.generation, of: ObjectMeta(metadata), .nonNegative)
    checkLabels(ObjectMeta(metadata).labels, at: "labels")
    checkAnnotations(ObjectMeta(metadata).annotations, at: "annotations")
    for case .string(let finalizer) in metadata.list("finalizers") {
      invalid("finalizers", finalizer, NameRules.errorMessages(qualifiedName: finalizer))
    }
  }
}
