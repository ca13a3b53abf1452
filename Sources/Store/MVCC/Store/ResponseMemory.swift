internal import KeelsonPrimitives
internal import Synchronization

/// A memory budget for records that were read from the engine, which responses hold until clients have received them.
///
/// Records that are already in memory are shared by all responses. Each response has its own copy of the others, so a
/// few slow clients listing a store that is larger than memory could exhaust it.
final class ResponseMemory: Sendable {
  private let limit: Int
  private let taken = Atomic<Int>(0)

  /// - Parameter limit: the budget in bytes for all responses together.
  init(limit: Int) { self.limit = limit }

  /// Reserves `count` bytes, or releases them if negative. Returns false, reserving nothing, if that exceeds the
  /// budget.
  ///
  /// A response that holds the only reservation may use twice the limit, or a large request could never succeed.
  /// - Parameter own: the bytes that this response has already reserved.
  fileprivate func change(by count: Int, from own: Int) -> Bool {
    if count == 0 { return true }
    let present = taken.add(count, ordering: .relaxed).newValue
    let isAlone = present == own + count
    if count < 0 || (isAlone ? present / 2 : present) <= limit { return true }
    taken.subtract(count, ordering: .relaxed)
    return false
  }
}

/// One response's reservation in the memory budget. It is released on deinit.
///
/// Used by one thread at a time.
public final class MemoryShare: Sendable {
  /// The bytes that each response may use without a reservation, so that large responses cannot starve small ones.
  private static let freeBytes = 1_048_576

  private let memory: ResponseMemory
  private let count = Atomic<Int>(0)

  init(of memory: ResponseMemory) { self.memory = memory }

  deinit { _ = change(to: 0) }

  /// The number of bytes that have been read from the engine for the response.
  var bytes: Int { count.load(ordering: .relaxed) }

  /// Reserves more memory, before it is used.
  /// - Throws: `noMemory` if the budget or the maximum response size would be exceeded.
  func take(_ more: Int) throws(StoreError) {
    if bytes + more > ProtocolLimits.responseBytes || !change(to: bytes + more) { throw .noMemory }
  }

  /// Shrinks the reservation to `maximum` bytes, after records were freed or became shared with the store.
  func shrink(to maximum: Int) {
    if maximum < bytes { _ = change(to: max(0, maximum)) }
  }

  private func change(to new: Int) -> Bool {
    let own = max(0, bytes - Self.freeBytes)
    if !memory.change(by: max(0, new - Self.freeBytes) - own, from: own) { return false }
    count.store(new, ordering: .relaxed)
    return true
  }
}
