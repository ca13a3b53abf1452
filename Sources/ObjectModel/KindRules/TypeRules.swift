internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The validation rules of one schema type. It is a class so that traversing an object copies no rules.
package final class TypeRules: Sendable {
  struct Field: Sendable {
    let name: ByteString
    let rule: FieldRule
    /// The field's bit in the mask of `SchemaFields.bits`.
    let bit: UInt64
    let rejectsAbsence: Bool
  }

  let fields: [Field]
  let crossField: TypeCheck?
  /// The fields whose types have rules at any depth.
  let children: [(name: ByteString, type: FieldType, bit: UInt64)]
  /// Whether errors in nested types are reported before those of the type's own fields.
  let reportsChildrenFirst: Bool

  private init(
    _ fields: [Field], _ crossField: TypeCheck?,
    children: [(name: ByteString, type: FieldType, bit: UInt64)], reportsChildrenFirst: Bool
  ) {
    self.fields = fields
    self.crossField = crossField
    self.children = children
    self.reportsChildrenFirst = reportsChildrenFirst
  }

  /// Returns the rules of each schema type; nil if neither the type nor any nested type has rules.
  package static func table(_ declared: [[TypeRule.Content]]) -> [TypeRules?] {
    let types = KubernetesSchema.shared.types
    let crossField = declared.map { rules -> TypeCheck? in
      for case .check(let check) in rules.reversed() { return check }
      return nil
    }
    let fields = zip(types, declared).map(own)
    let isReachable = KubernetesSchema.containing(
      types.indices.map { !fields[$0].isEmpty || crossField[$0] != nil },
      through: isFollowed)
    let pod = ByteString(PodSpec.schemaName.description)
    return types.enumerated().map { index, type in
      guard isReachable[index] else { return nil }
      return TypeRules(
        fields[index], crossField[index],
        children: type.writtenFields.filter { reaches($0, isReachable) }
          .map { ($0.name, $0.type, type.bit(of: $0.name)) },
        reportsChildrenFirst: type.name == pod)
    }
  }

  /// Whether validation descends into a field. Metadata is validated separately, and controllers write the status.
  private static func isFollowed(_ field: SchemaField) -> Bool {
    field.name != "metadata" && field.name != "status"
  }

  private static func reaches(_ field: SchemaField, _ isReachable: [Bool]) -> Bool {
    guard isFollowed(field), let index = field.type.innermostStructure?.builtInIndex else {
      return false
    }
    return isReachable[index]
  }

  /// Combines the schema's constraints on a type's fields with the strategies' rules.
  private static func own(_ type: SchemaFields, _ declared: [TypeRule.Content]) -> [Field] {
    var (table, replacesSchema) = ([ByteString: FieldRule](), false)
    for case .fields(let fields, let replaces) in declared {
      (table, replacesSchema) = (fields, replaces)
    }
    var rules: [(name: ByteString, rule: FieldRule)] = []
    for field in type.writtenFields {
      let special = table[field.name]
      if case .custom? = special { continue }
      if replacesSchema {
        if let special { rules.append((field.name, special)) }
        continue
      }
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
  /// Returns the field's bit in the mask of `bits(of:)`.
  fileprivate func bit(of name: ByteString) -> UInt64 {
    guard let index = fieldIndex(of: name), index < 64 else {
      fatalError("\(self.name) has no field \(name), or more than bits")
    }
    return 1 << UInt64(index)
  }
}
