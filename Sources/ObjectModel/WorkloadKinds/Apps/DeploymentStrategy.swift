internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct DeploymentStrategy: RolloutStrategy {
  typealias Object = Deployment

  static let traits = KindTraits {
    $0.useOfNameInDNS = "Pod names and hostnames"
    $0.podTemplatePath = (\Deployment.spec.template).fieldNames
    // Annotation changes increment the generation, because a Deployment's annotations are copied to its ReplicaSets.
    $0.generation = .countsChangesAndAnnotations
  }

  static let immutableFields: [Object.Field] = [\.spec.selector]

  func resetFields(for subresource: ByteString) -> [PartialKeyPath<Deployment>]? {
    subresource == "status" ? [\.spec, \.metadata.labels] : nil
  }

  func validateStatus(of object: Deployment, _ checker: inout RuleChecker) {
    checker.checkReplicaCounts(
      \.status.updatedReplicas, \.status.readyReplicas, \.status.availableReplicas, of: object)
    checker.checkCounters(\.status.terminatingReplicas, of: object)
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      DeploymentSpec.self,
      values: [\.replicas: 1, \.revisionHistoryLimit: 10, \.progressDeadlineSeconds: 600]),
    .defaults(AppsV1DeploymentStrategy.self, values: [\.type: "RollingUpdate"]),
    .computedDefaults(AppsV1DeploymentStrategy.self) { strategy, _ in
      guard strategy.type == .rollingUpdate else { return }
      strategy.setDefaults([
        \.rollingUpdate?.maxSurge: "25%", \.rollingUpdate?.maxUnavailable: "25%",
      ])
    },
    .fields(
      DeploymentSpec.self,
      rules: [
        \.replicas: .nonNegative, \.minReadySeconds: .nonNegative,
        \.revisionHistoryLimit: .nonNegative, \.progressDeadlineSeconds: .nonNegative,
      ]),
    .fields(
      AppsV1DeploymentStrategy.self, also: StatefulSetUpdateStrategy.self,
      DaemonSetUpdateStrategy.self, rules: [\.type: .custom]),
    .check(DeploymentSpec.self) { $0.checkDeployment($1) },
  ]
}

extension RuleChecker {
  mutating func checkDeployment(_ spec: DeploymentSpec) {
    checkReplicaSet(spec.as(ReplicaSetSpec.self))
    if let deadline = spec.progressDeadlineSeconds, deadline <= spec.minReadySeconds {
      invalid(\.progressDeadlineSeconds, of: spec, "must be greater than minReadySeconds")
    }
    let strategy = spec.strategy
    let update = strategy.rollingUpdate
    switch strategy.type {
    case .recreate:
      forbid(
        \.strategy.rollingUpdate, of: spec,
        "may not be specified when strategy `type` is 'Recreate'")
    case .rollingUpdate:
      check(\.strategy.rollingUpdate?.maxSurge, of: spec, .intOrPercent)
      check(\.strategy.rollingUpdate?.maxUnavailable, of: spec, .intOrCappedPercent)
      if Self.countsAsZero(update?.maxSurge), Self.countsAsZero(update?.maxUnavailable) {
        invalid(
          \.strategy.rollingUpdate?.maxUnavailable, of: spec, "may not be 0 when `maxSurge` is 0")
      }
    default:
      unsupported(
        \DeploymentSpec.strategy, shown: GoStruct.text(strategy.raw, as: .deploymentStrategy),
        ["Recreate", "RollingUpdate"], badValue: strategy[\.type])
    }
  }
}

extension DeploymentStrategy: TableStrategy {
  static let cells = workloadCells([
    "Ready": { object, _ in "\(object.status.readyReplicas)/\(object.spec.replicas ?? 1)" },
    "Up-to-date": { object, _ in ByteString(object.status.updatedReplicas) },
    "Available": { object, _ in ByteString(object.status.availableReplicas) },
  ])
}
