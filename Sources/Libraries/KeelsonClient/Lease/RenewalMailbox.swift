internal import Synchronization

/// Delivers the renewals of one lease to its readers. It buffers the latest 16, followed by the end of the sequence.
final class RenewalMailbox: Sendable {
  private typealias Reader = CheckedContinuation<Result<LeaseRenewal?, KeelsonError>, Never>

  private struct State {
    var renewals: [LeaseRenewal] = []
    /// The terminal result; `.success(nil)` for a normal end.
    var end: Result<LeaseRenewal?, KeelsonError>?
    var readers: [Int: Reader] = [:]
    var lastReader = 0
  }

  private static let renewalsMax = 16

  private let state = Mutex(State())

  func put(_ renewal: LeaseRenewal) {
    let reader: Reader? = state.withLock { state in
      if state.end != nil { return nil }
      if let first = state.readers.keys.min() { return state.readers.removeValue(forKey: first) }
      if state.renewals.count == Self.renewalsMax { state.renewals.removeFirst() }
      state.renewals.append(renewal)
      return nil
    }
    reader?.resume(returning: .success(renewal))
  }

  /// Finishes the sequence, optionally with an error. Later calls are ignored.
  func end(_ error: KeelsonError? = nil) {
    let end: Result<LeaseRenewal?, KeelsonError> = error.map { .failure($0) } ?? .success(nil)
    let readers = state.withLock { state -> [Reader] in
      if state.end != nil { return [] }
      state.end = end
      defer { state.readers = [:] }
      return Array(state.readers.values)
    }
    for reader in readers { reader.resume(returning: end) }
  }

  /// Returns the next renewal; nil after a normal end, or when the task is cancelled.
  func next() async throws(KeelsonError) -> LeaseRenewal? {
    let number = state.withLock { state in
      state.lastReader += 1
      return state.lastReader
    }
    return try await withTaskCancellationHandler {
      await withCheckedContinuation { (reader: Reader) in
        let ready = state.withLock { state -> Result<LeaseRenewal?, KeelsonError>? in
          if !state.renewals.isEmpty { return .success(state.renewals.removeFirst()) }
          if let end = state.end { return end }
          // The cancellation handler may already have run. If it runs later, it finds the registered reader.
          if Task.isCancelled { return .success(nil) }
          state.readers[number] = reader
          return nil
        }
        if let ready { reader.resume(returning: ready) }
      }
    } onCancel: {
      state.withLock { $0.readers.removeValue(forKey: number) }?.resume(returning: .success(nil))
    }.get()
  }
}
