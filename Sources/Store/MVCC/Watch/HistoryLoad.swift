internal import KeelsonMemory
internal import KeelsonPrimitives

/// What one read of history loads from the engine for watches, and the memory for it.
///
/// Each stream has its own copy of such records, and a transaction is never split. So many watches
/// of one large deletion must take turns.
public final class HistoryLoad {
  /// What a read may load without a reservation, so that large reads cannot delay a single event.
  static let unreservedBytes = 64 * 1024

  /// Returns whether a watch needs the version that a record has replaced.
  let wantsPrevious: (Record) -> Bool
  private let memory: MemoryReservation?
  private(set) var bytes = 0
  /// The last revision that `bytes` include.
  private(set) var through = Revision.zero

  /// - Parameter memory: nil for a read that can neither wait nor be refused.
  init(memory: MemoryReservation? = nil, wantsPrevious: @escaping (Record) -> Bool = { _ in true })
  {
    self.memory = memory
    self.wantsPrevious = wantsPrevious
  }

  /// Reserves memory for more records.
  /// - Throws: `noMemory` if the budget has no room now.
  func add(_ more: Int, through revision: Revision) throws(StoreError) {
    bytes += more
    through = revision

    guard let memory, bytes > max(Self.unreservedBytes, memory.bytes) else { return }
    guard memory.grow(by: bytes - memory.bytes, isOptional: true) else { throw .noMemory }
  }

  /// Makes the events hold the memory, until the last of them has been sent.
  func handOver(to events: inout [WatchEvent]) {
    guard let memory, bytes > Self.unreservedBytes else { return }
    memory.settle(at: bytes)
    for index in events.indices { events[index].memory = memory }
  }
}
