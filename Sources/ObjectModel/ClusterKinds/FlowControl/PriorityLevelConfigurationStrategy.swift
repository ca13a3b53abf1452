internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PriorityLevelConfigurationStrategy: SubresourceStrategy {
  typealias Object = PriorityLevelConfiguration

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.generation = .countsChanges
  }

  func validateStatus(of level: PriorityLevelConfiguration, _ checker: inout RuleChecker) {
    FlowSchemaStrategy().validateStatus(of: level.as(FlowSchema.self), &checker)
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      LimitedPriorityLevelConfiguration.self,
      values: [\.nominalConcurrencyShares: 30, \.lendablePercent: 0]),
    .defaults(
      ExemptPriorityLevelConfiguration.self,
      values: [\.nominalConcurrencyShares: 0, \.lendablePercent: 0]),
    .defaults(
      QueuingConfiguration.self, values: [\.queues: 64, \.handSize: 8, \.queueLengthLimit: 50]),
    .fields(LimitResponse.self, rules: [\.type: .custom]),
    .fields(
      PriorityLevelConfigurationSpec.self, rules: [\.type: .alwaysOneOf(["Exempt", "Limited"])]),
    .check(PriorityLevelConfigurationSpec.self) { $0.checkPriorityLevel($1) },
  ]
}

extension RuleChecker {
  private typealias Limited = LimitedPriorityLevelConfiguration

  mutating func checkPriorityLevel(_ spec: PriorityLevelConfigurationSpec) {
    let isExempt = spec.type == "Exempt"
    if isExempt != (root.metadata.name == "exempt") {
      invalid(\.type, of: spec, "must be 'Exempt' if and only if `name` is 'exempt'")
    }
    if isExempt {
      forbid(\.limited, of: spec, "must be nil if the type is not Limited")
      ifSet(\.exempt, of: spec) { $0.checkConcurrencyShares($1.as(Limited.self)) }
    } else if spec.type == "Limited" {
      forbid(\.exempt, of: spec, "must be nil if the type is Limited")
      require(\.limited, of: spec, "must not be empty when type is Limited")
      ifSet(\.limited, of: spec) { checker, limited in
        checker.checkConcurrencyShares(limited)
        checker.ifSet(\.limitResponse, of: limited) { $0.checkLimitResponse($1) }
      }
    }
  }

  private mutating func checkConcurrencyShares(_ level: Limited) {
    let rule = "must be a non-negative integer"
    check(\.nominalConcurrencyShares, of: level, min: 0, rule)
    check(\.borrowingLimitPercent, of: level, min: 0, "if specified, \(rule)")
    check(\.lendablePercent, of: level, .within(0, 100))
  }

  private mutating func checkLimitResponse(_ response: LimitResponse) {
    check(\.type, of: response, .alwaysOneOf(["Queue", "Reject"]))
    switch (response.type, response.queuing) {
    case ("Reject", _?):
      forbidden(\LimitResponse.queuing, "must be nil if limited.limitResponse.type is not Limited")
    case ("Queue", nil):
      required(\LimitResponse.queuing, "must not be empty if limited.limitResponse.type is Limited")
    case ("Queue", _?): ifSet(\.queuing, of: response) { $0.checkQueuing($1) }
    default: break
    }
  }

  private mutating func checkQueuing(_ queuing: QueuingConfiguration) {
    for field in [\QueuingConfiguration.queueLengthLimit, \.queues, \.handSize]
    where queuing.number(field) <= 0 {
      invalid(field, of: queuing, "must be positive")
    }
    let (queues, hand) = (queuing.queues, queuing.handSize)
    check(\.queues, of: queuing, max: 10_000_000, "must not be greater than 10000000")
    guard hand > 0 else { return }
    // Shuffle sharding picks a hand of queues from 60 bits of a hash. Two queues or more exceed that within 61 draws.
    let hands = (0..<min(hand, 61)).reduce(1.0) { product, _ in product * Double(queues) }
    if hand > queues {
      invalid(\.handSize, of: queuing, "should not be greater than queues (\(queues))")
    } else if hands > 0x1p60 {
      invalid(
        \.handSize, of: queuing,
        "required entropy bits of deckSize \(queues) and handSize \(hand) should not be greater than 60"
      )
    }
  }
}

extension PriorityLevelConfigurationStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<PriorityLevelConfiguration>] = [
    "Type": { level, _ in level.spec.type },
    "NominalConcurrencyShares": { level, _ in
      let shares =
        level.spec.limited?.nominalConcurrencyShares
        ?? level.spec.exempt?.nominalConcurrencyShares
      return shares.map { ByteString($0) } ?? Cells.none
    },
    "Queues": { level, _ in queuing(level, \.queues) },
    "HandSize": { level, _ in queuing(level, \.handSize) },
    "QueueLengthLimit": { level, _ in queuing(level, \.queueLengthLimit) },
  ]

  private static func queuing(_ level: Object, _ field: QueuingConfiguration.Field) -> ByteString {
    level.spec.limited?.limitResponse.queuing?.text(field, or: Cells.none) ?? Cells.none
  }
}
