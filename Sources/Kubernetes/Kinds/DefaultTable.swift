internal import APIMachinery
internal import Documents

/// What the API server fills in where a manifest says nothing, type by type.
///
/// The schema names the fields that are never absent from an answer, with their zero values; the table has what Kubernetes
/// sets in code besides, and what its controllers and the tools that read objects rely on.
enum DefaultTable {
  /// A field and what it is by default.
  struct Entry: Sendable {
    var field: String
    /// The field's place in the type.
    var fieldIndex: Int
    var value: Value
    /// Whether a zero is something that a manifest says; elsewhere it leaves the field open.
    var keepsZero: Bool
    /// Whether it holds for pods themselves, and not for what makes pods.
    var isForPodsOnly = false
    /// Whether it is a zero value that an API server never leaves out, and no default.
    var isZeroValue = false
    /// The place of the type if it is a structure without anything in it, which has defaults of its own.
    var structure: Int?
  }

  /// What each type has by default, in the order of its fields; the types in that of the schema.
  static let byTypeIndex: [[Entry]] = {
    var special: [String: [(String, Value, Bool)]] = [:]
    for (table, isForPodsOnly) in [(table, false), (Array(PodStrategy.podOnlyDefaults), true)] {
      for (names, fields) in table {
        for name in names.split(separator: " ") {
          special[KubernetesSchema.fullName(name), default: []] += fields.members.map {
            ($0.name, $0.value, isForPodsOnly)
          }
        }
      }
    }
    return KubernetesSchema.shared.types.map { type in
      var entries: [Entry] = []
      for (field, value, isForPodsOnly) in special[type.name] ?? [] {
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

  /// The full names of the types that the table knows.
  static var names: [String] {
    (table.map(\.key) + PodStrategy.podOnlyDefaults.map(\.key)).flatMap { $0.split(separator: " ") }
      .map(KubernetesSchema.fullName).sorted()
  }

  private static let table = Strategies.all.flatMap { Array($0.defaults) }
}
