internal import APIMachinery
internal import Documents
internal import Primitives

struct FlowSchemaStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["flowcontrol.apiserver.k8s.io/FlowSchema"] }
  var statusWritesMetadata: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.flowSchemaCells }

  func validateStatus(of object: Value) -> [FieldError] { validateFlowConditions(of: object) }

  var defaults: DefaultValues { ["flowcontrol.v1.FlowSchemaSpec": ["matchingPrecedence": 1000]] }

  var fieldRules: FieldRules {
    [
      "flowcontrol.v1.FlowDistinguisherMethod": ["type": .alwaysOneOf(["ByNamespace", "ByUser"])],
      "flowcontrol.v1.Subject": ["kind": .alwaysOneOf(["Group", "ServiceAccount", "User"])],
      """
      flowcontrol.v1.GroupSubject flowcontrol.v1.PriorityLevelConfigurationReference \
      flowcontrol.v1.ServiceAccountSubject flowcontrol.v1.UserSubject
      """: ["*": .custom],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "flowcontrol.v1.FlowSchemaSpec": { $0.checkFlowSchema($1) },
      "flowcontrol.v1.PriorityLevelConfigurationReference": {
        $0.requireName("name", of: $1, .subdomain, "must reference a priority level")
      },
      "flowcontrol.v1.PolicyRulesWithSubjects": { $0.checkFlowRules($1) },
      "flowcontrol.v1.Subject": { $0.checkFlowSubject($1) },
      "flowcontrol.v1.ResourcePolicyRule": { $0.checkFlowResources($1) },
      "flowcontrol.v1.NonResourcePolicyRule": { $0.checkFlowURLs($1) },
    ]
  }
}

extension ResourceStrategy {
  /// Validates the conditions of a FlowSchema or a PriorityLevelConfiguration.
  func validateFlowConditions(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.ifSet("status", of: object) { checker, status in
        checker.rejectRepeats(
          status.list("conditions").map { $0["type"] ?? "" }, in: "conditions", member: ".type")
        checker.each("conditions", of: status) { $0.check($2["type"], .present, at: "type") }
      }
    }
  }
}

extension RuleChecker {
  fileprivate mutating func checkFlowSchema(_ spec: Value) {
    let field = "matchingPrecedence"
    switch spec.number(field) {
    case ..<1: invalid(field, spec[field], "must be a positive value")
    case 1 where root[path: "metadata", "name"] != "exempt":
      invalid(field, 1, "only the schema named 'exempt' may have matchingPrecedence 1")
    case 10_001...: invalid(field, spec[field], "must not be greater than 10000")
    default: break
    }
  }

  fileprivate mutating func checkFlowRules(_ rules: Value) {
    if rules["subjects"] == nil { required("subjects", "subjects must contain at least one value") }
    if rules["resourceRules"] == nil, rules["nonResourceRules"] == nil {
      required("", "at least one of resourceRules and nonResourceRules has to be non-empty")
    }
  }

  fileprivate mutating func checkFlowSubject(_ subject: Value) {
    let fields = [("ServiceAccount", "serviceAccount"), ("User", "user"), ("Group", "group")]
    guard let (kind, own) = fields.first(where: { $0.0 == subject.string("kind") }) else { return }
    for (other, field) in fields where field != own && subject[field] != nil {
      forbidden(field, "\(field) is forbidden when subject kind is not '\(other)'")
    }
    if subject[own] == nil { required(own, "\(own) is required when subject kind is '\(kind)'") }
    ifSet(own, of: subject) { checker, member in
      guard kind == "ServiceAccount" else {
        return checker.check(member["name"], .present, at: "name")
      }
      if member["name"] != "*" { checker.requireName("name", of: member, .subdomain) }
      checker.requireName(
        "namespace", of: member, .label, "must specify namespace for service account")
    }
  }

  private mutating func checkFlowVerbs(of rule: Value) {
    let supported = [
      "create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch",
    ]
    requireWildcardList("verbs", of: rule, "verbs", "verbs must contain at least one value")
    let verbs = rule.list("verbs")
    if !verbs.contains("*"), !verbs.allSatisfy({ supported.contains($0.string ?? "") }) {
      unsupported("verbs", rule["verbs"], supported)
    }
  }

  fileprivate mutating func checkFlowResources(_ rule: Value) {
    checkFlowVerbs(of: rule)
    for (field, title) in [("apiGroups", "api group"), ("resources", "resource")] {
      requireWildcardList(
        field, of: rule, title + "s", "resource rules must supply at least one \(title)")
    }
    if rule["clusterScope"] == true, rule["namespaces"] == nil { return }
    requireWildcardList(
      "namespaces", of: rule, "namespaces",
      "resource rules that are not cluster scoped must supply at least one namespace")
    if rule.list("namespaces").contains("*") { return }
    each("namespaces", of: rule) { checker, _, namespace in
      for message in NameRules.errorMessages(label: namespace.string ?? "") {
        checker.invalid(
          "", namespace, "each member of this list must be '*' or a DNS-1123 label; \(message)")
      }
    }
  }

  fileprivate mutating func checkFlowURLs(_ rule: Value) {
    let field = "nonResourceURLs"
    checkFlowVerbs(of: rule)
    requireWildcardList(
      field, of: rule, "non-resource URLs", "\(field) must contain at least one value")
    if rule.list(field).contains("*") { return }
    each(field, of: rule) { checker, _, url in
      let path = url.string ?? ""
      let faults = [
        (path.isEmpty, "must not be empty"), (!path.hasPrefix("/"), "must start with slash"),
        (path.contains(" "), "must not contain white-space"),
        (path.contains("//"), "must not contain double slash"),
        (
          path.dropLast(path.hasSuffix("/*") ? 1 : 0).contains("*"),
          "wildcard can only do suffix matching"
        ),
      ]
      if let fault = faults.first(where: \.0) { checker.invalid("", url, fault.1) }
    }
  }
}

extension Cells {
  fileprivate static let flowSchemaCells: [ByteString: Cell] = [
    "PriorityLevel": { object, _ in
      object.string("spec", "priorityLevelConfiguration", "name", or: none)
    },
    "MatchingPrecedence": { object, _ in ByteString(object.number("spec", "matchingPrecedence")) },
    "DistinguisherMethod": { object, _ in
      object.string("spec", "distinguisherMethod", "type", or: none)
    },
    "MissingPL": { object, _ in
      object.list("status", "conditions").first { $0.string("type") == "Dangling" }?
        .string("status") ?? "?"
    },
  ]
}
