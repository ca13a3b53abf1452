internal import APIMachinery
internal import Documents
internal import Primitives

struct DeploymentStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apps/Deployment"] }
  var useOfNameInDNS: ByteString? { "Pod names and hostnames" }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var cells: [ByteString: Cell] { Cells.deploymentCells }

  /// Annotation changes increment the generation, because a Deployment's annotations are copied to its ReplicaSets.
  var generation: GenerationPolicy { .countsChangesAndAnnotations }
  var immutableFields: [ImmutableField<Value>] { [.init("spec.selector")] }

  func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    subresource == "status" ? [["spec"], ["metadata", "labels"]] : nil
  }

  func validateStatus(of object: Value) -> [FieldError] {
    validateReplicaCounts(
      of: object, ["replicas", "updatedReplicas", "readyReplicas", "availableReplicas"])
      + validateCounters(of: object, ["terminatingReplicas"])
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    subresource == "status" ? validateCollisionCount(from: old, to: new) : []
  }

  var defaults: DefaultValues {
    [
      "apps.v1.DeploymentSpec": [
        "replicas": 1, "revisionHistoryLimit": 10, "progressDeadlineSeconds": 600,
      ],
      "apps.v1.DeploymentStrategy": ["type": "RollingUpdate"],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "apps.v1.DeploymentStrategy": { strategy, _ in
        defaultRollingUpdate(&strategy, ["maxSurge": "25%", "maxUnavailable": "25%"])
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "apps.v1.DeploymentSpec": [
        "replicas": .nonNegative, "minReadySeconds": .nonNegative,
        "revisionHistoryLimit": .nonNegative, "progressDeadlineSeconds": .nonNegative,
      ],
      "apps.v1.DeploymentStrategy apps.v1.StatefulSetUpdateStrategy apps.v1.DaemonSetUpdateStrategy":
        ["type": .custom],
    ]
  }

  var typeChecks: TypeChecks { ["apps.v1.DeploymentSpec": { $0.checkDeployment($1) }] }
}

extension RuleChecker {
  mutating func checkDeployment(_ spec: Value) {
    checkReplicaSet(spec)
    if let deadline = spec["progressDeadlineSeconds"]?.integerValue,
      deadline <= spec["minReadySeconds"]?.integerValue ?? 0
    {
      invalid("progressDeadlineSeconds", .integer(deadline), "must be greater than minReadySeconds")
    }
    let strategy = spec["strategy"] ?? .emptyObject
    let update = strategy["rollingUpdate"]
    switch strategy["type"]?.string {
    case "Recreate":
      if update != nil {
        forbidden(
          "strategy.rollingUpdate", "may not be specified when strategy `type` is 'Recreate'")
      }
    case "RollingUpdate":
      check(update?["maxSurge"], .intOrPercent, at: "strategy.rollingUpdate.maxSurge")
      check(
        update?["maxUnavailable"], .intOrCappedPercent, at: "strategy.rollingUpdate.maxUnavailable")
      if Self.countsAsZero(update?["maxSurge"]), Self.countsAsZero(update?["maxUnavailable"]) {
        invalid(
          "strategy.rollingUpdate.maxUnavailable", update?["maxUnavailable"],
          "may not be 0 when `maxSurge` is 0")
      }
    default:
      unsupported(
        "strategy", shown: GoStruct.text(strategy, as: .deploymentStrategy),
        ["Recreate", "RollingUpdate"], badValue: strategy["type"])
    }
  }
}

extension Cells {
  fileprivate static let deploymentCells: [ByteString: Cell] = joined(
    template,
    [
      "Ready": { object, _ in readyOfDesired(object) },
      "Up-to-date": { object, _ in ByteString(object.number("status", "updatedReplicas")) },
      "Available": { object, _ in ByteString(object.number("status", "availableReplicas")) },
    ])
}
