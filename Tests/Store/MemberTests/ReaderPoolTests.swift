import Dispatch
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("Reader threads") struct ReaderPoolTests {
  @Test("are never all occupied by long reads")
  func longReads() throws {
    let pool = try ReaderPool(threads: 3)
    let end = DispatchSemaphore(value: 0)
    let done = Atomic<Int>(0)
    for _ in 0..<8 {
      let isTaken = pool.run(in: .long) {
        end.wait()
        done.add(1, ordering: .relaxed)
      }
      #expect(isTaken)
    }
    // More of the others than there are threads.
    for _ in 0..<8 {
      let short = DispatchSemaphore(value: 0)
      #expect(pool.run { short.signal() })
      #expect(short.wait(timeout: .now() + 60) == .success)
    }
    #expect(done.load(ordering: .relaxed) == 0)
    for _ in 0..<8 { end.signal() }
    pool.close()
    #expect(done.load(ordering: .relaxed) == 8)
    #expect(!pool.run {})
  }

  @Test("alternate between bulk reads and short ones")
  func bulk() throws {
    let pool = try ReaderPool(threads: 2)
    let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    for _ in 0..<2 {
      _ = pool.run {
        begun.signal()
        end.wait()
      }
      try #require(begun.wait(timeout: .now() + 60) == .success)
    }
    let done = Mutex<[String]>([])
    for name in ["piece 1", "piece 2", "piece 3", "piece 4", "get 1", "get 2"] {
      let read: @Sendable () -> Void = {
        done.withLock { $0.append(name) }
        begun.signal()
      }
      #expect(pool.run(in: name.hasPrefix("piece") ? .bulk : .short, read))
    }
    end.signal()
    for _ in 0..<6 { #expect(begun.wait(timeout: .now() + 60) == .success) }
    end.signal()
    pool.close()
    let order = done.withLock { $0 }
    #expect(order == ["piece 1", "get 1", "piece 2", "get 2", "piece 3", "piece 4"])
  }

  @Test("leave no read waiting while one of them sleeps")
  func everyThreadIsWoken() throws {
    let pool = try ReaderPool(threads: 4)
    defer { pool.close() }
    // Each round arrives while the threads finish the last one, and look for more work.
    for round in 0..<TestSettings.size(4_000, long: 20_000) {
      let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
      defer { for _ in 0..<4 { end.signal() } }
      for _ in 0..<4 {
        _ = pool.run {
          begun.signal()
          end.wait()
        }
      }
      for _ in 0..<4 {
        try #require(begun.wait(timeout: .now() + 30) == .success, "round \(round)")
      }
    }
  }

  @Test("reject new reads while too many wait, but not those that complete a write's response")
  func bound() throws {
    let pool = try ReaderPool(threads: 2)
    let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    let done = Atomic<Int>(0)
    for _ in 0..<2 {
      let isTaken = pool.run {
        begun.signal()
        end.wait()
      }
      #expect(isTaken)
      begun.wait()
    }
    for _ in 0..<MemberLimits.waitingReads { _ = pool.run { done.add(1, ordering: .relaxed) } }
    #expect(!pool.run {})
    let isTaken = pool.run(queuedMax: .max) { done.add(1, ordering: .relaxed) }
    #expect(isTaken)
    for _ in 0..<2 { end.signal() }
    pool.close()
    #expect(done.load(ordering: .relaxed) == MemberLimits.waitingReads + 1)
  }

  @Test("leave a processor free of one user's costly work", arguments: ReaderPool.API.allCases)
  func costlyUser(api: ReaderPool.API) throws {
    let pool = try ReaderPool(threads: 5, processors: 2)
    let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    let share = api == .etcd ? 4 : 3
    defer {
      for _ in 0..<share + 2 { end.signal() }
      pool.close()
    }
    func submit(as user: ByteString) {
      _ = pool.run(for: api, of: .init(user: user)) {
        let start = ReaderPool.threadTime
        while ReaderPool.threadTime - start <= ReaderPool.costlyStep {}
        begun.signal()
        end.wait()
      }
    }
    for _ in 0..<share + 2 { submit(as: "ann") }
    for _ in 0..<share { try #require(begun.wait(timeout: .now() + 60) == .success) }
    #expect(pool.waitingCount == 2)

    for _ in 0..<share { end.signal() }
    try #require(begun.wait(timeout: .now() + 60) == .success)
    submit(as: "bob")
    try #require(begun.wait(timeout: .now() + 60) == .success)
    #expect(pool.waitingCount == 1)
  }

  /// A load that always keeps some reads queued.
  private final class Traffic: Sendable {
    let pool: ReaderPool
    let isOver = Atomic<Bool>(false)

    init(_ pool: ReaderPool) { self.pool = pool }

    func add() {
      _ = pool.run { [self] in if !isOver.load(ordering: .relaxed) { add() } }
    }
  }

  @Test("run long reads however many others arrive")
  func longReadAmongOthers() throws {
    let pool = try ReaderPool(threads: 3)
    let traffic = Traffic(pool)
    for _ in 0..<8 { traffic.add() }
    let long = DispatchSemaphore(value: 0)
    let isTaken = pool.run(in: .long) { long.signal() }
    #expect(isTaken)
    #expect(long.wait(timeout: .now() + 60) == .success)
    traffic.isOver.store(true, ordering: .relaxed)
    pool.close()
  }
}
