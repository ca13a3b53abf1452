internal import KeelsonAPIMachinery
package import KeelsonAPITypes
package import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates a list of `meta.v1.Condition`, which is the member `field` of `owner`.
  package mutating func checkConditions<View: ObjectView>(
    _ field: KeyPath<View, ListView<Condition>>, of owner: View
  ) {
    var types: Set<Value> = []
    each(field, of: owner) { checker, _, condition in
      let type = condition.type.raw
      if !types.insert(type).inserted { checker.duplicate(\Condition.type, type) }
      checker.check(type, .qualifiedName, at: \Condition.type)
      checker.check(\.status, of: condition, .alwaysOneOf(["False", "True", "Unknown"]))
      checker.check(
        \.observedGeneration, of: condition, min: 0, "must be greater than or equal to zero")
      if condition.lastTransitionTime == nil { checker.required(\Condition.lastTransitionTime) }
      checker.checkConditionReason(condition.reason)
      checker.limit(\.message, of: condition, bytes: 32_768)
    }
  }

  private mutating func checkConditionReason(_ reason: ByteString) {
    guard let first = reason.first, let last = reason.last else {
      return required(\Condition.reason)
    }
    let hasValidCharacters = reason.allSatisfy {
      $0.isASCIIAlphanumeric || "_,:".contains($0)
    }
    if !hasValidCharacters || !first.isASCIILetter || ",:".contains(last) {
      invalid(
        \Condition.reason, .string(reason),
        "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric "
          + "characters or '_,:', and must end with an alphanumeric character or '_'")
    }
    if reason.utf8.count > 1_024 { tooLong(\Condition.reason, bytesMax: 1_024) }
  }
}
