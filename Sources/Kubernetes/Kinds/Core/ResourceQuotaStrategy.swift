internal import APIMachinery
internal import Documents
internal import Primitives

struct ResourceQuotaStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/ResourceQuota"] }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.resourceQuotaCells }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    if Set(old.list("spec", "scopes")) == Set(new.list("spec", "scopes")) { return [] }
    return [ImmutableField("spec.scopes").error(new[path: "spec", "scopes"])]
  }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      for list in ["hard", "used"] {
        checker.checkQuotaAmounts(object[path: "status", list], at: "status.\(list)")
      }
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    guard isNew, let hard = object[path: "spec", "hard"] else { return [] }
    return ["cpu", "memory", "ephemeral-storage"].compactMap { name in
      let isBare = hard["requests.\(name)"] == nil && name != "ephemeral-storage"
      let requested = isBare ? name : "requests.\(name)"
      guard let request = hard[requested], let limit = hard["limits.\(name)"],
        request.quantityValue > limit.quantityValue
      else { return nil }
      return "ResourceQuota \(requested) (\(request.string ?? "")) should be less than "
        + "limits.\(name) (\(limit.string ?? ""))"
    }
  }

  var fieldRules: FieldRules { ["core.v1.ScopedResourceSelectorRequirement": ["*": .custom]] }

  var typeChecks: TypeChecks {
    [
      "core.v1.ResourceQuotaSpec": { checker, spec in
        checker.checkQuotaAmounts(spec["hard"], at: "hard")
        checker.checkScopes(ofQuota: spec)
      }
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkQuotaAmounts(_ amounts: Value?, at list: ByteString) {
    for member in amounts?.object?.members ?? [] {
      let (name, field) = (member.name, "\(list)[\(member.name)]")
      checkResourceName(name, .any, at: field)
      if !name.contains("/"), !Self.isStandardQuotaResource(name) {
        invalid(field, .string(name), "must be a standard resource for quota")
      }
      checkQuantity(member.value, of: name, at: field)
    }
  }

  /// The scopes that take no values, and so allow only the operator `Exists`.
  private static let classless: Set<ByteString> = [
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
      if Self.limitable[scope] == nil {
        invalid("\(field).scopeName", .string(scope), "unsupported scope")
      }
      checkResources(in: scope, of: spec, field, shown: selector)
      checkClasses(expression, scope, field)
    }
    let named = expressions.compactMap { $0["scopeName"] }
    checkConflicts(among: named, field, scopes.isEmpty ? nil : .array(scopes))
  }

  private mutating func checkClasses(_ expression: Value, _ scope: ByteString, _ field: ByteString)
  {
    let comparison = expression["operator"]
    let classes = expression["values"]?.elements ?? []
    if Self.classless.contains(scope), comparison != "Exists" {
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
    default: invalid("\(field).operator", comparison, "not a valid selector operator")
    }
  }

  private mutating func checkConflicts(among scopes: [Value], _ field: ByteString, _ value: Value?)
  {
    for (scope, opposite) in [("BestEffort", "NotBestEffort"), ("Terminating", "NotTerminating")]
    where scopes.contains(.string(scope)) && scopes.contains(.string(opposite)) {
      invalid(field, value, "conflicting scopes")
    }
  }

  /// The standard resources that a quota can limit, by scope.
  private static let limitable: [ByteString: Set<ByteString>] = {
    let ofPods: Set<ByteString> = [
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
    in scope: ByteString, of spec: Value, _ field: ByteString, shown text: ByteString
  ) {
    guard let limitable = Self.limitable[scope] else { return }
    for member in spec["hard"]?.object?.members ?? []
    where Self.isStandardQuotaResource(member.name) && !limitable.contains(member.name) {
      invalid(field, shown: text, "unsupported scope applied to resource")
    }
  }

  /// Returns whether a name is a standard quota resource, as opposed to an extended resource or a `count/` name.
  private static func isStandardQuotaResource(_ name: ByteString) -> Bool {
    standardResources.contains(name) && name != "storage" || isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
  }
}

extension Cells {
  fileprivate static let resourceQuotaCells: [ByteString: Cell] = [
    "Request": { object, _ in quota(object) { !$0.hasPrefix("limits") } },
    "Limit": { object, _ in quota(object) { $0.hasPrefix("limits") } },
  ]

  private static func quota(_ object: Value, _ isIncluded: (ByteString) -> Bool) -> ByteString {
    (object[path: "status", "hard"]?.object?.members ?? []).filter { isIncluded($0.name) }
      .map {
        "\($0.name): \(object.string("status", "used", $0.name, or: "0"))/\(GoText.text($0.value))"
      }
      .joined(separator: ", ")
  }
}
