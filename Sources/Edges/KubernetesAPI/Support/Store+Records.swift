internal import APIMachinery
internal import Access
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Serialization

extension Store {
  /// Returns the record at `key`, if there is one. May block on disk I/O.
  func readRecord(_ key: Bytes) throws(APIError) -> StoredRecord? {
    guard let found = try? range(RangeOperation(KeyRange(key))) else { throw .unreadableStore }
    return found.records.first.map(StoredRecord.init)
  }

  /// Returns the records at `keys`, where a key that ends with a slash is a prefix. May block on disk I/O.
  func readRecords(at keys: [Bytes]) throws(StoreError) -> [StoredRecord] {
    var records: [StoredRecord] = []
    for key in keys {
      let span = key.last == UInt8(ascii: "/") ? KeyRange.prefix(key) : KeyRange(key)
      records += try range(RangeOperation(span)).records.map(StoredRecord.init)
    }
    return records
  }

  /// Returns the record at a key, or the first ones below a prefix. May block on disk I/O.
  func readPage(at key: Bytes, limit: Int) throws(APIError) -> RecordPage {
    var operation = RangeOperation(key.last == UInt8(ascii: "/") ? .prefix(key) : KeyRange(key))
    operation.limit = Int64(limit)
    guard let found = try? range(operation) else { throw .unreadableStore }
    return RecordPage(
      records: found.records.map(StoredRecord.init), hasMore: found.more, revision: found.revision)
  }

  /// Returns whether no key has the prefix, and false if the store cannot be read.
  func hasNoKeys(below prefix: Bytes) -> Bool {
    var count = RangeOperation(.prefix(prefix))
    count.countOnly = true
    return (try? range(count))?.count == 0
  }
}

extension StoredRecord {
  init(_ record: Record) {
    self.init(key: record.key, value: record.value, modRevision: record.revision.main)
  }
}

extension Member {
  /// The etcd user that writes Kubernetes objects: root if etcd authentication is enabled, and otherwise none.
  var administrator: CommandAuthor {
    guard access.isEnabled else { return .unknown }
    return .user(Caller(user: "root", revision: access.revision))
  }
}
