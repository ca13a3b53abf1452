internal import KeelsonAPIMachinery
internal import KeelsonAdmission
public import KeelsonKubernetesRuntime
public import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension DecryptingStore {
  /// Returns the storage budget in a stored ResourceQuota, if it has one. It does not block.
  public func storageBudget(inQuota record: Record) throws -> Int64? {
    let stored = StoredRecord(try decrypted(record, mayBlock: false))
    // Every pod changes the status of its quotas, and most quotas have no budget.
    guard ByteString(decoding: stored.value).contains(Quota.storageName) else { return nil }
    return CrashGuard.load.run(for: stored.key) { Quota(stored)?.storageBudget } ?? nil
  }
}
