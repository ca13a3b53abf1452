internal import Synchronization

/// Why a request does not get its memory.
package enum MemoryShortage: Error, Equatable, CustomStringConvertible {
  /// Other requests hold it.
  case busy
  /// It needs more than the bytes that one request can get.
  case tooLarge(bytesMax: Int)

  package var description: String {
    switch self {
    case .busy: "other requests are using the member's memory; try again later"
    case .tooLarge(let bytesMax):
      "the request needs more than the \(bytesMax >> 20) MiB of memory that the member has for it;"
        + " select less at a time, or give the member more memory"
    }
  }
}

/// Adds up the memory of long work that finds its needs as it reads, and keeps that much reserved.
/// Thread-safe.
package final class MemoryLedger: Sendable {
  /// The ledger of the task's work. There is none outside a member.
  package static let current = TaskLocal<MemoryLedger?>(wrappedValue: nil)

  private struct Entries {
    /// The bytes of each item, by the hash of its name.
    var items: [Int: Int] = [:]
    var total = 0
  }

  private let entries = Mutex(Entries())
  private let refuses = Atomic(true)
  private let reservation: Mutex<MemoryReservation>

  package init(for use: MemoryUse, in budget: MemoryBudget) {
    reservation = Mutex(MemoryReservation(for: use, in: budget))
  }

  /// Replaces the reservation by one that the work has waited for.
  package func start(with granted: MemoryReservation) { reservation.withLock { $0 = granted } }

  /// Lets the work have what it needs from now on, because it must not stop halfway.
  package func stopRefusing() { refuses.store(false, ordering: .relaxed) }

  /// Releases all memory.
  package func end() {
    entries.withLock { $0 = Entries() }
    reservation.withLock { $0 }.settle(at: 0)
  }

  /// Notes that an item needs some bytes. An item that is noted again counts once, with its largest
  /// size.
  package func hold(_ bytes: Int, for item: some Hashable) throws(MemoryShortage) {
    let (name, reservation) = (item.hashValue, reservation.withLock { $0 })
    try entries.withLock { (entries) throws(MemoryShortage) in
      let more = bytes - entries.items[name, default: 0]
      guard more > 0 else { return }

      let (total, largest) = (entries.total + more, reservation.budget.largest)
      let missing = max(0, total - MemoryLimits.unreservedBytes - reservation.bytes)
      if refuses.load(ordering: .relaxed) {
        guard total <= largest else { throw .tooLarge(bytesMax: largest) }
        guard reservation.grow(by: missing) else { throw .busy }
      } else {
        reservation.settle(at: reservation.bytes + missing)
      }
      entries.items[name] = bytes
      entries.total = total
    }
  }

  /// Runs work that keeps nothing, and then forgets the items that it has noted in the current
  /// ledger.
  package static func forgetting<Output>(_ body: () async throws -> Output) async rethrows -> Output
  {
    let ledger = current.get()
    let before = ledger?.entries.withLock { $0 }
    defer { ledger?.entries.withLock { $0 = before ?? $0 } }
    return try await body()
  }
}
