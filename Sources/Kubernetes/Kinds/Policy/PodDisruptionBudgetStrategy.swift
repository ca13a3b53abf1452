internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct PodDisruptionBudgetStrategy: SubresourceStrategy, RequestStrategy {
  typealias Object = PodDisruptionBudget

  var kinds: [ByteString] { ["policy/PodDisruptionBudget"] }

  var traits: KindTraits {
    KindTraits {
      $0.allowsUnconditionalUpdate = false
      $0.generation = .countsChanges
      $0.nameRule = .pathSegment
      $0.finalizerDomains = .optional
    }
  }

  func validatesMetadataLast(in apiVersion: ByteString) -> Bool { true }

  func validateStatus(of object: PodDisruptionBudget) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.checkConditions(\.status.conditions, of: object)
      for field in [
        \Object.status.disruptionsAllowed, \.status.currentHealthy, \.status.desiredHealthy,
        \.status.expectedPods,
      ] {
        checker.check(field, of: object, .nonNegative)
      }
    }
  }

  var typeRules: [TypeRule] {
    [
      .fields(
        PodDisruptionBudgetSpec.self,
        rules: [
          \.minAvailable: .intOrCappedPercent, \.maxUnavailable: .intOrCappedPercent,
          \.unhealthyPodEvictionPolicy: .custom,
        ]),
      .check(PodDisruptionBudgetSpec.self) { $0.checkBudget($1) },
    ]
  }
}

extension RuleChecker {
  mutating func checkBudget(_ spec: PodDisruptionBudgetSpec) {
    if spec.minAvailable != nil, spec.maxUnavailable != nil {
      invalid(
        "", shown: GoStruct.text(spec.raw, as: .disruptionBudget),
        "minAvailable and maxUnavailable cannot be both set")
    }
    allowChoice(\.unhealthyPodEvictionPolicy, of: spec, ["AlwaysAllow", "IfHealthyBudget"])
  }
}

extension PodDisruptionBudgetStrategy: TableStrategy {
  var cells: [ByteString: CellOf<PodDisruptionBudget>] {
    [
      "Min Available": { object, _ in object.spec.printed(\.minAvailable, or: "N/A") },
      "Max Unavailable": { object, _ in object.spec.printed(\.maxUnavailable, or: "N/A") },
      "Allowed Disruptions": { object, _ in ByteString(object.status.disruptionsAllowed) },
    ]
  }
}
