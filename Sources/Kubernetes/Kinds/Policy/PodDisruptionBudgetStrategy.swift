internal import APIMachinery
internal import Documents

struct PodDisruptionBudgetStrategy: ResourceStrategy {
  var kinds: [String] { ["policy/PodDisruptionBudget"] }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.podDisruptionBudgetCells }

  var fieldRules: FieldRules {
    [
      "policy.v1.PodDisruptionBudgetSpec": [
        "minAvailable": .intOrCappedPercent, "maxUnavailable": .intOrCappedPercent,
      ]
    ]
  }

  var typeRules: TypeChecks { ["policy.v1.PodDisruptionBudgetSpec": { $0.checkBudget($1) }] }
}

extension RuleChecker {
  mutating func checkBudget(_ spec: Value) {
    if spec["minAvailable"] != nil, spec["maxUnavailable"] != nil {
      invalid(
        "", shown: GoStruct.text(spec, as: .disruptionBudget),
        "minAvailable and maxUnavailable cannot be both set")
    }
  }
}

extension Cells {
  fileprivate static let podDisruptionBudgetCells: [String: Cell] = [
    "Min Available": { object, _ in object.string("spec", "minAvailable", or: "N/A") },
    "Max Unavailable": { object, _ in object.string("spec", "maxUnavailable", or: "N/A") },
    "Allowed Disruptions": { object, _ in String(object.number("status", "disruptionsAllowed")) },
  ]
}
