internal import KeelsonMemory
internal import KeelsonPrimitives
internal import Synchronization

/// Reserves memory for the records that one response has read from the engine, until it is
/// released.
///
/// Records that are already in memory are shared by all responses. Each response has its own copy
/// of the others, so a few slow clients listing a store that is larger than memory could exhaust
/// it. Used by one thread at a time.
public final class MemoryShare: Sendable {
  private let reservation: MemoryReservation
  private let count = Atomic<Int>(0)

  init(of budget: MemoryBudget) { reservation = MemoryReservation(for: .response, in: budget) }

  /// The number of bytes that have been read from the engine for the response.
  var bytes: Int { count.load(ordering: .relaxed) }

  /// Reserves more memory, before it is used.
  /// - Throws: `noMemory` if the budget or the maximum response size would be exceeded.
  func take(_ more: Int) throws(StoreError) {
    let total = bytes + more
    guard total <= ProtocolLimits.responseBytes,
      reservation.grow(by: Self.reserved(of: total) - reservation.bytes)
    else { throw .noMemory }
    count.store(total, ordering: .relaxed)
  }

  /// Shrinks the reservation to `maximum` bytes, after records were freed or became shared with the
  /// store.
  func shrink(to maximum: Int) {
    guard maximum < bytes else { return }
    reservation.settle(at: Self.reserved(of: maximum))
    count.store(max(0, maximum), ordering: .relaxed)
  }

  private static func reserved(of bytes: Int) -> Int {
    max(0, bytes - MemoryLimits.unreservedBytes)
  }
}
