import Dispatch
import KeelsonAccess
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonIdentity

@Suite("The queue of password hashing")
struct PasswordHashingPoolTests {
  /// A pool of one thread, which is blocked until `open`, and the results of its jobs.
  private final class Bench: Sendable {
    let pool: PasswordHashingPool
    let done = Mutex<[String]>([])
    private let gate = DispatchSemaphore(value: 0)
    private let hasBegun = Mutex(false)

    init(maxCount: Int) async throws {
      pool = PasswordHashingPool(threads: 1, maxCount: maxCount)
      pool.run(for: LoginSource(remoteAddress: "", user: "")) {
        self.hasBegun.withLock { $0 = true }
        self.gate.wait()
      } refuse: {
      }
      try await waitUntil("the thread to be busy") { hasBegun.withLock { $0 } }
    }

    func add(_ address: String, _ user: String) {
      let name = "\(address) \(user)"
      let source = LoginSource(remoteAddress: address + ":1", user: .init(user))
      pool.run(for: source) {
        self.done.withLock { $0.append(name) }
      } refuse: {
        self.done.withLock { $0.append("refused: " + name) }
      }
    }

    /// Unblocks the pool, and waits until this many jobs have finished.
    func open(_ count: Int) async throws -> [String] {
      gate.signal()
      try await waitUntil("\(count) results") { done.withLock { $0.count } >= count }
      return done.withLock { $0 }
    }
  }

  @Test("addresses are served round-robin, and so are the users within one address")
  func turns() async throws {
    let bench = try await Bench(maxCount: 100)
    for _ in 0..<5 { bench.add("10.0.0.1", "ann") }
    bench.add("10.0.0.1", "bob")
    bench.add("10.0.0.2", "ann")
    let order = try await bench.open(7)
    #expect(order[..<4] == ["10.0.0.1 ann", "10.0.0.2 ann", "10.0.0.1 bob", "10.0.0.1 ann"])
  }

  @Test("when the queue is full, the latest job of the address with the most jobs is rejected")
  func bound() async throws {
    let bench = try await Bench(maxCount: 4)
    for _ in 0..<6 { bench.add("10.0.0.1", "ann") }
    bench.add("10.0.0.2", "bob")
    let order = try await bench.open(7)
    #expect(order[..<3].allSatisfy { $0 == "refused: 10.0.0.1 ann" })
    #expect(order[3...] == ["10.0.0.1 ann", "10.0.0.2 bob", "10.0.0.1 ann", "10.0.0.1 ann"])
  }

  @Test("an address is identified without its port, and an IPv6 address by its first half")
  func addresses() {
    func network(_ address: String) -> Bytes {
      LoginSource(remoteAddress: address, user: "ann").network
    }
    #expect(network("10.0.0.1:5") == network("10.0.0.1:6"))
    #expect(network("10.0.0.1:5") == network("[::ffff:10.0.0.1]:6"))
    #expect(network("10.0.0.1:5") != network("10.0.0.2:5"))
    #expect(network("[2001:db8:1:2:3::4]:5") == network("[2001:db8:1:2:5::6]:7"))
    #expect(network("[2001:db8:1:2::4]:5") != network("[2001:db8:1:3::4]:5"))
  }
}
