internal import APIMachinery
internal import Documents

/// The rules of one type. Shared by reference: each object that is checked looks at many.
final class TypeRules: Sendable {
  /// Rules between fields.
  typealias Together = @Sendable (inout RuleChecker, Value) -> Void

  /// The same as it is kept: by itself it would be wrapped each time that it is handed from one generic type to another.
  struct Check: Sendable {
    let body: Together
  }

  /// A rule of a single field.
  struct Field: Sendable {
    let name: String
    let rule: FieldRule
    /// The field's bit among those of the type.
    let bit: UInt64
    /// Whether there is something wrong where there is no value.
    let mindsAbsence: Bool
  }

  /// Rules of single fields.
  let fields: [Field]
  let together: Check?
  /// Fields in which there are rules.
  let children: [(name: String, type: FieldType, bit: UInt64)]
  /// Whether mistakes in the fields are told before those of the type itself.
  let tellsChildrenFirst: Bool

  private init(
    _ fields: [Field], _ together: Check?,
    children: [(name: String, type: FieldType, bit: UInt64)], tellsChildrenFirst: Bool
  ) {
    self.fields = fields
    self.together = together
    self.children = children
    self.tellsChildrenFirst = tellsChildrenFirst
  }

  /// In the order of the schema's types; nil where neither the type nor anything in it has rules.
  static let byPlace: [TypeRules?] = {
    let types = KubernetesSchema.shared.types
    let tables = FieldRuleTable.byType
    var together: [String: Check] = [:]
    for (names, rule) in togetherTable {
      let check = Check(body: rule)
      for name in names.split(separator: " ") { together[KubernetesSchema.fullName(name)] = check }
    }
    let fields = types.map { own($0, tables[$0.name] ?? [:]) }
    let isReached = KubernetesSchema.holding(
      types.indices.map { !fields[$0].isEmpty || together[types[$0].name] != nil },
      through: isFollowed)
    let pod = KubernetesSchema.fullName("core.v1.PodSpec")
    return types.enumerated().map { place, type in
      guard isReached[place] else { return nil }
      return TypeRules(
        fields[place], together[type.name],
        children: type.writtenFields.filter { reaches($0, isReached) }
          .map { ($0.name, $0.type, type.bit(of: $0.name)) },
        tellsChildrenFirst: type.name == pod)
    }
  }()

  private static let togetherTable = Strategies.all.flatMap { Array($0.typeRules) }

  /// The full names of the types that have rules between fields.
  static var names: [String] {
    togetherTable.flatMap { $0.key.split(separator: " ") }.map(KubernetesSchema.fullName)
  }

  /// Metadata are checked on their own, and a status is for controllers to write.
  private static func isFollowed(_ field: SchemaField) -> Bool {
    field.name != "metadata" && field.name != "status"
  }

  private static func reaches(_ field: SchemaField, _ isReached: [Bool]) -> Bool {
    guard isFollowed(field), let place = field.type.innermostStructure?.builtInIndex else {
      return false
    }
    return isReached[place]
  }

  /// What the schema says of a type's fields, and what the table says instead or besides.
  private static func own(_ type: SchemaFields, _ table: [String: FieldRule]) -> [Field] {
    var rules: [(name: String, rule: FieldRule)] = []
    for field in type.writtenFields {
      let special = table[field.name]
      if case .custom? = special { continue }
      if field.isRequired, field.type == .string, special?.isAboutAbsence != true {
        rules.append((field.name, .present))
      }
      if !field.enumeration.isEmpty, special == nil {
        rules.append((field.name, .oneOf(field.enumeration)))
      }
      if let special { rules.append((field.name, special)) }
    }
    return rules.map {
      Field(
        name: $0.name, rule: $0.rule, bit: type.bit(of: $0.name), mindsAbsence: $0.rule.mindsAbsence
      )
    }
  }

}

extension SchemaFields {
  /// A field's bit among those of the type.
  fileprivate func bit(of name: String) -> UInt64 {
    guard let place = place(of: name), place < 64 else {
      fatalError("\(self.name) has no field \(name), or more than bits")
    }
    return 1 << UInt64(place)
  }
}
