internal import APIMachinery
internal import Documents
internal import Primitives

struct PodDisruptionBudgetStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["policy/PodDisruptionBudget"] }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.podDisruptionBudgetCells }
  var nameRule: NameRules.Rule { .pathSegment }
  var finalizerDomains: FinalizerDomains { .optional }
  func validatesMetadataLast(in apiVersion: ByteString) -> Bool { true }

  func validateStatus(of object: Value) -> [FieldError] {
    let status = object["status"] ?? .emptyObject
    return RuleChecker.collect(object) { checker in
      checker.inside(.field("status")) { checker in
        checker.checkConditions(of: status)
        for field in ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] {
          checker.check(status[field], .nonNegative, at: field)
        }
      }
    }
  }

  var fieldRules: FieldRules {
    [
      "policy.v1.PodDisruptionBudgetSpec": [
        "minAvailable": .intOrCappedPercent, "maxUnavailable": .intOrCappedPercent,
        "unhealthyPodEvictionPolicy": .custom,
      ]
    ]
  }

  var typeChecks: TypeChecks { ["policy.v1.PodDisruptionBudgetSpec": { $0.checkBudget($1) }] }
}

extension RuleChecker {
  mutating func checkBudget(_ spec: Value) {
    if spec["minAvailable"] != nil, spec["maxUnavailable"] != nil {
      invalid(
        "", shown: GoStruct.text(spec, as: .disruptionBudget),
        "minAvailable and maxUnavailable cannot be both set")
    }
    check(
      ifSet: "unhealthyPodEvictionPolicy", of: spec,
      .alwaysOneOf(["AlwaysAllow", "IfHealthyBudget"]))
  }
}

extension Cells {
  fileprivate static let podDisruptionBudgetCells: [ByteString: Cell] = [
    "Min Available": { object, _ in object.string("spec", "minAvailable", or: "N/A") },
    "Max Unavailable": { object, _ in object.string("spec", "maxUnavailable", or: "N/A") },
    "Allowed Disruptions": { object, _ in ByteString(object.number("status", "disruptionsAllowed"))
    },
  ]
}
