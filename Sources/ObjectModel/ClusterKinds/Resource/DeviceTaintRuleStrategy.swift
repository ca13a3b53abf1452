internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKindRules
internal import KeelsonPrimitives

struct DeviceTaintRuleStrategy: SubresourceStrategy, TableStrategy {
  typealias Object = DeviceTaintRule

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.generation = .countsChanges
    $0.returnsDeletedObject = true
    $0.statusWritesMetadata = false
  }

  static let cells: [ByteString: CellOf<Object>] = [
    "Key": { rule, _ in rule.spec.taint.key },
    "Value": { rule, _ in rule.spec.taint.value },
    "Effect": { rule, _ in rule.spec.taint.effect.rawValue },
    "TimeAdded": { rule, context in rule.spec.taint.timeAdded.map(context.age) ?? "" },
  ]

  func withOwnedDefaults(_ rule: Object, now: ByteString) -> Object {
    rule.spec.taint.timeAdded == nil ? rule.changed { $0.spec.taint.timeAdded = now } : rule
  }

  func prepareForCreate(_ rule: inout Object, now: ByteString) {
    // A webhook may have removed the time.
    rule = withOwnedDefaults(rule, now: now)
  }

  /// Tolerations count from `timeAdded`, so a new effect starts a new period.
  func prepareForUpdate(_ rule: inout Object, from old: Object, now: ByteString) {
    let (taint, stored) = (rule.spec.taint, old.spec.taint)
    if taint.timeAdded == nil
      || taint.effect != stored.effect && taint.timeAdded == stored.timeAdded
    {
      rule.spec.taint.timeAdded = now
    }
  }

  func validateStatus(of rule: Object, _ checker: inout RuleChecker) {
    checker.checkConditions(\.status.conditions, of: rule)
    checker.limit(\.status.conditions, of: rule, items: 8)
  }

  static let typeRules: [TypeRule] = [
    .check(DeviceTaintRuleSpec.self) { checker, spec in
      checker.ifSet(\.deviceSelector, of: spec) { checker, selector in
        checker.ifSet(\.driver, of: selector) { $0.checkDriverName($1, at: "") }
        if selector.pool != nil { checker.checkPoolName(\.pool, of: selector) }
        checker.check(ifSet: \.device, of: selector, .alwaysLabel)
      }
      checker.inside(\DeviceTaintRuleSpec.taint) { $0.checkDeviceTaint(spec.taint) }
    }
  ]
}
