internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for `x-kubernetes-validations` that need no compilation.
extension SchemaErrors {
  private static let reasons = [
    "FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired",
  ]

  mutating func checkRuleFields(_ node: SchemaNode) {
    // Paths are resolved only in a schema whose keywords are all supported.
    lazy var resolvesPaths = node.subtree.allSatisfy(\.unsupportedFeatures.isEmpty)
    for rule in node.list("x-kubernetes-validations") {
      func text(_ name: ByteString) -> ByteString { rule.value.string(name) }
      func isBlank(_ name: ByteString) -> Bool {
        rule.has(name) && text(name).trimmed.isEmpty
      }
      if text("rule").trimmed.isEmpty {
        required(rule, "rule", "rule is not specified")
      } else if isBlank("message") {
        invalid(rule, "message", "must be non-empty if specified")
      } else if text("message").trimmed.contains(where: Self.isLineBreak) {
        invalid(rule, "message", "must not contain line breaks")
      } else if !rule.has("message"), text("rule").trimmed.contains(where: Self.isLineBreak) {
        required(rule, "message", "message must be specified if rule contains line breaks")
      }
      if isBlank("messageExpression") {
        required(rule, "messageExpression", "messageExpression must be non-empty if specified")
      }
      checkChoice(rule, "reason", Self.reasons)
      if isBlank("fieldPath") { invalid(rule, "fieldPath", "must be non-empty if specified") }
      if text("fieldPath").contains(where: Self.isLineBreak) {
        invalid(rule, "fieldPath", "must not contain line breaks")
      }
      if (try? RulePath.resolve(text("fieldPath"), in: ExpressionNode(node.value))) == nil,
        resolvesPaths
      {
        invalid(rule, "fieldPath", "must be a valid path")
      }
    }
  }

  private static func isLineBreak(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "\n" || scalar == "\r"
  }

}
