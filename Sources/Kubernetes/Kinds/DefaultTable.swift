internal import APIMachinery
internal import Documents
internal import Primitives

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
  static let byTypeIndex: [[Entry]] = {
    return zip(KubernetesSchema.shared.types, Strategies.typeRules).map { type, rules in
      var entries: [Entry] = []
      var special: [(ByteString, Value, Bool)] = []
      for case .defaults(let values, let isForPodsOnly) in rules {
        special += values.members.map { ($0.name, $0.value, isForPodsOnly) }
      }
      for (field, value, isForPodsOnly) in special {
        guard let fieldIndex = type.fieldIndex(of: field) else {
          fatalError("\(type.name) has no field \(field)")
        }
        entries.append(
          Entry(
            field: field, fieldIndex: fieldIndex, value: value,
            keepsZero: type.fields[fieldIndex].keepsZero,
            isForPodsOnly: isForPodsOnly))
      }
      for (fieldIndex, field) in type.fields.enumerated() {
        guard let value = field.defaultValue,
          !entries.contains(where: { $0.fieldIndex == fieldIndex })
        else { continue }
        entries.append(
          Entry(
            field: field.name, fieldIndex: fieldIndex, value: value, keepsZero: field.keepsZero,
            isZeroValue: true
          ))
      }
      for index in entries.indices where entries[index].value == .emptyObject {
        guard case .structure(let inner) = type.fields[entries[index].fieldIndex].type else {
          continue
        }
        entries[index].structure = inner.builtInIndex
      }
      entries.sort { $0.fieldIndex < $1.fieldIndex }
      return entries
    }
  }()

  /// The function for each type's defaults that depend on other fields, if it has one.
  static let computations = Strategies.typeRules.map { rules in
    for case .computedDefaults(let computation) in rules.reversed() { return Optional(computation) }
    return nil
  }
}
