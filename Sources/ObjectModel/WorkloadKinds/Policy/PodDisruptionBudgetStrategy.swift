internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PodDisruptionBudgetStrategy: SubresourceStrategy, RequestStrategy {
  typealias Object = PodDisruptionBudget

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.generation = .countsChanges
    $0.nameRule = .pathSegment
    $0.finalizerDomains = .optional
  }

  func validatesMetadataLast(in apiVersion: ByteString) -> Bool { true }

  func validateStatus(of object: PodDisruptionBudget, _ checker: inout RuleChecker) {
    checker.checkConditions(\.status.conditions, of: object)
    checker.checkCounters(
      \.status.disruptionsAllowed, \.status.currentHealthy, \.status.desiredHealthy,
      \.status.expectedPods, of: object)
  }

  static let typeRules: [TypeRule] = [
    .fields(
      PodDisruptionBudgetSpec.self,
      rules: [
        \.minAvailable: .intOrCappedPercent, \.maxUnavailable: .intOrCappedPercent,
        \.unhealthyPodEvictionPolicy: .custom,
      ]),
    .check(PodDisruptionBudgetSpec.self) { $0.checkBudget($1) },
  ]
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
  static let cells: [ByteString: CellOf<PodDisruptionBudget>] = [
    "Min Available": { object, _ in object.spec.text(\.minAvailable, or: "N/A") },
    "Max Unavailable": { object, _ in object.spec.text(\.maxUnavailable, or: "N/A") },
    "Allowed Disruptions": { object, _ in ByteString(object.status.disruptionsAllowed) },
  ]
}
