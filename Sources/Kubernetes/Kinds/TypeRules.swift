internal import APIMachinery
internal import Documents

/// The rules of one type. Shared by reference: each object that is checked looks at many.
final class TypeRules: Sendable {
  /// Rules between fields.
  typealias Validator = @Sendable (inout RuleChecker, Value) -> Void

  /// The same as it is kept: by itself it would be wrapped each time that it is handed from one generic type to another.
  struct Check: Sendable {
    let body: Validator
  }

  /// A rule of a single field.
  struct Field: Sendable {
    let name: String
    let rule: FieldRule
    /// The field's bit among those of the type.
    let bit: UInt64
    /// Whether there is something wrong where there is no value.
    let rejectsAbsence: Bool
  }

  /// Rules of single fields.
  let fields: [Field]
  let crossField: Check?
  /// Fields in which there are rules.
  let children: [(name: String, type: FieldType, bit: UInt64)]
  /// Whether mistakes in the fields are told before those of the type itself.
  let reportsChildrenFirst: Bool

  private init(
    _ fields: [Field], _ crossField: Check?,
    children: [(name: String, type: FieldType, bit: UInt64)], reportsChildrenFirst: Bool
  ) {
    self.fields = fields
    self.crossField = crossField
    self.children = children
    self.reportsChildrenFirst = reportsChildrenFirst
  }

  /// In the order of the schema's types; nil where neither the type nor anything in it has rules.
  static let byTypeIndex: [TypeRules?] = {
    let types = KubernetesSchema.shared.types
    let tables = FieldRuleTable.byType
    var crossField: [String: Check] = [:]
    for (names, rule) in crossFieldTable {
      let check = Check(body: rule)
      for name in names.split(separator: " ") {
        crossField[KubernetesSchema.fullName(name)] = check
      }
    }
    let fields = types.map { own($0, tables[$0.name] ?? [:]) }
    let isReachable = KubernetesSchema.containing(
      types.indices.map { !fields[$0].isEmpty || crossField[types[$0].name] != nil },
      through: isFollowed)
    let pod = KubernetesSchema.fullName("core.v1.PodSpec")
    return types.enumerated().map { index, type in
      guard isReachable[index] else { return nil }
      return TypeRules(
        fields[index], crossField[type.name],
        children: type.writtenFields.filter { reaches($0, isReachable) }
          .map { ($0.name, $0.type, type.bit(of: $0.name)) },
        reportsChildrenFirst: type.name == pod)
    }
  }()

  private static let crossFieldTable = Strategies.all.flatMap { Array($0.typeRules) }

  /// The full names of the types that have rules between fields.
  static var names: [String] {
    crossFieldTable.flatMap { $0.key.split(separator: " ") }.map(KubernetesSchema.fullName)
  }

  /// Metadata are checked on their own, and a status is for controllers to write.
  private static func isFollowed(_ field: SchemaField) -> Bool {
    field.name != "metadata" && field.name != "status"
  }

  private static func reaches(_ field: SchemaField, _ isReachable: [Bool]) -> Bool {
    guard isFollowed(field), let index = field.type.innermostStructure?.builtInIndex else {
      return false
    }
    return isReachable[index]
  }

  /// What the schema says of a type's fields, and what the table says instead or besides.
  private static func own(_ type: SchemaFields, _ table: [String: FieldRule]) -> [Field] {
    var rules: [(name: String, rule: FieldRule)] = []
    for field in type.writtenFields {
      let special = table[field.name]
      if case .custom? = special { continue }
      if field.isRequired, field.type == .string, special?.checksEmptyString != true {
        rules.append((field.name, .present))
      }
      if !field.enumeration.isEmpty, special == nil {
        rules.append((field.name, .oneOf(field.enumeration)))
      }
      if let special { rules.append((field.name, special)) }
    }
    return rules.map {
      Field(
        name: $0.name, rule: $0.rule, bit: type.bit(of: $0.name),
        rejectsAbsence: $0.rule.rejectsAbsence
      )
    }
  }
}

extension SchemaFields {
  /// A field's bit among those of the type.
  fileprivate func bit(of name: String) -> UInt64 {
    guard let index = fieldIndex(of: name), index < 64 else {
      fatalError("\(self.name) has no field \(name), or more than bits")
    }
    return 1 << UInt64(index)
  }
}
