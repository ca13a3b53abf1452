internal import Synchronization

/// A counter at a stable address, which C code increments atomically.
@safe
final class SharedCounter: Sendable {
  private nonisolated(unsafe) let word: UnsafeMutablePointer<Atomic<UInt64>>

  init() {
    unsafe word = .allocate(capacity: 1)
    unsafe word.initialize(to: Atomic(0))
  }

  deinit {
    unsafe word.deinitialize(count: 1)
    unsafe word.deallocate()
  }

  var value: UInt64 { unsafe word.pointee.load(ordering: .relaxed) }

  var address: UnsafeMutablePointer<UInt64> {
    unsafe UnsafeMutableRawPointer(word).assumingMemoryBound(to: UInt64.self)
  }
}
