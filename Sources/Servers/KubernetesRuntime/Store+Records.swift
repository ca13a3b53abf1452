internal import KeelsonAccess
package import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
package import KeelsonReplicaCore
internal import KeelsonSerialization

extension Store {
  /// Returns the number of keys with a prefix, or nil if the store cannot be read.
  package func count(below prefix: Bytes) -> Int? {
    var count = RangeOperation(.prefix(prefix))
    count.countOnly = true
    return (try? range(count)).map { Int($0.count) }
  }

  /// Returns whether no key has the prefix, and false if the store cannot be read.
  package func hasNoKeys(below prefix: Bytes) -> Bool { count(below: prefix) == 0 }
}

extension Record {
  package func isBelow(_ prefix: Bytes) -> Bool {
    unsafe withKey { unsafe $0.starts(with: prefix) }
  }

  /// Calls `body` with the value, without copying it.
  package func withValueSpan<Result>(_ body: (Span<UInt8>) -> Result) -> Result {
    unsafe withValue { unsafe body($0.assumingMemoryBound(to: UInt8.self).span) }
  }

  package func replacing(key: Bytes, value: Bytes) -> Record {
    Record.make(
      revision: revision, createRevision: createRevision, version: version, lease: lease, key: key,
      value: value, previous: nil)
  }
}

extension StoredRecord {
  package init(_ record: Record) {
    self.init(key: record.key, value: record.value, modRevision: record.revision.main)
  }
}

extension Member {
  /// The etcd user that writes Kubernetes objects: root if etcd authentication is enabled, and otherwise none.
  package var administrator: CommandAuthor {
    guard access.isEnabled else { return .unknown }
    return .user(Caller(user: "root", revision: access.revision))
  }

  /// Returns `administrator`, with the author of a change.
  package func administrator(for author: ChangeAuthor?) -> CommandAuthor {
    guard let author else { return administrator }
    return .attributed(administrator, to: author)
  }
}
