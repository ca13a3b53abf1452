internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Gets workloads going again on the objects that have returned.
extension LiveCluster {
  /// Their controllers try again when they see any write.
  private static let resuming = ["deployments", "statefulsets", "services"].map(
    ResourceType.builtIn)
  /// Their controllers go on expecting the refused pods, until they see the object deleted.
  private static let expecting = ["replicasets", "replicationcontrollers", "daemonsets", "jobs"]
    .map(ResourceType.builtIn)

  /// Writes those objects again as they are, after their namespace's termination was cancelled. Their
  /// controllers do not repeat a creation that was refused because of it.
  /// - Returns: whether that has deleted some for a moment.
  func resumeWorkloads(in namespace: ByteString) async throws -> Bool {
    var podCounts: [ByteString: Int64] = [:]
    try await store.forEach(below: ResourceType.pods.prefix(namespace: namespace)) { pod in
      guard let metadata = ObjectMetadata(pod.value), !metadata.isDeleted else { return }
      for owner in metadata.owners {
        podCounts[owner.uid, default: 0] += 1
      }
    }

    var hasDeleted = false
    for type in Self.expecting + Self.resuming {
      let needsDeletion = Self.expecting.contains(type)
      for record in try await store.records(at: [type.prefix(namespace: namespace)]) {
        guard !record.isTerminating, let object = record.object else { continue }
        var rewrite = RecordTransaction(
          record.key, changedAt: record.modRevision, value: record.value)
        if needsDeletion {
          guard podCounts[record.uid ?? "", default: 0] < Self.wantedPods(of: object, type) else {
            continue
          }
          rewrite.writes.insert((record.key, nil), at: 0)
          hasDeleted = true
        }
        // After a conflict, the controller has just seen another write.
        _ = try await commit(each: rewrite)
      }
    }
    return hasDeleted
  }

  /// Deletes the pods that use a replaced claim, because a kubelet never changes a pod's volumes.
  /// - Returns: those that stay, because no controller would create them again.
  func restartPods(using claim: PastObject) async throws -> [PastObject] {
    var pods: [PastObject] = []
    try await store.forEach(below: ResourceType.pods.prefix(namespace: claim.namespace)) { record in
      guard !record.isTerminating, let pod = record.object,
        !["Succeeded", "Failed"].contains(pod.string("status", "phase")),
        pod.list("spec", "volumes").contains(where: {
          $0.string("persistentVolumeClaim", "claimName") == claim.name
        })
      else { return }
      pods.append(PastObject(record, of: .pods))
    }

    var staying: [PastObject] = []
    for pod in pods {
      if pod.metadata?.owners.isEmpty == false, try await delete(pod, in: store) { continue }
      staying.append(pod)
    }
    return staying
  }

  /// Returns false if the deletion is rejected.
  func delete(_ object: PastObject, in store: some WritableObjectStore) async throws -> Bool {
    var deletion = ObjectDeletion(in: store) { [seconds = stamp().seconds] in seconds }
    deletion.skipsPolicies = true
    let outcome = try await deletion.delete(
      object.type, namespace: object.namespace, name: object.name)
    if case .rejected = outcome { return false }
    return true
  }

  private static func wantedPods(of workload: Value, _ type: ResourceType) -> Int64 {
    switch type.plural {
    case "daemonsets": return workload.number("status", "desiredNumberScheduled")
    case "jobs":
      // Each of its conditions says that it has ended or is suspended.
      return workload.list("status", "conditions").contains { $0["status"] == "True" } ? 0 : 1
    default: return workload.number("spec", "replicas")
    }
  }
}
