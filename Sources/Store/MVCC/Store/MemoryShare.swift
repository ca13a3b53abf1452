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
    let allowance = ReadAllowance.current.get()
    let total = bytes + more
    guard total <= ProtocolLimits.responseBytes else {
      allowance?.want(Self.reserved(of: total))
      throw .noMemory
    }

    let missing = Self.reserved(of: total) - reservation.bytes
    let hasRoom = allowance?.grow(reservation, by: missing) ?? reservation.grow(by: missing)
    guard hasRoom else { throw .noMemory }
    count.store(total, ordering: .relaxed)
  }

  /// Shrinks the reservation to `maximum` bytes, after records were freed or became shared with the
  /// store.
  func shrink(to maximum: Int) {
    guard maximum < bytes else { return }
    reservation.settle(at: Self.reserved(of: maximum))
    count.store(max(0, maximum), ordering: .relaxed)
  }

  /// Returns the most bytes that one response can reserve.
  static func reservedBytesMax(in budget: MemoryBudget) -> Int {
    min(budget.largest, reserved(of: ProtocolLimits.responseBytes))
  }

  /// Returns how much a response with `bytes` of records reserves.
  static func reserved(of bytes: Int) -> Int {
    max(0, bytes - MemoryLimits.unreservedBytes)
  }
}
