internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct StatefulSetStrategy: RolloutStrategy {
  typealias Object = StatefulSet

  static let traits = KindTraits {
    $0.generation = .countsChanges
    $0.nameRule = .label
    $0.podTemplatePath = (\StatefulSet.spec.template).fieldNames
  }

  func validateUpdate(from old: StatefulSet, to new: StatefulSet, _ checker: inout RuleChecker) {
    let changeable: [PartialKeyPath<StatefulSetSpec>] = [
      \.replicas, \.ordinals, \.template, \.updateStrategy, \.revisionHistoryLimit,
      \.persistentVolumeClaimRetentionPolicy, \.minReadySeconds,
    ]
    let changed = old.spec.changedFields(in: new.spec, except: changeable)
    if changed.isEmpty { return }
    checker.forbidden(
      \StatefulSet.spec,
      "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
        + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
        + "'minReadySeconds' are forbidden", changed: changed)
  }

  func validateStatus(of object: StatefulSet, _ checker: inout RuleChecker) {
    checker.checkReplicaCounts(
      \.status.readyReplicas, \.status.currentReplicas, \.status.updatedReplicas, of: object)
    let (field, count) = (\Object.status.availableReplicas, object.status.availableReplicas)
    checker.checkCounters(field, of: object)
    for bound in [\Object.status.replicas, \.status.readyReplicas]
    where count > object.number(bound) {
      checker.invalid(field, count.raw, "cannot be greater than \(bound)")
    }
  }

  func warnings(for object: StatefulSet, replacing old: StatefulSet?) -> [ByteString] {
    if object.spec.revisionHistoryLimit ?? 0 >= 0 { return [] }
    return [
      "\(\Object.spec.revisionHistoryLimit): a negative value retains all historical revisions; a value >= 0 is recommended"
    ]
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      StatefulSetSpec.self,
      values: [
        \.replicas: 1, \.revisionHistoryLimit: 10, \.podManagementPolicy: "OrderedReady",
        \.persistentVolumeClaimRetentionPolicy: .emptyObject,
      ]),
    .defaults(
      StatefulSetPersistentVolumeClaimRetentionPolicy.self,
      values: [\.whenDeleted: "Retain", \.whenScaled: "Retain"]),
    .computedDefaults(StatefulSetUpdateStrategy.self) { strategy, _ in
      // An explicit type without `rollingUpdate` stays as it is.
      if strategy[\.type] != nil, strategy.rollingUpdate == nil { return }
      strategy.setDefaults([\.type: "RollingUpdate"])
      if strategy.type == .rollingUpdate {
        strategy.setDefaults([\.rollingUpdate?.partition: 0, \.rollingUpdate?.maxUnavailable: 1])
      }
    },
    .computedDefaults(StatefulSetSpec.self, inputs: [\.volumeClaimTemplates]) { set, _ in
      // kube-apiserver's responses have these fields in the claim templates.
      set.volumeClaimTemplates.updateEach {
        ($0.apiVersion, $0.kind) = ("v1", "PersistentVolumeClaim")
      }
    },
    .fields(StatefulSetUpdateStrategy.self, rules: [\.type: .custom]),
    .fields(StatefulSetOrdinals.self, rules: [\.start: .nonNegative]),
    .fields(
      StatefulSetSpec.self,
      rules: [
        \.replicas: .nonNegative, \.minReadySeconds: .nonNegative, \.podManagementPolicy: .custom,
        \.serviceName: .custom,
      ]),
    .fields(
      StatefulSetPersistentVolumeClaimRetentionPolicy.self,
      rules: [
        \.whenDeleted: .oneOf(["Retain", "Delete"]), \.whenScaled: .oneOf(["Retain", "Delete"]),
      ]),
    .check(StatefulSetSpec.self) { $0.checkStatefulSet($1) },
  ]
}

extension RuleChecker {
  mutating func checkStatefulSet(_ spec: StatefulSetSpec) {
    if !checkWorkloadSelector(spec.as(ReplicaSetSpec.self), of: "statefulset") {
      invalid(\.selector, of: spec, "invalid label selector")
      skip(\StatefulSetSpec.template)
    }
    if spec.selector == nil { required(\StatefulSetSpec.selector) }
    checkPodsKeepRunning(spec.as(ReplicaSetSpec.self), of: "StatefulSet")
    if isNew {
      check(\.serviceName, of: spec, .label)
    } else {
      skip(\StatefulSetSpec.volumeClaimTemplates)
    }
    if spec.podManagementPolicy != .orderedReady, spec.podManagementPolicy != .parallel {
      invalid(\.podManagementPolicy, of: spec, "must be 'OrderedReady' or 'Parallel'")
    }
    let strategy = spec.updateStrategy
    switch strategy.type {
    case .rollingUpdate:
      check(\.updateStrategy.rollingUpdate?.partition, of: spec, .nonNegative)
      ifSet(\.updateStrategy.rollingUpdate?.maxUnavailable, of: spec) { checker, count in
        checker.check(count, .intOrCappedPercent, at: "")
        let digits = count.string?.prefix { $0 != "%" }
        if count == 0 || digits?.allSatisfy({ $0 == "0" }) == true {
          checker.invalid("", count, "cannot be 0")
        }
      }
    case .onDelete:
      if strategy.rollingUpdate != nil {
        invalid(
          \.updateStrategy.rollingUpdate, of: spec,
          "only allowed for updateStrategy 'RollingUpdate'")
      }
    default:
      invalid(
        \StatefulSetSpec.updateStrategy, strategy[\.type], "must be 'RollingUpdate' or 'OnDelete'")
    }
  }
}

extension StatefulSetStrategy: TableStrategy {
  static let cells = workloadCells([
    "Ready": { set, _ in "\(set.status.readyReplicas)/\(set.spec.replicas ?? 1)" }
  ])
}
