package import KeelsonMemory
internal import Synchronization

/// The memory of one attempt at a read whose caller can wait, and then repeat it. Thread-safe.
///
/// A read learns its size while it runs, and must not wait then, because it holds a thread and
/// memory. So it fails, and the allowance says how much to wait for.
package final class ReadAllowance: Sendable {
  package enum Attempt: Sendable {
    /// It has reserved nothing in advance, and yields to the requests that wait.
    case first
    /// It has waited for what the first attempt has lacked.
    case measured
    /// It has waited for as much as a request can get.
    case last
  }

  /// What follows an attempt that has lacked memory.
  package enum Remedy: Equatable, Sendable {
    case wait(bytes: Int, for: Attempt)
    case refuse(MemoryShortage)
  }

  private struct State {
    /// The memory that the caller has waited for, less what the read has drawn from it.
    var granted: MemoryReservation?
    var reservations: [MemoryReservation] = []
    var wantedBytes = 0

    var reservedBytes: Int { reservations.reduce(0) { $0 + $1.bytes } }
  }

  /// The allowance of the read on this thread. Without one, a read takes what the budget has.
  static let current = TaskLocal<ReadAllowance?>(wrappedValue: nil)

  private let budget: MemoryBudget
  private let attempt: Attempt
  private let state: Mutex<State>

  package init(in budget: MemoryBudget) {
    self.budget = budget
    attempt = .first
    state = Mutex(State())
  }

  package init(for attempt: Attempt, granted: MemoryReservation) {
    budget = granted.budget
    self.attempt = attempt
    state = Mutex(State(granted: granted))
  }

  /// The least memory with which the read could have succeeded, or 0 if it has lacked none.
  package var wantedBytes: Int { state.withLock { $0.wantedBytes } }

  var reservedBytes: Int { state.withLock { $0.reservedBytes } }

  /// Runs `read`, whose ranges all take their memory from this allowance.
  package func cover<Output>(_ read: () throws(StoreError) -> Output) throws(StoreError) -> Output {
    try Self.current.withValue(self) { Result(catching: read) }.get()
  }

  /// Reserves memory for a part of the response. Returns nil if there is no room now.
  package func reserve(_ bytes: Int) -> MemoryReservation? {
    let reservation = MemoryReservation(for: .response, in: budget)
    return grow(reservation, by: bytes) ? reservation : nil
  }

  /// Adds to a reservation, first from the granted memory. Returns false if there is no room now.
  func grow(_ reservation: MemoryReservation, by more: Int) -> Bool {
    if more == 0 { return true }

    return state.withLock { state in
      let drawn = min(more, state.granted?.bytes ?? 0)
      guard reservation.grow(by: more - drawn, isOptional: attempt == .first) else {
        state.wantedBytes = state.reservedBytes + more
        return false
      }

      // In this order, no other request can get the bytes in between.
      reservation.settle(at: reservation.bytes + drawn)
      if let granted = state.granted {
        granted.settle(at: granted.bytes - drawn)
      }
      if !state.reservations.contains(where: { $0 === reservation }) {
        state.reservations.append(reservation)
      }
      return true
    }
  }

  /// Notes that the read needs at least `bytes` in all.
  package func want(_ bytes: Int) {
    state.withLock { $0.wantedBytes = max($0.wantedBytes, bytes) }
  }

  /// Releases all memory but that of results which are still in use.
  package func end() {
    state.withLock { state in
      state.granted?.settle(at: 0)
      state.reservations = []
    }
  }

  package var remedy: Remedy {
    let wanted = wantedBytes
    let largest = MemoryShare.reservedBytesMax(in: budget)
    if wanted > largest { return .refuse(.tooLarge(bytesMax: largest)) }

    return switch attempt {
    case .first: .wait(bytes: wanted, for: .measured)
    case .measured: .wait(bytes: largest, for: .last)
    case .last: .refuse(.busy)
    }
  }
}
