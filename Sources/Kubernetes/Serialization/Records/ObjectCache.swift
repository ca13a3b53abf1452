public import Documents
internal import Primitives
internal import Synchronization

/// The objects that most writes go by, such as namespaces and priority classes: each is read once, and again when its record
/// has changed.
public final class ObjectCache: Sendable {
  /// A record as of a change.
  private struct Version: Hashable {
    var revision: Revision
    var key: Bytes

    // Few records change at once, and a key is longer.
    func hash(into hasher: inout Hasher) { hasher.combine(revision) }
  }

  private let objects = Mutex<[Version: Value]>([:])

  /// Objects that are kept, and the longest record of one. Beyond: all are read anew.
  private static let countMax = 1_024
  private static let bytesMax = 8_192

  /// Knows nothing yet.
  public init() {}

  /// The object of a record; nil if it cannot be read. Any thread.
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
