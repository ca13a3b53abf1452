internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Which Namespace had each name during a range of revisions.
struct PastNamespaces {
  private static let prefix = ResourceType.namespaces.prefix()
  private var uids: [Bytes: [(since: Revision, uid: ByteString)]] = [:]

  /// Returns a scope that also has the Namespaces of some objects.
  static func adding(to scope: [Bytes], for objects: [PastObject]) -> [Bytes] {
    if scope.contains(prefix) { return scope }
    return scope + Set(objects.compactMap(\.namespace)).sorted().map { prefix + $0.utf8 }
  }

  static func isNamespace(_ record: StoredRecord) -> Bool { record.key.starts(with: prefix) }

  /// Takes the versions of any records, oldest first.
  mutating func apply(_ record: StoredRecord) {
    guard Self.isNamespace(record), !record.value.isEmpty,
      let uid = ObjectMetadata(record.value)?.uid,
      uids[record.key]?.last?.uid != uid
    else { return }
    uids[record.key, default: []].append((record.modRevision, uid))
  }

  /// - Parameter revision: nil for the last state.
  func uid(of name: ByteString, at revision: Revision?) -> ByteString? {
    uids[Self.prefix + name.utf8]?.last { $0.since <= revision ?? $0.since }?.uid
  }
}
