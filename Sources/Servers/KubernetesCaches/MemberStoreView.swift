package import KeelsonAPIMachinery
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonSerialization

/// The view of a member's store that controllers and quota admission use. Reads may block on disk I/O.
///
/// A value that cannot be decrypted is passed on as it is stored, so that it does not stop the work on other objects.
package struct MemberStoreView: StoreView {
  package let kinds: ResourceTable
  package let store: DecryptingStore

  package init(kinds: ResourceTable, store: DecryptingStore) {
    self.kinds = kinds
    self.store = store
  }

  package func record(_ key: Bytes) throws(StoreFailure) -> StoredRecord? {
    try read(RangeOperation(KeyRange(key))).records.first.map(readable)
  }

  package func records(
    prefix: Bytes, from key: Bytes, limit: Int
  ) throws(StoreFailure) -> RecordPage {
    var range = RangeOperation(KeyRange(key, end: KeyRange.prefix(prefix).end))
    range.limit = Int64(limit)
    let found = try read(range)
    return RecordPage(
      records: found.records.map(readable), hasMore: found.more,
      revision: found.revision)
  }

  package func lastChanges(
    below prefix: Bytes
  ) throws(StoreFailure) -> [(key: Bytes, revision: Revision)] {
    var range = RangeOperation(.prefix(prefix))
    range.keysOnly = true
    return try read(range).records.map { ($0.key, $0.revision.main) }
  }

  package func count(below prefix: Bytes) throws(StoreFailure) -> Int {
    var range = RangeOperation(.prefix(prefix))
    range.countOnly = true
    return Int(try read(range).count)
  }

  package func storedBytes(in namespace: ByteString) -> Int64? {
    store.raw.usage[StorageGroup(namespace: Bytes(namespace.utf8))].bytes
  }

  package func resourcePrefixes(in namespace: ByteString) -> [Bytes]? {
    let usage = store.raw.usage
    let name = Bytes(namespace.utf8)
    // A full table counts further namespaces together, and it does not count invalid names.
    let key = ResourceType.pods.key(namespace: namespace, name: "a")
    guard usage.group(of: key).namespace == name else { return nil }

    let prefixes = (usage.namespaces[name]?.parts ?? []).map(\.name)
    if prefixes.contains(StorageGroup.objectRoot + StorageGroup.unlisted) { return nil }
    return prefixes.filter { $0 != StorageGroup.applySets }
  }

  private func readable(_ record: Record) -> StoredRecord {
    StoredRecord((try? store.withoutDefaults.decrypted(record)) ?? record)
  }

  private func read(_ range: RangeOperation) throws(StoreFailure) -> RangeResult {
    do throws(StoreError) { return try store.raw.range(range) } catch {
      throw StoreFailure("the store cannot be read: \(error)", isFinal: true)
    }
  }
}
