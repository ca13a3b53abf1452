internal import APIMachinery
internal import CEL
internal import Documents
internal import Primitives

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
        rule.has(name) && Self.trimmed(text(name)).isEmpty
      }
      func reject(_ name: ByteString, _ detail: ByteString) {
        add(.invalid(rule.field(name), rule.value[name], detail))
      }
      if Self.trimmed(text("rule")).isEmpty {
        add(.required(rule.field("rule"), "rule is not specified"))
      } else if isBlank("message") {
        reject("message", "must be non-empty if specified")
      } else if Self.trimmed(text("message")).contains(where: Self.isLineBreak) {
        reject("message", "must not contain line breaks")
      } else if !rule.has("message"), Self.trimmed(text("rule")).contains(where: Self.isLineBreak) {
        add(
          .required(rule.field("message"), "message must be specified if rule contains line breaks")
        )
      }
      if isBlank("messageExpression") {
        add(
          .required(
            rule.field("messageExpression"), "messageExpression must be non-empty if specified"))
      }
      if let reason = rule.value["reason"]?.string, !Self.reasons.contains(reason) {
        add(.unsupported(rule.field("reason"), .string(reason), Self.reasons))
      }
      if isBlank("fieldPath") { reject("fieldPath", "must be non-empty if specified") }
      if text("fieldPath").contains(where: Self.isLineBreak) {
        reject("fieldPath", "must not contain line breaks")
      }
      if (try? RulePath.resolve(text("fieldPath"), in: ExpressionNode(node.value))) == nil,
        resolvesPaths
      {
        reject("fieldPath", "must be a valid path")
      }
    }
  }

  private static func isLineBreak(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "\n" || scalar == "\r"
  }

  private static func trimmed(_ text: ByteString) -> ByteSubstring {
    var rest = text[...].drop { $0.isWhitespace }
    while rest.last?.isWhitespace == true { rest.removeLast() }
    return rest
  }
}
