import Foundation
import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonMVCC

@Suite("Slices of long work")
struct StoreSliceTests {
  private final class Counter: Sendable { let value = Mutex(0) }

  /// A thread that holds a lock until it is signalled to release it.
  private struct Holder {
    let end = DispatchSemaphore(value: 0)
    let hasEnded = DispatchSemaphore(value: 0)

    init(_ counter: Counter) {
      let begun = DispatchSemaphore(value: 0)
      Thread.detachNewThread { [end, hasEnded] in
        counter.value.withLock { _ in
          begun.signal()
          end.wait()
        }
        hasEnded.signal()
      }
      begun.wait()
    }
  }

  @Test("take the lock as soon as it is free")
  func free() {
    let counter = Counter()
    let holder = Holder(counter)
    var pauses = 0
    let response = counter.value.withLockForSlice {
      pauses += 1
      if pauses < 3 { return }
      holder.end.signal()
      holder.hasEnded.wait()
    } _: { (value) -> Int in
      value += 1
      return value
    }
    #expect(response == 1 && pauses == 3)
  }

  @Test("block on the lock if it is never free")
  func taken() {
    let counter = Counter()
    let holder = Holder(counter)
    var pauses = 0
    let response = counter.value.withLockForSlice {
      pauses += 1
      // This is the last pause.
      if pauses == 20 { holder.end.signal() }
    } _: { (value) -> Int in
      value += 1
      return value
    }
    #expect(response == 1 && pauses == 20)
  }

  @Test("are never postponed while a caller waits for them")
  func impatience() {
    let (pauses, readers) = (Counter(), Counter())
    let recent = RecentRecords(after: .zero, maxBytes: 1) {
      pauses.value.withLock { $0 += 1 }
      readers.value.withLock { $0 = 0 }
    }
    readers.value.withLock { $0 = 1 }
    // Uses its own thread, because waiting tests such as this one may occupy all dispatch threads.
    Thread.detachNewThread {
      while readers.value.withLock({ $0 }) > 0 { for _ in 0..<1_000 { _ = recent.byteCount } }
    }
    func read(longest: Int, times: Int) {
      for _ in 0..<times {
        if readers.value.withLock({ $0 }) == 0 { return }
        _ = recent.slice(from: Revision(1), through: .zero, maxEvents: 1, longest: longest)
      }
    }
    read(longest: 1, times: 20_000)
    #expect(pauses.value.withLock { $0 } == 0)
    // Confirms that the lock was contended. Otherwise the test would prove nothing.
    read(longest: .max, times: .max)
    #expect(pauses.value.withLock { $0 } > 0)
  }

  @Test("release older values in portions, also long ones, and wait when they have to")
  func portions() throws {
    let (requested, shouldContinue) = (Counter(), Counter())
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = 1
    configuration.canReleaseMore = { _ in
      requested.value.withLock { $0 += 1 }
      return shouldContinue.value.withLock { $0 > 0 }
    }
    let step = try SteppedStore(configuration)
    let value = String(repeating: "v", count: 1 << 20)
    for _ in 0...100 { try step.put("k", value) }
    for _ in 1...2 {
      try step.store.writeToEngine()
      step.store.releaseValues()
      #expect((67...69).contains(step.store.recent.replacedBytes >> 20))
    }
    requested.value.withLock { $0 = 0 }
    shouldContinue.value.withLock { $0 = 1 }
    step.store.releaseValues()
    #expect(step.store.recent.replacedBytes == 0)
    #expect(requested.value.withLock { $0 } == 3)
  }

  @Test("of a lease's keys return all of them, in order")
  func leasedKeys() throws {
    var configuration = StoreConfiguration()
    configuration.keysDeletedAtOnce = 10
    configuration.rangeSliceRecords = 7
    let step = try SteppedStore(configuration)
    try step.apply(.grantLease(LeaseID(5), seconds: 100))
    for number in 100..<150 { try step.put("k\(number)", "v", lease: 5) }
    let expected = (100..<150).map { bytes("k\($0)") }
    #expect(step.store.keys(of: LeaseID(5)) == expected)
    #expect(step.store.everyKey(of: LeaseID(5)) { expected.contains($0) })
    var requested = 0
    let holds = step.store.everyKey(of: LeaseID(5)) { key in
      requested += 1
      return key != expected[20]
    }
    #expect(!holds && requested == 21)
  }

  @Test("are not used up by deleted keys in a read of the current revision")
  func deletedKeys() throws {
    let step = try SteppedStore()
    for number in 100..<300 { try step.put("key/\(number)", "v") }
    try step.delete("key/100", end: "key/299")
    let slice = step.store.state.withLock { state in
      var slice = RangeSlice()
      state.collect(
        from: bytes("key/"), to: bytes("key0"), at: state.revision, maxRecords: 10, maxVisited: 1,
        wantsValues: true, into: &slice)
      return slice
    }
    #expect(slice.records.map(\.key) == [bytes("key/299")] && slice.next == nil)
  }
}
