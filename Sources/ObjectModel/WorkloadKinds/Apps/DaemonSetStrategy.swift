internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct DaemonSetStrategy: RolloutStrategy, RequestStrategy {
  typealias Object = DaemonSet

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.generation = .countsChanges
    $0.podTemplatePath = (\DaemonSet.spec.template).fieldNames
  }

  static let immutableFields: [Object.Field] = [\.spec.selector]

  func conversionError(in request: DaemonSet) -> ByteString? {
    guard let text = request.metadata.annotations.object[Self.templateCount]?.string,
      Int64(text) == nil
    else { return nil }
    return GoText.errorMessage(number: text, "ParseInt")
  }

  /// kube-apiserver's conversion always writes the annotation, so the manager of a request without it owns it.
  func withOwnedDefaults(_ object: DaemonSet, now: ByteString) -> DaemonSet {
    if object.metadata.annotations[Self.templateCount] != nil { return object }
    return object.changed { setTemplateGeneration(&$0, 0) }
  }

  func prepareForCreate(_ object: inout DaemonSet, now: ByteString) {
    setTemplateGeneration(&object, templateGeneration(of: object))
  }

  func prepareForUpdate(_ object: inout DaemonSet, from old: DaemonSet, now: ByteString) {
    let count = templateGeneration(of: old)
    let isSame = object.spec.template == old.spec.template
    setTemplateGeneration(&object, isSame ? count : count &+ 1)
  }

  func validateStatus(of object: DaemonSet, _ checker: inout RuleChecker) {
    checker.checkCounters(
      \.status.currentNumberScheduled, \.status.numberMisscheduled,
      \.status.desiredNumberScheduled, \.status.numberReady, \.status.observedGeneration,
      \.status.updatedNumberScheduled, \.status.numberAvailable, \.status.numberUnavailable,
      of: object)
  }

  static let typeRules: [TypeRule] = [
    .defaults(DaemonSetSpec.self, values: [\.revisionHistoryLimit: 10]),
    .defaults(DaemonSetUpdateStrategy.self, values: [\.type: "RollingUpdate"]),
    .computedDefaults(DaemonSetUpdateStrategy.self) { strategy, _ in
      if strategy.type == .rollingUpdate {
        strategy.setDefaults([\.rollingUpdate?.maxUnavailable: 1])
      }
      // Even an unused `rollingUpdate` is stored with both fields.
      strategy.rollingUpdate?.setDefaults([\.maxSurge: 0, \.maxUnavailable: 0])
    },
    .fields(
      DaemonSetSpec.self,
      rules: [\.minReadySeconds: .nonNegative, \.revisionHistoryLimit: .nonNegative]),
    .check(DaemonSetSpec.self) { $0.checkDaemonSet($1) },
  ]

  private static let templateCount = "deprecated.daemonset.template.generation"

  private func templateGeneration(of object: DaemonSet) -> Int64 {
    max(1, Int64(object.metadata.annotations[Self.templateCount] ?? "") ?? 1)
  }

  private func setTemplateGeneration(_ object: inout DaemonSet, _ count: Int64) {
    object.metadata.annotations[Self.templateCount] = ByteString(count)
  }
}

extension RuleChecker {
  mutating func checkDaemonSet(_ spec: DaemonSetSpec) {
    _ = checkWorkloadSelector(spec.as(ReplicaSetSpec.self), of: "daemonset")
    checkPodsKeepRunning(spec.as(ReplicaSetSpec.self), of: "DaemonSet")
    ifSet(\.updateStrategy, of: spec) { checker, strategy in
      if strategy.type == .rollingUpdate {
        checker.ifSet(\.rollingUpdate, of: strategy) { $0.checkDaemonSetRollout($1) }
      } else if strategy.type != .onDelete {
        checker.unsupported("", strategy[\.type], ["RollingUpdate", "OnDelete"])
      }
    }
  }

  private mutating func checkDaemonSetRollout(_ update: RollingUpdateDaemonSet) {
    checkMembers(
      of: update, [\.maxUnavailable: .intOrCappedPercent, \.maxSurge: .intOrCappedPercent])
    switch (Self.countsAsZero(update.maxSurge), Self.countsAsZero(update.maxUnavailable)) {
    case (false, false):
      invalid(\.maxSurge, of: update, "may not be set when maxUnavailable is non-zero")
    case (true, true):
      required(\RollingUpdateDaemonSet.maxUnavailable, "cannot be 0 when maxSurge is 0")
    default: break
    }
  }
}

extension DaemonSetStrategy: TableStrategy {
  static let cells = workloadCells([
    "Desired": { object, _ in ByteString(object.status.desiredNumberScheduled) },
    "Current": { object, _ in ByteString(object.status.currentNumberScheduled) },
    "Ready": { object, _ in ByteString(object.status.numberReady) },
    "Up-to-date": { object, _ in ByteString(object.status.updatedNumberScheduled) },
    "Available": { object, _ in ByteString(object.status.numberAvailable) },
    "Node Selector": { object, _ in Cells.labels(object[\.spec.template.spec.nodeSelector]) },
  ])
}
