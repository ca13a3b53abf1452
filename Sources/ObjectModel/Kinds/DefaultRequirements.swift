package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonPrimitives

/// What a value of one built-in type must have, for defaulting to leave it as it is.
///
/// It restates `DefaultTable` for code that reads encoded objects. The fields are indexes into the type's fields.
package struct DefaultRequirements: Sendable {
  /// The fields that would get a default if they were unset.
  package private(set) var fields: [Int] = []
  /// Further such fields, in a Pod but not in a template of one.
  package private(set) var fieldsInPods: [Int] = []
  /// The fields whose types have requirements themselves.
  package private(set) var nestedFields: [Int] = []
  /// Nil if the type has no computed defaults.
  package let computationInputs: DefaultingInputs?

  /// For each type, whether it or any nested type has defaults.
  private static let reachesDefaults: [Bool] = {
    let hasOwn = zip(DefaultTable.byTypeIndex, DefaultTable.computations).map { entries, computed in
      computed != nil || entries.contains { !$0.isZeroValue }
    }
    return KubernetesSchema.containing(hasOwn) { _ in true }
  }()

  package init(typeIndex: Int) {
    computationInputs = DefaultTable.computationInputs[typeIndex]

    for (index, field) in KubernetesSchema.shared.types[typeIndex].fields.enumerated() {
      guard let inner = field.type.innermostStructure?.builtInIndex else { continue }
      if Self.reachesDefaults[inner] { nestedFields.append(index) }
    }

    // A missing structure is added as a zero value, and then gets the defaults of its own type.
    for entry in DefaultTable.byTypeIndex[typeIndex]
    where !entry.isZeroValue || nestedFields.contains(entry.fieldIndex) {
      if entry.isForPodsOnly {
        fieldsInPods.append(entry.fieldIndex)
      } else {
        fields.append(entry.fieldIndex)
      }
    }
  }

  /// Returns whether the computed defaults of a type leave a value unchanged. The value needs only their inputs.
  package static func hasComputedDefaults(
    _ value: Value, _ type: SchemaType, in root: DefaultingRoot
  ) -> Bool {
    guard let computation = type.builtInIndex.flatMap({ DefaultTable.computations[$0] }),
      let normalized = ObjectDefaults.normalized(value, type).object
    else { return true }

    var result = normalized
    computation(&result, root)
    return Value.object(result) == .object(normalized)
  }
}
