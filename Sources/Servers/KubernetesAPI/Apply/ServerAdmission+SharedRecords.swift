internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

extension ServerAdmission {
  /// How often a quota is read and charged in the store, before the plan's batch tries it.
  private static let prepaymentsMax = 100

  func chargeQuotas(_ planned: ResourceTable, prepaid: inout Set<Bytes>?) async throws(StoreFailure)
    -> QuotaCharges.Denial?
  {
    guard context.options.admission.enables(.resourceQuota) else { return nil }
    let kinds = kinds(adding: planned)
    let view = StagedStore.View(staged, over: MemberStoreView(kinds: kinds, store: context.store))
    let stamp = RequestStamp.now
    let hasController = context.writes.countsQuotas.load(ordering: .acquiring)

    for (namespace, changes) in countableChanges(kinds).sorted(by: { $0.key < $1.key }) {
      let records = try view.records(
        below: ResourceType.resourceQuotas.prefix(namespace: namespace))
      if records.isEmpty { continue }
      var charges = QuotaCharges()
      for (type, change) in changes {
        charges.add(
          type, at: change.key, old: change.old, new: change.new, isRecreated: change.isRecreated)
      }

      for record in records where prepaid?.contains(record.key) != true {
        guard var quota = Quota(record) else { continue }
        let isCounted = hasController && charges.needCount(of: quota)
        if isCounted {
          quota.setUsed(try QuotaCounter().used(by: quota, in: namespace, of: view, at: stamp))
        }
        do {
          if prepaid != nil, !isCounted, staged.knownRecord(record.key) == nil,
            try await prepay(charges, at: record.key)
          {
            prepaid?.insert(record.key)
            continue
          }
          let charged = try charges.charged(to: quota, areCounted: isCounted, at: stamp.seconds)
          if let value = try charged?.update(at: stamp).value {
            staged.write(value, replacing: record)
          }
        } catch let denial as QuotaCharges.Denial { return denial } catch {
          throw StoreFailure("a quota cannot be charged: \(error)", isFinal: true)
        }
      }
    }
    return nil
  }

  /// Charges a quota in a small transaction of its own, as kube-apiserver does for each object.
  /// If the plan then fails, the quota controller corrects the usage.
  private func prepay(_ charges: QuotaCharges, at key: Bytes) async throws -> Bool {
    for _ in 0..<Self.prepaymentsMax {
      let stamp = RequestStamp.now
      guard let quota = try await store.record(key).flatMap(Quota.init),
        let charged = try charges.charged(to: quota, areCounted: false, at: stamp.seconds)
      else { return true }
      var transaction = RecordTransaction()
      transaction.add([try charged.update(at: stamp)])
      if case .written = try await store.commit(transaction) { return true }
    }
    return false
  }

  /// Returns the plan's writes of the objects that quotas can count, by namespace.
  private func countableChanges(_ kinds: ResourceTable)
    -> [ByteString: [(ResourceType, StagedStore.Versions)]]
  {
    var changes: [ByteString: [(ResourceType, StagedStore.Versions)]] = [:]
    for change in staged.versions(below: []) where change.isWritten {
      guard let type = kinds.type(ofKey: change.key), type.isCountable,
        let namespace = type.identity(ofKey: change.key)?.namespace
      else { continue }
      changes[namespace, default: []].append((type, change))
    }
    return changes
  }

  /// Takes the locks in the order of single writes, which hold at most one of each kind.
  func lockSharedRecords(_ planned: ResourceTable) async -> @Sendable () -> Void {
    let namespaces = countableChanges(kinds(adding: planned)).keys.filter {
      !context.member.store.hasNoKeys(below: ResourceType.resourceQuotas.prefix(namespace: $0))
    }
    var locks = namespaces.sorted().map { (mutex: context.writes.quotas.locks, name: $0) }
    if staged.versions(below: ResourceType.services.prefix()).contains(where: \.isWritten) {
      locks.append((context.writes.serviceLock, ""))
    }

    var held: [(mutex: KeyedMutex, name: ByteString)] = []
    for lock in locks {
      // Without a lock whose queue is full, the commit is only less likely to succeed.
      let isHeld = await withCheckedContinuation { continuation in
        let isQueued = lock.mutex.lock(for: lock.name) { continuation.resume(returning: true) }
        if !isQueued { continuation.resume(returning: false) }
      }
      if isHeld { held.append(lock) }
    }
    return { [held] in for lock in held.reversed() { lock.mutex.unlock(for: lock.name) } }
  }
}
