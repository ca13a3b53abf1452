internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ResourceQuotaStrategy: SubresourceStrategy {
  typealias Object = ResourceQuota

  static let traits = KindTraits { $0.returnsDeletedObject = true }

  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {
    if Set(old.spec.scopes) == Set(new.spec.scopes) { return }
    checker.immutable(\.spec.scopes, of: old, and: new)
  }

  func validateStatus(of quota: ResourceQuota, _ checker: inout RuleChecker) {
    checker.checkQuotaAmounts(quota.status.hard, at: \ResourceQuota.status.hard)
    checker.checkQuotaAmounts(quota.status.used, at: \ResourceQuota.status.used)
  }

  func warnings(for quota: ResourceQuota, replacing old: ResourceQuota?) -> [ByteString] {
    guard old == nil else { return [] }
    let hard = quota.spec.hard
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

  static let typeRules: [TypeRule] = [
    .fields(ScopedResourceSelectorRequirement.self, replacesSchema: true),
    .check(ResourceQuotaSpec.self) { checker, spec in
      checker.checkQuotaAmounts(spec.hard, at: \ResourceQuotaSpec.hard)
      checker.checkScopes(ofQuota: spec)
    },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkQuotaAmounts(_ amounts: MapView<Value>, at list: AnyKeyPath) {
    for (name, amount) in amounts {
      let field = "\(list)[\(name)]"
      checkResourceName(name, .any, at: field)
      if !name.contains("/"), !Self.isStandardQuotaResource(name) {
        invalid(field, .string(name), "must be a standard resource for quota")
      }
      checkQuantity(amount, of: name, at: field)
    }
  }

  /// The scopes that take no values, and so allow only the operator `Exists`.
  private static let classless: Set<ByteString> = [
    "BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating", "Terminating",
  ]

  mutating func checkScopes(ofQuota spec: ResourceQuotaSpec) {
    let (list, shown) = (\ResourceQuotaSpec.scopes, FieldError.text(spec.scopes.raw))
    for scope in spec.scopes {
      if Self.limitable[scope] == nil { invalid(list, shown: shown, "unsupported scope") }
      checkResources(in: scope, of: spec, list, shown: shown)
    }
    checkConflicts(among: spec.scopes.values, list, spec[list])

    let field = \ResourceQuotaSpec.scopeSelector?.matchExpressions
    let expressions = spec.scopeSelector?.matchExpressions ?? []
    let texts = expressions.map { GoStruct.text($0.raw, as: .scopeRequirement) }
    // Format and truncate the selector only once, because every error quotes it.
    let selector = FieldError.shortened(
      "{\"MatchExpressions\":[\(texts.joined(separator: ","))]}".utf8)
    for expression in expressions {
      let scope = expression.scopeName.rawValue
      inside(field) { checker in
        if Self.limitable[scope] == nil {
          checker.invalid(\.scopeName, of: expression, "unsupported scope")
        }
        checker.checkResources(in: scope, of: spec, "", shown: selector)
        checker.checkClasses(expression)
      }
    }
    checkConflicts(among: expressions.map(\.scopeName.raw), field, spec[list])
  }

  private mutating func checkClasses(_ expression: ScopedResourceSelectorRequirement) {
    if Self.classless.contains(expression.scopeName.rawValue), expression.operator != .exists {
      invalid(
        \.operator, of: expression,
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
          + "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
          + "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity")
    }
    switch expression.operator {
    case .in, .notIn:
      require(
        \.values, of: expression,
        "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector")
    case .exists, .doesNotExist:
      if !expression.values.isEmpty {
        invalid(
          \.values, of: expression,
          "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector")
      }
    default: invalid(\.operator, of: expression, "not a valid selector operator")
    }
  }

  private mutating func checkConflicts(among scopes: [Value], _ field: AnyKeyPath, _ value: Value?)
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
    in scope: ByteString, of spec: ResourceQuotaSpec, _ field: any FieldName, shown text: ByteString
  ) {
    guard let limitable = Self.limitable[scope] else { return }
    for (name, _) in spec.hard
    where Self.isStandardQuotaResource(name) && !limitable.contains(name) {
      invalid(field, shown: text, "unsupported scope applied to resource")
    }
  }

  /// Returns whether a name is a standard quota resource, as opposed to an extended resource or a `count/` name.
  private static func isStandardQuotaResource(_ name: ByteString) -> Bool {
    standardResources.contains(name) && name != "storage" || isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
  }
}

extension ResourceQuotaStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ResourceQuota>] = [
    "Request": { quota, _ in usage(quota.status) { !$0.hasPrefix("limits") } },
    "Limit": { quota, _ in usage(quota.status) { $0.hasPrefix("limits") } },
  ]

  private static func usage(_ status: ResourceQuotaStatus, _ isIncluded: (ByteString) -> Bool)
    -> ByteString
  {
    status.hard.filter { isIncluded($0.key) }
      .map { "\($0.key): \(status.used.raw.string($0.key, or: "0"))/\(GoText.text($0.value))" }
      .joined(separator: ", ")
  }
}
