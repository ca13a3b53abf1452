internal import APIMachinery
internal import Documents
internal import Primitives

struct PriorityLevelConfigurationStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration"] }
  var statusWritesMetadata: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.priorityLevelConfigurationCells }

  func validateStatus(of object: Value) -> [FieldError] { validateFlowConditions(of: object) }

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
      "flowcontrol.v1.LimitResponse": ["type": .custom],
      "flowcontrol.v1.PriorityLevelConfigurationSpec": [
        "type": .alwaysOneOf(["Exempt", "Limited"])
      ],
    ]
  }

  var typeChecks: TypeChecks {
    ["flowcontrol.v1.PriorityLevelConfigurationSpec": { $0.checkPriorityLevel($1) }]
  }
}

extension RuleChecker {
  mutating func checkPriorityLevel(_ spec: Value) {
    let isExempt = spec["type"] == "Exempt"
    if isExempt != (root[path: "metadata", "name"] == "exempt") {
      invalid("type", spec["type"], "must be 'Exempt' if and only if `name` is 'exempt'")
    }
    if isExempt {
      if spec["limited"] != nil { forbidden("limited", "must be nil if the type is not Limited") }
      ifSet("exempt", of: spec) { $0.checkConcurrencyShares($1) }
    } else if spec["type"] == "Limited" {
      if spec["exempt"] != nil { forbidden("exempt", "must be nil if the type is Limited") }
      if spec["limited"] == nil { required("limited", "must not be empty when type is Limited") }
      ifSet("limited", of: spec) { checker, limited in
        checker.checkConcurrencyShares(limited)
        checker.ifSet("limitResponse", of: limited) { $0.checkLimitResponse($1) }
      }
    }
  }

  private mutating func checkConcurrencyShares(_ level: Value) {
    for (field, prefix) in [
      ("nominalConcurrencyShares", ""), ("borrowingLimitPercent", "if specified, "),
    ]
    where level.number(field) < 0 {
      invalid(field, level[field], prefix + "must be a non-negative integer")
    }
    check(level["lendablePercent"], .within(0, 100), at: "lendablePercent")
  }

  private mutating func checkLimitResponse(_ response: Value) {
    check(response["type"], .alwaysOneOf(["Queue", "Reject"]), at: "type")
    switch (response.string("type"), response["queuing"]) {
    case ("Reject", _?):
      forbidden("queuing", "must be nil if limited.limitResponse.type is not Limited")
    case ("Queue", nil):
      required("queuing", "must not be empty if limited.limitResponse.type is Limited")
    case ("Queue", _?): ifSet("queuing", of: response) { $0.checkQueuing($1) }
    default: break
    }
  }

  private mutating func checkQueuing(_ queuing: Value) {
    for field in ["queueLengthLimit", "queues", "handSize"] where queuing.number(field) <= 0 {
      invalid(field, queuing[field], "must be positive")
    }
    let (queues, hand) = (queuing.number("queues"), queuing.number("handSize"))
    if queues > 10_000_000 {
      invalid("queues", .integer(queues), "must not be greater than 10000000")
    }
    guard hand > 0 else { return }
    // Shuffle sharding picks a hand of queues from 60 bits of a hash. Two queues or more exceed that within 61 draws.
    let hands = (0..<min(hand, 61)).reduce(1.0) { product, _ in product * Double(queues) }
    if hand > queues {
      invalid("handSize", .integer(hand), "should not be greater than queues (\(queues))")
    } else if hands > 0x1p60 {
      invalid(
        "handSize", .integer(hand),
        "required entropy bits of deckSize \(queues) and handSize \(hand) should not be greater than 60"
      )
    }
  }
}

extension Cells {
  fileprivate static let priorityLevelConfigurationCells: [ByteString: Cell] = [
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

  private static func queuing(_ object: Value, _ field: ByteString) -> ByteString {
    object.string("spec", "limited", "limitResponse", "queuing", field, or: none)
  }
}
