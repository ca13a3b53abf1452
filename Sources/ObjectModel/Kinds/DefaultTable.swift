internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The constant defaults of all built-in types, indexed by schema type.
///
/// It combines the zero values of fields that responses never omit, which the schema lists, with the strategies'
/// `defaults`, which Kubernetes sets in code and on which controllers and clients rely.
enum DefaultTable {
  struct Entry: Sendable {
    var field: ByteString
    var fieldIndex: Int
    var value: Value
    /// Whether an explicit zero value is kept. Otherwise it is replaced by the default.
    var keepsZero: Bool
    var isForPodsOnly = false
    /// Whether this is only the zero value of a field that kube-apiserver never omits, and not a real default.
    var isZeroValue = false
    /// The type index, if the value is an empty structure, to which that type's defaults apply in turn.
    var structure: Int?
  }

  /// The defaults of each type, sorted by field index.
  static let byTypeIndex = zip(KubernetesSchema.shared.types, Strategies.typeRules).map(entries)

  private static func entries(of type: SchemaFields, _ rules: [TypeRule.Content]) -> [Entry] {
    type.fields.enumerated().compactMap { index, field in
      var declared: (value: Value, isForPodsOnly: Bool)?
      for case .defaults(let values, let isForPodsOnly) in rules {
        if let value = values[field.name] { declared = (value, isForPodsOnly) }
      }
      guard let value = declared?.value ?? field.defaultValue else { return nil }
      var entry = Entry(
        field: field.name, fieldIndex: index, value: value, keepsZero: field.keepsZero,
        isForPodsOnly: declared?.isForPodsOnly == true, isZeroValue: declared == nil)
      if value == .emptyObject, case .structure(let inner) = field.type {
        entry.structure = inner.builtInIndex
      }
      return entry
    }
  }

  /// The function for each type's defaults that depend on other fields, if it has one.
  static let computations = Strategies.typeRules.map { rules in
    for case .computedDefaults(let computation, _) in rules.reversed() {
      return Optional(computation)
    }
    return nil
  }

  /// The inputs of those functions.
  static let computationInputs: [DefaultingInputs?] = Strategies.typeRules.map { rules in
    for case .computedDefaults(_, let inputs) in rules.reversed() { return inputs }
    return nil
  }
}
