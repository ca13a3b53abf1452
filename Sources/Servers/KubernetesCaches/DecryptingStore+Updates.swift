internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonKubernetesRuntime
package import KeelsonMVCC
package import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization

extension DecryptingStore {
  /// The most that a step of a deletion changes the size of an object: a timestamp, a grace period
  /// and a finalizer in JSON, and the padding of a cipher.
  private static let deletionStepBytes = 256

  /// Returns what a new value does to a stored object, or nil if that is an ordinary update.
  ///
  /// A kube-apiserver does not say why it writes, so the purpose is read from the two values.
  package func effect(ofReplacing record: Record, with value: Bytes) -> UpdateEffect? {
    let replacement = record.replacing(key: record.key, value: value)
    let records = (try? decrypted([record, replacement])) ?? [record, replacement]
    let growth = records[1].valueCount - records[0].valueCount
    if growth > ReplicaLimits.exemptStatusBytes { return nil }

    // An update stores the defaults that the old value lacked, and those are no data of its user.
    func completed(_ record: Record) -> StoredValue {
      StoredValue(ReadDefaults().completed(StoredRecord(record)).value)
    }

    let new = completed(records[1])
    if case .encrypted = new {
      return growth <= Self.deletionStepBytes ? UpdateEffect(.unreadable, growth: growth) : nil
    }
    guard let after = new.object, let before = completed(records[0]).object,
      let kind = ObjectVersions(old: before, new: after, byteCount: records[1].valueCount).kind
    else { return nil }
    return UpdateEffect(kind, growth: growth)
  }
}

/// An object before and after an update.
private struct ObjectVersions {
  let old: Value
  let new: Value
  /// The stored size of `new`.
  let byteCount: Int

  /// The finalizers that a request to delete an object can add.
  private static let collectorFinalizers: [Value] = ["orphan", "foregroundDeletion"]

  var kind: UpdateEffect.Kind? {
    guard old[path: "metadata", "uid"] != nil else { return nil }
    let wasTerminating = old[path: "metadata", "deletionTimestamp"] != nil
    if !wasTerminating, changes("metadata", "deletionTimestamp") { return .startsDeletion }

    let type = ResourceTable.kubernetes.type(
      apiVersion: old.string("apiVersion"), kind: old.string("kind"))
    if type != nil, changes("status"), !addsDataWithSpec {
      // Users can cause this write at will, so it must be counted if it adds much history.
      if addsDisruptedPod, byteCount > WriteRequest.exemptDisruptionBudgetBytes { return .removal }
      return .status(isForDeletion: wasTerminating || preparesEviction)
    }
    // The object may grow by new defaults of its CRD. No finalizer can be added again, so the
    // number of these steps is limited, and the member bounds what they add.
    if wasTerminating, shortens("finalizers") { return .removal }
    // An operator may report on a deletion before it removes its finalizer.
    let advancesDeletion =
      changes("status") || changes("metadata", "deletionGracePeriodSeconds")
      || changes("metadata", "finalizers") || changes("spec", "finalizers")
    if wasTerminating, advancesDeletion { return growth(without: "status") <= 0 ? .removal : nil }
    // The times and counters of Leases and their candidates vary in length.
    if type?.group == ResourceType.leases.group {
      return growth(without: "spec") <= 0 ? .bookkeeping : nil
    }
    if type?.group == ResourceType.roleBindings.group, revokes { return .removal }

    if growth() > 0 { return nil }
    // The garbage collector releases dependents, and the Job controller its pods.
    return shortens("ownerReferences") || shortens("finalizers") ? .removal : .bookkeeping
  }

  /// A user's change of a spec can reset the status, as for a Service that loses its load balancer.
  /// The binding of a pod also changes both, but is no user's write.
  private var addsDataWithSpec: Bool {
    changes("spec") && !changes("spec", "nodeName") && growth(without: "status") > 0
  }

  private var addsDisruptedPod: Bool {
    func count(_ budget: Value) -> Int {
      budget[path: "status", "disruptedPods"]?.object?.members.count ?? 0
    }
    return count(new) > count(old)
  }

  /// A kube-apiserver marks a pod, and notes it in its PodDisruptionBudget, before it evicts it.
  private var preparesEviction: Bool {
    func mark(_ pod: Value) -> Value? {
      pod.list("status", "conditions").first { $0["type"] == "DisruptionTarget" }
    }
    return changes("status", "disruptedPods") || mark(old) != mark(new)
  }

  /// Whether a binding loses subjects, or a role rights. A narrower rule can be the longer one.
  private var revokes: Bool {
    if new.list("subjects").count < old.list("subjects").count { return growth() <= 0 }
    guard changes("rules"), growth(without: "rules") <= 0 else { return false }
    let before = PolicyRule.all(of: old)
    let after = PolicyRule.all(of: new)
    let isNarrower = try? WorkBudget.run { () throws(APIError) in
      PolicyRule.missing(after, in: before).isEmpty
        && !PolicyRule.missing(before, in: after).isEmpty
    }
    return isNarrower == true
  }

  private func changes(_ path: ByteString...) -> Bool { old.value(at: path) != new.value(at: path) }

  private func shortens(_ field: ByteString) -> Bool {
    new.list("metadata", field).count < old.list("metadata", field).count
  }

  /// Returns the change in the size of what users write.
  private func growth(without field: ByteString? = nil) -> Int {
    func size(_ object: Value) -> Int {
      let finalizers = object.list("metadata", "finalizers")
      let content = object.withMetadata { metadata in
        metadata["managedFields"] = nil
        metadata["generation"] = nil
        metadata["finalizers"] = .array(
          finalizers.filter { !Self.collectorFinalizers.contains($0) })
      }
      return (field.map { content.with($0, nil) } ?? content).json.count
    }
    return size(new) - size(old)
  }
}
