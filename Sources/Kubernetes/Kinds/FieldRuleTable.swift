internal import APIMachinery

/// The rules of single fields, type by type.
///
/// What the schema says needs no entry: a text that is required must not be empty, and one of a few must be one of them.
/// An entry for such a field stands instead of its list of texts.
enum FieldRuleTable {
  /// By the types' full names.
  static let byType: [String: [String: FieldRule]] = {
    var rules: [String: [String: FieldRule]] = [:]
    for (names, fields) in table {
      for name in names.split(separator: " ") { rules[KubernetesSchema.fullName(name)] = fields }
    }
    return rules
  }()

  private static let table = Strategies.all.flatMap { Array($0.fieldRules) }
}
