internal import APIMachinery
internal import Documents

struct ResourceQuotaStrategy: ResourceStrategy {
  var kinds: [String] { ["/ResourceQuota"] }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.resourceQuotaCells }

  /// Ratchets scope errors, so that a quota that an earlier release stored with an invalid scope can be updated.
  var ratchetedFieldPrefix: String? { "spec.scope" }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    if Set(old.list("spec", "scopes")) == Set(new.list("spec", "scopes")) { return [] }
    return [ImmutableField("spec.scopes").error(new[path: "spec", "scopes"])]
  }

  var typeRules: TypeChecks { ["core.v1.ResourceQuotaSpec": { $0.checkQuota($1) }] }
}

extension RuleChecker {
  mutating func checkQuota(_ spec: Value) {
    let hard = spec["hard"]?.object?.members ?? []
    for member in hard {
      let field = "hard[\(member.name)]"
      checkResourceName(member.name, .quota, at: field)
      checkQuantity(member.value, of: member.name, at: field)
    }
    checkScopes(ofQuota: spec)
  }

  /// The scopes that take no values, and so allow only the operator `Exists`.
  private static let classless: Set<String> = [
    "BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating", "Terminating",
  ]

  mutating func checkScopes(ofQuota spec: Value) {
    let scopes = spec["scopes"]?.elements ?? []
    let shown = FieldError.text(.array(scopes))
    for scope in scopes.map({ $0.string ?? "" }) {
      if Self.limitable[scope] == nil { invalid("scopes", shown: shown, "unsupported scope") }
      checkResources(in: scope, of: spec, "scopes", shown: shown)
    }
    checkConflicts(among: scopes, "scopes", .array(scopes))

    let field = "scopeSelector.matchExpressions"
    let expressions = spec["scopeSelector"]?["matchExpressions"]?.elements ?? []
    let texts = expressions.map { GoStruct.text($0, as: .scopeRequirement) }
    // Format and truncate the selector only once, because every error quotes it.
    let selector = FieldError.shortened(
      "{\"MatchExpressions\":[\(texts.joined(separator: ","))]}".utf8)
    for expression in expressions {
      let scope = expression["scopeName"]?.string ?? ""
      checkResources(in: scope, of: spec, field, shown: selector)
      checkClasses(expression, scope, field)
    }
    let named = expressions.compactMap { $0["scopeName"] }
    checkConflicts(among: named, field, scopes.isEmpty ? nil : .array(scopes))
  }

  private mutating func checkClasses(_ expression: Value, _ scope: String, _ field: String) {
    let comparison = expression["operator"]
    let classes = expression["values"]?.elements ?? []
    if Self.classless.contains(scope), comparison != nil, comparison != "Exists" {
      invalid(
        "\(field).operator", comparison,
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
          + "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
          + "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity")
    }
    switch comparison {
    case "In", "NotIn":
      if classes.isEmpty {
        required(
          "\(field).values",
          "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector")
      }
    case "Exists", "DoesNotExist":
      if !classes.isEmpty {
        invalid(
          "\(field).values", .array(classes),
          "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector")
      }
    default: break
    }
  }

  private mutating func checkConflicts(among scopes: [Value], _ field: String, _ value: Value?) {
    for (scope, opposite) in [("BestEffort", "NotBestEffort"), ("Terminating", "NotTerminating")]
    where scopes.contains(.string(scope)) && scopes.contains(.string(opposite)) {
      invalid(field, value, "conflicting scopes")
    }
  }

  /// The standard resources that a quota can limit, by scope.
  private static let limitable: [String: Set<String>] = {
    let ofPods: Set<String> = [
      "cpu", "limits.cpu", "limits.memory", "memory", "pods", "requests.cpu", "requests.memory",
    ]
    return [
      "BestEffort": ["pods"], "CrossNamespacePodAffinity": ofPods, "NotBestEffort": ofPods,
      "NotTerminating": ofPods, "PriorityClass": ofPods, "Terminating": ofPods,
      "VolumeAttributesClass": ["persistentvolumeclaims", "requests.storage"],
    ]
  }()

  /// Checks that a quota limits only resources that its scope supports.
  private mutating func checkResources(
    in scope: String, of spec: Value, _ field: String, shown text: String
  ) {
    guard let limitable = Self.limitable[scope] else { return }
    for member in spec["hard"]?.object?.members ?? []
    where Self.isStandardQuotaResource(member.name) && !limitable.contains(member.name) {
      invalid(field, shown: text, "unsupported scope applied to resource")
    }
  }

  /// Returns whether a name is a standard quota resource, as opposed to an extended resource or a `count/` name.
  private static func isStandardQuotaResource(_ name: String) -> Bool {
    standardResources.contains(name) && name != "storage" || isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
  }
}

extension Cells {
  fileprivate static let resourceQuotaCells: [String: Cell] = [
    "Request": { object, _ in quota(object) { !$0.hasPrefix("limits") } },
    "Limit": { object, _ in quota(object) { $0.hasPrefix("limits") } },
  ]

  private static func quota(_ object: Value, _ isIncluded: (String) -> Bool) -> String {
    (object[path: "status", "hard"]?.object?.members ?? []).filter { isIncluded($0.name) }
      .map {
        "\($0.name): \(object.string("status", "used", $0.name, or: "0"))/\(GoText.text($0.value))"
      }
      .joined(separator: ", ")
  }
}
