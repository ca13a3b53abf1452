internal import Glibc
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import Synchronization

/// Caches the `fieldsV1` values that recently passed `FieldSetJSON.isPlain`. The objects of a workload share them, and
/// a comparison is about 20 times faster than the check.
final class FieldSetCache: Sendable {
  static let shared = FieldSetCache()

  /// The cached field sets, direct-mapped by length. A new entry replaces the previous one in its slot.
  private let sets = Mutex(Array(repeating: Bytes(), count: count))

  private static let count = 256
  /// The maximum size of a cached field set.
  private static let bytesMax = 16_384

  /// Returns whether the bytes are a field set that can be copied into a response unchanged.
  func include(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    let index = range.count & (Self.count - 1)
    let isKnown = sets.withLock { Self.isEqual($0[index], bytes, range) }
    if isKnown { return true }
    guard FieldSetJSON.isPlain(bytes, in: range) else { return false }
    if range.count <= Self.bytesMax {
      let new = bytes.copy(range)
      sets.withLock { $0[index] = new }
    }
    return true
  }

  private static func isEqual(_ set: Bytes, _ bytes: Span<UInt8>, _ range: Range<Int>) -> Bool {
    guard set.count == range.count, !set.isEmpty else { return false }
    return unsafe set.withUnsafeBytes { known in
      unsafe bytes.extracting(range).withUnsafeBytes { other in
        guard let first = known.baseAddress, let second = other.baseAddress else { return false }
        return unsafe memcmp(first, second, known.count) == 0
      }
    }
  }
}
