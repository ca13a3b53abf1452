internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PriorityClassStrategy: ResourceStrategy {
  typealias Object = PriorityClass

  static let traits = KindTraits { $0.generation = .constant }

  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {
    if old[\.value] != new[\.value] {
      checker.forbidden(\Object.value, "may not be changed in an update.")
    }
    checker.immutable(\.preemptionPolicy, of: old, and: new)
  }

  static let typeRules: [TypeRule] = [
    .defaults(PriorityClass.self, values: [\.preemptionPolicy: "PreemptLowerPriority"]),
    .fields(PriorityClass.self, rules: [\.preemptionPolicy: .custom]),
    .check(PriorityClass.self) { $0.checkPriority($1) },
  ]
}

extension RuleChecker {
  mutating func checkPriority(_ priority: PriorityClass) {
    // Updates are checked only for changes of the value and the policy.
    guard isNew else { return }
    check(ifSet: \.preemptionPolicy, of: priority, .present)
    check(\.preemptionPolicy, of: priority, .oneOf(["PreemptLowerPriority", "Never"]))
    let (name, value) = (priority.metadata.name, priority.value)
    let known = ["system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000]
    if name.hasPrefix("system-") {
      if known[name] != Int(value) || priority.globalDefault {
        let reason =
          switch known[name] {
          case nil: "\(name) is not a known system priority class"
          case Int(value): "globalDefault of \(name) PriorityClass must be false"
          case let wanted?: "value of \(name) PriorityClass must be \(wanted)"
          }
        forbidden(
          \PriorityClass.metadata.name,
          "priority class names with 'system-' prefix are reserved for system use only. error: "
            + reason)
      }
    } else if value > 1_000_000_000 {
      forbidden(
        \PriorityClass.value, "maximum allowed value of a user defined priority is 1000000000")
    }
  }
}

extension PriorityClassStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<PriorityClass>] = [
    "Value": { object, _ in ByteString(object.value) },
    "Global-Default": { object, _ in ByteString(object.globalDefault) },
    "PreemptionPolicy": { object, _ in
      object.text(\.preemptionPolicy, or: "PreemptLowerPriority")
    },
  ]
}
