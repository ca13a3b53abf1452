internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct FlowSchemaStrategy: SubresourceStrategy {
  typealias Object = FlowSchema

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.generation = .countsChanges
  }

  func validateStatus(of schema: FlowSchema, _ checker: inout RuleChecker) {
    let field = \FlowSchema.status.conditions
    checker.rejectRepeats(
      schema.status.conditions.map(\.type.raw), in: field, member: \FlowSchemaCondition.type)
    checker.each(field, of: schema) { $0.require(\.type, of: $2) }
  }

  static let typeRules: [TypeRule] = [
    .defaults(FlowSchemaSpec.self, values: [\.matchingPrecedence: 1000]),
    .fields(
      FlowDistinguisherMethod.self, rules: [\.type: .alwaysOneOf(["ByNamespace", "ByUser"])]),
    .fields(
      FlowcontrolV1Subject.self,
      rules: [\.kind: .alwaysOneOf(["Group", "ServiceAccount", "User"])]),
    .fields(
      GroupSubject.self, also: PriorityLevelConfigurationReference.self,
      ServiceAccountSubject.self, UserSubject.self, replacesSchema: true),
    .check(FlowSchemaSpec.self) { $0.checkFlowSchema($1) },
    .check(PriorityLevelConfigurationReference.self) {
      $0.requireName(\.name, of: $1, .subdomain, "must reference a priority level")
    },
    .check(PolicyRulesWithSubjects.self) { $0.checkFlowRules($1) },
    .check(FlowcontrolV1Subject.self) { $0.checkFlowSubject($1) },
    .check(ResourcePolicyRule.self) { $0.checkFlowResources($1) },
    .check(NonResourcePolicyRule.self) { $0.checkFlowURLs($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkFlowSchema(_ spec: FlowSchemaSpec) {
    let field = \FlowSchemaSpec.matchingPrecedence
    switch spec.matchingPrecedence {
    case ..<1: invalid(field, of: spec, "must be a positive value")
    case 1 where root.metadata.name != "exempt":
      invalid(field, 1, "only the schema named 'exempt' may have matchingPrecedence 1")
    case 10_001...: invalid(field, of: spec, "must not be greater than 10000")
    default: break
    }
  }

  fileprivate mutating func checkFlowRules(_ rules: PolicyRulesWithSubjects) {
    require(\.subjects, of: rules, "subjects must contain at least one value")
    if rules.resourceRules.isEmpty, rules.nonResourceRules.isEmpty {
      required("", "at least one of resourceRules and nonResourceRules has to be non-empty")
    }
  }

  fileprivate mutating func checkFlowSubject(_ subject: FlowcontrolV1Subject) {
    let fields: [(ByteString, PartialKeyPath<FlowcontrolV1Subject>)] = [
      ("ServiceAccount", \.serviceAccount), ("User", \.user), ("Group", \.group),
    ]
    guard let (kind, own) = fields.first(where: { $0.0 == subject.kind }) else { return }
    for (other, field) in fields where field != own && subject[field] != nil {
      forbidden(field, "\(field) is forbidden when subject kind is not '\(other)'")
    }
    guard let member = subject[own].map(ServiceAccountSubject.init(raw:)) else {
      return required(own, "\(own) is required when subject kind is '\(kind)'")
    }
    inside(own) { checker in
      guard kind == "ServiceAccount" else { return checker.require(\.name, of: member) }
      if member.name != "*" { checker.requireName(\.name, of: member, .subdomain) }
      checker.requireName(
        \.namespace, of: member, .label, "must specify namespace for service account")
    }
  }

  private mutating func checkFlowVerbs(of rule: ResourcePolicyRule) {
    let supported = [
      "create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch",
    ]
    requireWildcardList(\.verbs, of: rule, "verbs", "verbs must contain at least one value")
    let verbs = rule.verbs
    if !verbs.contains("*"), !verbs.allSatisfy({ supported.contains($0) }) {
      unsupported(\ResourcePolicyRule.verbs, verbs.raw, supported)
    }
  }

  fileprivate mutating func checkFlowResources(_ rule: ResourcePolicyRule) {
    checkFlowVerbs(of: rule)
    for (field, title) in [(\ResourcePolicyRule.apiGroups, "api group"), (\.resources, "resource")]
    {
      requireWildcardList(
        field, of: rule, title + "s", "resource rules must supply at least one \(title)")
    }
    if rule.clusterScope, rule.namespaces.isEmpty { return }
    requireWildcardList(
      \.namespaces, of: rule, "namespaces",
      "resource rules that are not cluster scoped must supply at least one namespace")
    if rule.namespaces.contains("*") { return }
    each(\.namespaces, of: rule) { checker, _, namespace in
      for message in NameRules.errorMessages(label: namespace) {
        checker.invalid(
          "", namespace.raw, "each member of this list must be '*' or a DNS-1123 label; \(message)")
      }
    }
  }

  fileprivate mutating func checkFlowURLs(_ rule: NonResourcePolicyRule) {
    let field = \NonResourcePolicyRule.nonResourceURLs
    checkFlowVerbs(of: rule.as(ResourcePolicyRule.self))
    requireWildcardList(
      field, of: rule, "non-resource URLs", "\(field) must contain at least one value")
    if rule.nonResourceURLs.contains("*") { return }
    each(field, of: rule) { checker, _, path in
      let faults = [
        (path.isEmpty, "must not be empty"), (!path.hasPrefix("/"), "must start with slash"),
        (path.contains(" "), "must not contain white-space"),
        (path.contains("//"), "must not contain double slash"),
        (
          path.dropLast(path.hasSuffix("/*") ? 1 : 0).contains("*"),
          "wildcard can only do suffix matching"
        ),
      ]
      if let fault = faults.first(where: \.0) { checker.invalid("", path.raw, fault.1) }
    }
  }
}

extension FlowSchemaStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<FlowSchema>] = [
    "PriorityLevel": { schema, _ in Cells.text(schema.spec.priorityLevelConfiguration.name) },
    "MatchingPrecedence": { schema, _ in ByteString(schema.spec.matchingPrecedence) },
    "DistinguisherMethod": { schema, _ in Cells.text(schema.spec.distinguisherMethod?.type) },
    "MissingPL": { schema, _ in
      schema.status.conditions.first { $0.type == "Dangling" }?.status ?? "?"
    },
  ]
}
