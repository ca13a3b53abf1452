internal import APIMachinery
internal import Documents
internal import Primitives

struct PriorityClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["scheduling.k8s.io/PriorityClass"] }
  var cells: [ByteString: Cell] { Cells.priorityClassCells }
  var generation: GenerationPolicy { .constant }
  var immutableFields: [ImmutableField<Value>] {
    [.init("value", .forbidden), .init("preemptionPolicy")]
  }

  var defaults: DefaultValues {
    ["scheduling.v1.PriorityClass": ["preemptionPolicy": "PreemptLowerPriority"]]
  }

  var fieldRules: FieldRules { ["scheduling.v1.PriorityClass": ["preemptionPolicy": .custom]] }
  var typeChecks: TypeChecks { ["scheduling.v1.PriorityClass": { $0.checkPriority($1) }] }
}

extension RuleChecker {
  mutating func checkPriority(_ priority: Value) {
    // Updates are checked only for changes of the value and the policy.
    guard isNew else { return }
    check(ifSet: "preemptionPolicy", of: priority, .present)
    check(
      priority["preemptionPolicy"], .oneOf(["PreemptLowerPriority", "Never"]),
      at: "preemptionPolicy")
    let name = priority[path: "metadata", "name"]?.string ?? ""
    let value = priority["value"]?.integerValue ?? 0
    let known = ["system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000]
    if name.hasPrefix("system-") {
      if known[name] != Int(value) || priority["globalDefault"] == true {
        let reason =
          switch known[name] {
          case nil: "\(name) is not a known system priority class"
          case Int(value): "globalDefault of \(name) PriorityClass must be false"
          case let wanted?: "value of \(name) PriorityClass must be \(wanted)"
          }
        forbidden(
          "metadata.name",
          "priority class names with 'system-' prefix are reserved for system use only. error: "
            + reason)
      }
    } else if value > 1_000_000_000 {
      forbidden("value", "maximum allowed value of a user defined priority is 1000000000")
    }
  }
}

extension Cells {
  fileprivate static let priorityClassCells: [ByteString: Cell] = [
    "Value": { object, _ in ByteString(object.number("value")) },
    "Global-Default": { object, _ in boolValue(object["globalDefault"], or: false) },
    "PreemptionPolicy": { object, _ in object.string("preemptionPolicy", or: "PreemptLowerPriority")
    },
  ]
}
