internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates a list of `meta.v1.Condition`, which is the member `field` of `owner`.
  mutating func checkConditions(_ field: ByteString = "conditions", of owner: Value) {
    var types: Set<Value> = []
    each(field, of: owner) { checker, _, condition in
      let type = Value.string(condition.string("type"))
      if !types.insert(type).inserted { checker.duplicate("type", type) }
      checker.check(type, .qualifiedName, at: "type")
      checker.check(condition["status"], .alwaysOneOf(["False", "True", "Unknown"]), at: "status")
      if condition.number("observedGeneration") < 0 {
        checker.invalid(
          "observedGeneration", condition["observedGeneration"],
          "must be greater than or equal to zero")
      }
      if condition["lastTransitionTime"]?.string == nil { checker.required("lastTransitionTime") }
      checker.checkConditionReason(condition.string("reason"))
      if condition.string("message").utf8.count > 32_768 {
        checker.tooLong("message", bytesMax: 32_768)
      }
    }
  }

  private mutating func checkConditionReason(_ reason: ByteString) {
    guard let first = reason.first, let last = reason.last else { return required("reason") }
    let hasValidCharacters = reason.allSatisfy {
      $0.isASCIIAlphanumeric || "_,:".contains($0)
    }
    if !hasValidCharacters || !first.isASCIILetter || ",:".contains(last) {
      invalid(
        "reason", .string(reason),
        "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric "
          + "characters or '_,:', and must end with an alphanumeric character or '_'")
    }
    if reason.utf8.count > 1_024 { tooLong("reason", bytesMax: 1_024) }
  }
}
