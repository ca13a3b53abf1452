internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonEncryption
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// The reads of a `WriteMachine`.
extension WriteContext {
  /// Returns the records of a write without blocking, or nil if the write needs a reader thread.
  /// - Parameter quotaNamespace: the namespace whose quotas apply, if any.
  func residentRecords(
    for write: WriteRequest, _ current: WriteMachine.CurrentRecord, _ quotaNamespace: ByteString?
  ) -> WriteMachine.Records? {
    guard !write.needsSlowAdmission, let others = admissionRecords.records(at: write.requiredKeys)
    else { return nil }
    var records = WriteMachine.Records(current: nil, others: others)
    var mayLackDefaults = true
    switch current {
    case .found(let record): records.current = record
    case .unread:
      let key = write.key
      guard let record = member.store.get(key, in: 0..<key.count).record else { break }
      if record.lacksValue || record.valueCount > SizeThreshold.inlineRead { return nil }
      records.current = StoredRecord(record)
      mayLackDefaults = store.mayLackDefaults(record)
    }

    let size = records.current?.value.count ?? 0
    let isSmall =
      size <= SizeThreshold.inlineWrite || size <= SizeThreshold.inlineRead && write.mayBePartial
    guard isSmall, (try? decrypt(&records, for: write, mayBlock: false)) != nil else { return nil }
    if mayLackDefaults { applyDefaults(to: &records, for: write) }

    guard let quotaNamespace else { return records }
    records.quotas = cachedQuotas(in: quotaNamespace, for: write)
    return records.quotas == nil ? nil : records
  }

  /// Returns the records of a write, and updates its kinds if it needs them. May block on disk I/O.
  func records(
    for write: inout WriteRequest, _ current: WriteMachine.CurrentRecord
  ) throws(APIError) -> WriteMachine.Records {
    var records = WriteMachine.Records(current: nil, others: [:])
    var mayLackDefaults = true
    switch current {
    case .found(let record): records.current = record
    case .unread:
      do throws(StoreError) {
        let found = try member.store.range(RangeOperation(KeyRange(write.key)))
        records.current = found.records.first.map(StoredRecord.init)
        mayLackDefaults = found.records.contains(where: store.mayLackDefaults)
      } catch { throw APIError(reading: error) }
    }
    try decrypt(&records, for: write, mayBlock: true)
    if mayLackDefaults { applyDefaults(to: &records, for: write) }

    if write.needsKinds { write.kinds = try kinds.refresh().table }
    for record in try store.readRecords(at: write.requiredKeys) {
      records.others[record.key] = record
    }
    return records
  }

  private func applyDefaults(to records: inout WriteMachine.Records, for write: WriteRequest) {
    guard write.type.isStoredAsProtobuf, var current = records.current else { return }
    records.lacksDefaults = store.defaulter?.complete(replaced: &current) == false
    records.current = current
  }

  private func decrypt(
    _ records: inout WriteMachine.Records, for write: WriteRequest, mayBlock: Bool
  ) throws(APIError) {
    guard let keys = store.encryption.keys, let stored = records.current else { return }
    do throws(EncryptionError) {
      let decrypted = try keys.decrypt(stored.value, at: stored.key, mayBlock: mayBlock)
      records.current?.value = decrypted.value
      records.hasOldEncryptionKey = decrypted.isStale
    } catch {
      // An object is not given up because of an outage.
      guard write.ignoresReadError, error.kind == .configuration || error.kind == .kmsRejected
      else { throw APIError(error, reading: stored.key) }
    }
  }

  /// Returns the quotas that apply to a write, without blocking. Nil if they are too many, too large, not in memory, or
  /// need a recount.
  private func cachedQuotas(in namespace: ByteString, for write: WriteRequest) -> NamespaceQuotas? {
    guard let records = admissionRecords.records(at: [QuotaIndex.type.prefix(namespace: namespace)])
    else {
      return nil
    }
    return NamespaceQuotas(
      records.values.sorted { isOrdered($0.key, before: $1.key) }, for: write,
      hasController: countsQuotas.load(ordering: .acquiring))
  }

  /// Returns the quotas that apply to a write. May be slow, and block on disk I/O.
  func quotas(for write: WriteRequest) throws(APIError) -> NamespaceQuotas {
    do throws(StoreFailure) {
      return try NamespaceQuotas(
        for: write, in: try storeView(), hasController: countsQuotas.load(ordering: .acquiring),
        at: .now)
    } catch { throw .unavailable(error.message) }
  }
}
