public import Documents
internal import Primitives
internal import Synchronization

/// Caches the decoded objects that most writes read, such as Namespaces and PriorityClasses, by key and mod revision.
public final class ObjectCache: Sendable {
  private struct Version: Hashable {
    var revision: Revision
    var key: Bytes

    // Few records share a revision, so hashing the longer key is not worthwhile.
    func hash(into hasher: inout Hasher) { hasher.combine(revision) }
  }

  private let objects = Mutex<[Version: Value]>([:])

  /// The cache is cleared when it reaches `countMax` entries. Records larger than `bytesMax` are not cached.
  private static let countMax = 1_024
  private static let bytesMax = 8_192

  public init() {}

  /// Returns the object of a record, or nil if it cannot be decoded. Thread-safe.
  public func object(of record: StoredRecord) -> Value? {
    let version = Version(revision: record.modRevision, key: record.key)
    if let known = objects.withLock({ $0[version] }) { return known }
    guard let object = StoredValue(record.value).object else { return nil }
    if record.value.count > Self.bytesMax { return object }
    objects.withLock { objects in
      if objects.count >= Self.countMax { objects = [:] }
      objects[version] = object
    }
    return object
  }
}
