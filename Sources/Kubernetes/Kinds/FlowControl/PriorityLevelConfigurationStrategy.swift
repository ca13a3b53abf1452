internal import Documents

struct PriorityLevelConfigurationStrategy: ResourceStrategy {
  var kinds: [String] { ["flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration"] }
  var statusWritesMetadata: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.priorityLevelConfigurationCells }

  var defaults: DefaultValues {
    [
      "flowcontrol.v1.LimitedPriorityLevelConfiguration": [
        "nominalConcurrencyShares": 30, "lendablePercent": 0,
      ],
      "flowcontrol.v1.ExemptPriorityLevelConfiguration": [
        "nominalConcurrencyShares": 0, "lendablePercent": 0,
      ],
      "flowcontrol.v1.QueuingConfiguration": [
        "queues": 64, "handSize": 8, "queueLengthLimit": 50,
      ],
    ]
  }

  var fieldRules: FieldRules {
    [
      "flowcontrol.v1.LimitResponse": ["type": .alwaysOneOf(["Queue", "Reject"])],
      "flowcontrol.v1.PriorityLevelConfigurationSpec": [
        "type": .alwaysOneOf(["Exempt", "Limited"])
      ],
    ]
  }

  var typeRules: TypeChecks {
    ["flowcontrol.v1.PriorityLevelConfigurationSpec": { $0.checkPriorityLevel($1) }]
  }
}

extension RuleChecker {
  mutating func checkPriorityLevel(_ spec: Value) {
    let isExempt = spec["type"] == "Exempt"
    if isExempt != (root[path: "metadata", "name"] == "exempt") {
      invalid("type", spec["type"], "must be 'Exempt' if and only if `name` is 'exempt'")
    }
    if spec["type"] == "Limited", spec["limited"] == nil {
      required("limited", "must not be empty when type is Limited")
    }
  }
}

extension Cells {
  fileprivate static let priorityLevelConfigurationCells: [String: Cell] = [
    "Type": { object, _ in object.string("spec", "type") },
    "NominalConcurrencyShares": { object, _ in
      object.string(
        "spec", "limited", "nominalConcurrencyShares",
        or: object.string("spec", "exempt", "nominalConcurrencyShares", or: none))
    },
    "Queues": { object, _ in queuing(object, "queues") },
    "HandSize": { object, _ in queuing(object, "handSize") },
    "QueueLengthLimit": { object, _ in queuing(object, "queueLengthLimit") },
  ]

  private static func queuing(_ object: Value, _ field: String) -> String {
    object.string("spec", "limited", "limitResponse", "queuing", field, or: none)
  }
}
