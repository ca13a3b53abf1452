internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates a rule that selects the requests for a webhook or a policy.
  mutating func checkAdmissionRule(_ rule: Value) {
    requireWildcardList("operations", of: rule, "operations")
    requireWildcardList("apiGroups", of: rule, "API groups")
    requireWildcardList("apiVersions", of: rule, "API versions")
    check(rule["resources"], .nonEmptyList, at: "resources")
    for list in ["apiVersions", "resources"] {
      each(list, of: rule) { $0.check($2, .present, at: "") }
    }
    checkResourceWildcards(of: rule)
    each("resourceNames", of: rule) { checker, _, name in
      let name = name.string ?? ""
      checker.invalid("", name, NameRules.errorMessages(name: name, rule: .pathSegment))
    }
    rejectRepeats(rule.list("resourceNames"), in: "resourceNames")
  }

  /// Rejects resources that a wildcard in the same list covers. As in kube-apiserver, the order matters.
  private mutating func checkResourceWildcards(of rule: Value) {
    var earlier: Set<ByteString> = []
    var lastPlain = "*"
    each("resources", of: rule) { checker, _, element in
      let name = element.string ?? ""
      let parts = name.parts(separatedBy: "/", maxSplits: 1)
      if parts.count == 2 {
        for wildcard in ["\(parts[0])/*", "*/\(parts[1])"] where earlier.contains(wildcard) {
          checker.invalid("", element, "if '\(wildcard)' is present, must not specify \(name)")
        }
      } else if !name.isEmpty {
        lastPlain = name
      }
      earlier.insert(name)
    }
    let list = rule["resources"]
    if earlier.contains("*/*"), rule.list("resources").count > 1 {
      invalid("resources", list, "if '*/*' is present, must not specify other resources")
    }
    if earlier.contains("*"), lastPlain != "*" {
      invalid(
        "resources", list,
        "if '*' is present, must not specify other resources without subresources")
    }
  }

  mutating func checkMatchConditions(of owner: Value) {
    let field = "matchConditions"
    if owner.list(field).count > 64 { tooMany(field, owner.list(field).count, max: 64) }
    each(field, of: owner) { checker, _, condition in
      checker.requireText("expression", of: condition)
      checker.check(
        condition["name"], Value.isMissing(condition["name"]) ? .present : .qualifiedName,
        at: "name")
    }
    rejectRepeatedNames(field, of: owner)
  }

  mutating func rejectRepeatedNames(_ list: ByteString, of owner: Value) {
    rejectRepeats(
      owner.list(list).map { $0["name"] == "" ? nil : $0["name"] }, in: list, member: ".name")
  }

  /// Requires a string that is not only white space.
  mutating func requireText(_ field: ByteString, of owner: Value, _ detail: ByteString = "") {
    if owner.trimmedText(field).isEmpty { required(field, detail) }
  }
}

extension Value {
  /// Returns a string member without leading and trailing white space.
  func trimmedText(_ field: ByteString) -> ByteSubstring {
    var text = string(field).drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    return text
  }
}
