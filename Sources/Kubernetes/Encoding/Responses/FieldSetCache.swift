internal import Documents
internal import Glibc
internal import Primitives
internal import Synchronization

/// Sets of fields that were found plain of late. The objects of a workload have the same ones: to compare them takes a
/// twentieth of the time that a closer look does.
final class FieldSetCache: Sendable {
  static let shared = FieldSetCache()

  /// Each has a place by its length, which it shares with others: the newest is kept.
  private let sets = Mutex(Array(repeating: Bytes(), count: count))

  private static let count = 256
  /// Bytes of a set that is kept.
  private static let bytesMax = 4_096

  /// Whether bytes are a set of fields that can be passed on as it is.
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
