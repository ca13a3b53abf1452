public import KeelsonDocuments
internal import KeelsonPrimitives

/// Caches the decoded objects that most writes read, such as Namespaces and PriorityClasses, by key and mod revision.
public final class ObjectCache: Sendable {
  private let objects = ResultCache<Value?>(countMax: 1_024)

  /// The maximum size of a record that is cached.
  private static let bytesMax = 8_192

  public init() {}

  /// Returns the object of a record, or nil if it cannot be decoded. Thread-safe.
  public func object(of record: StoredRecord) -> Value? {
    if record.value.count > Self.bytesMax { return StoredValue(record.value).object }
    return objects.result(for: Hasher(record)) { StoredValue(record.value).object }
  }
}
