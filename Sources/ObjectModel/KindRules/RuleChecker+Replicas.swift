internal import KeelsonAPIMachinery
package import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

// The rules that a ReplicationController shares with the workloads of the apps group.
extension RuleChecker {
  /// Rejects a pod template whose pods would terminate by themselves.
  package mutating func checkPodsKeepRunning(_ spec: ReplicaSetSpec, of title: ByteString) {
    allowChoice(\.template.spec.restartPolicy, of: spec, ["Always"])
    forbid(
      \.template.spec.activeDeadlineSeconds, of: spec,
      "activeDeadlineSeconds in \(title) is not Supported")
  }

  /// Rejects negative values of the fields.
  package mutating func checkCounters<View: ObjectView>(
    _ fields: PartialKeyPath<View>..., of object: View
  ) {
    for field in fields { check(field, of: object, .nonNegative) }
  }

  /// Validates the status of a workload.
  /// - Parameter fields: its replica counts, none of which may exceed `status.replicas`.
  package mutating func checkReplicaCounts<View: ObjectView>(
    _ fields: PartialKeyPath<View>..., of object: View
  ) {
    let common = object.as(Deployment.self)
    let (status, available) = (common.status, \Deployment.status.availableReplicas)
    checkCounters(\.status.replicas, of: common)
    for field in fields { checkCounters(field, of: object) }
    checkCounters(\.status.unavailableReplicas, \.status.observedGeneration, of: common)
    for field in fields where object.number(field) > status.replicas {
      invalid(field, object.number(field).raw, "cannot be greater than status.replicas")
    }
    if status.availableReplicas > status.readyReplicas,
      fields.contains(where: { $0.fieldPath == available.fieldPath })
    {
      invalid(available, status.availableReplicas.raw, "cannot be greater than readyReplicas")
    }
  }
}
