internal import APIMachinery
internal import Primitives

/// The `fieldRules` of all strategies.
///
/// Required strings and enumerations come from the schema. An entry for an enumerated field replaces the schema's
/// values.
enum FieldRuleTable {
  /// The rules by full type name, then by field name.
  static let byType: [ByteString: [ByteString: FieldRule]] = {
    var rules: [ByteString: [ByteString: FieldRule]] = [:]
    for (names, fields) in table {
      for name in names.split(separator: " ") { rules[KubernetesSchema.fullName(name)] = fields }
    }
    return rules
  }()

  private static let table = Strategies.all.flatMap { Array($0.fieldRules) }
}
