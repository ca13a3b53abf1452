import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMemory

/// Keeps what each numbered request has got.
private final class Requests: Sendable {
  let budget: MemoryBudget
  private let granted = Mutex<[Int: MemoryReservation]>([:])
  private let refused = Mutex<Set<Int>>([])

  init(capacity: Int = 1_600, waitMilliseconds: Int = 3_600_000) {
    budget = MemoryBudget(capacity: capacity, waitMilliseconds: waitMilliseconds)
  }

  var holders: [Int] { granted.withLock { $0.keys.sorted() } }
  var refusals: [Int] { refused.withLock { $0.sorted() } }

  func send(_ number: Int, _ bytes: Int, _ use: MemoryUse, flow: Int? = nil) {
    switch budget.request(bytes, for: use, flow: flow, completion: { self.note(number, $0) }) {
    case .granted(let reservation): note(number, reservation)
    case .refused: note(number, nil)
    case .queued: break
    }
  }

  private func note(_ number: Int, _ reservation: MemoryReservation?) {
    if reservation == nil { refused.withLock { _ = $0.insert(number) } }
    granted.withLock { $0[number] = reservation }
  }

  func end(_ number: Int) { _ = granted.withLock { $0.removeValue(forKey: number) } }
}

@Suite("A memory budget")
struct ReservationTests {
  @Test("keeps a part for bodies, writes and responses while a plan has all that it can get")
  func ownParts() {
    let requests = Requests()
    requests.send(0, .max, .plan)
    requests.send(5, 200, .parked)
    requests.send(1, 101, .write)
    requests.send(2, 100, .write)
    requests.send(3, 100, .response)
    requests.send(4, 200, .body)
    #expect(requests.holders == [0, 2, 3, 4, 5])

    requests.end(0)
    #expect(requests.holders == [1, 2, 3, 4, 5])
  }

  @Test("lets no later request take the memory that a large one waits for")
  func order() {
    let requests = Requests()
    requests.send(0, 600, .response)
    requests.send(1, 1_000, .plan)
    requests.send(2, 200, .write)
    #expect(requests.holders == [0])

    requests.end(0)
    #expect(requests.holders == [1, 2])
  }

  @Test("serves a write while the bodies behind it wait for its body")
  func bodies() {
    let requests = Requests()
    requests.send(0, 200, .body)
    requests.send(1, 200, .body)
    requests.send(2, 1_000, .write)
    #expect(requests.holders == [0, 2])
  }

  @Test("lets work that is under way grow before those that wait, unless it can do without")
  func growth() throws {
    let requests = Requests()
    let page = try #require(requests.budget.take(600, for: .response))
    requests.send(0, 1_000, .plan)
    #expect(!page.grow(by: 100, isOptional: true))
    #expect(page.grow(by: 700))
    #expect(!page.grow(by: 1))

    page.settle(at: 100)
    #expect(requests.holders == [0])
  }

  @Test("counts unsent responses, and is crowded by them while others wait")
  func unsent() {
    let requests = Requests()
    requests.budget.addUnsent(350)
    #expect(!requests.budget.isCrowdedByResponses)

    requests.send(0, 1_000, .plan)
    #expect(requests.budget.isCrowdedByResponses)

    requests.budget.addUnsent(-50)
    #expect(requests.holders == [0])
    #expect(!requests.budget.isCrowdedByResponses)
  }

  @Test("serves those that wait when it grows")
  func capacity() {
    let requests = Requests()
    requests.send(0, 1_000, .plan)
    requests.send(1, 1_000, .plan)
    requests.budget.capacity = 3_200
    #expect(requests.holders == [0, 1])
  }

  @Test("ends a wait after its timeout")
  func timeout() async throws {
    let requests = Requests(waitMilliseconds: 1)
    requests.send(0, 1_000, .plan)
    requests.send(1, 201, .plan)
    try await waitUntil("the refusal") { requests.refusals == [1] }
    #expect(requests.budget.statistics.waiting == 0)
    #expect(requests.budget.bytes(of: .plan) == 1_000)
  }

  @Test(
    "is never exceeded, and serves every request in the end",
    arguments: TestSettings.seeds(20, long: 500))
  func random(seed: UInt64) {
    let replay = Comment(
      rawValue: TestSettings.replay(seed: seed, filter: "ReservationTests/random"))
    var random = SplitMix64(seed: seed)
    let requests = Requests()
    var served = 0
    func endOne() {
      guard let number = requests.holders.randomElement(using: &random) else { return }
      requests.end(number)
      served += 1
    }
    var reserved: Int { MemoryUse.allCases.map(requests.budget.bytes).reduce(0, +) }

    for number in 0..<300 {
      let bytes = Int.random(in: 1...(Bool.random(using: &random) ? 100 : 2_000), using: &random)
      let use = MemoryUse.allCases.randomElement(using: &random) ?? .body
      requests.send(number, bytes, use, flow: .random(in: 0..<3, using: &random))
      #expect(reserved <= 1_600, replay)
      if Int.random(in: 0..<5, using: &random) > 0 { endOne() }
    }
    while !requests.holders.isEmpty {
      endOne()
      #expect(reserved <= 1_600, replay)
    }
    #expect(served == 300, replay)
    #expect(reserved == 0, replay)
  }
}

@Suite("A memory ledger")
struct MemoryLedgerTests {
  private let budget = MemoryBudget(capacity: 16 << 20)

  @Test("counts each item once, with its largest size, until it ends")
  func items() throws {
    let ledger = MemoryLedger(for: .plan, in: budget)
    for (item, mebibytes) in [("a", 2), ("a", 3), ("a", 1), ("b", 2)] {
      try ledger.hold(mebibytes << 20, for: item)
    }
    #expect(budget.bytes(of: .plan) == (5 << 20) - MemoryLimits.unreservedBytes)

    ledger.end()
    #expect(budget.bytes(of: .plan) == 0)
  }

  @Test("tells work that must try again from work that can never fit")
  func shortages() throws {
    let ledger = MemoryLedger(for: .plan, in: budget)
    let other = budget.hold(budget.largest, for: .plan)
    try ledger.hold(MemoryLimits.unreservedBytes, for: "small")
    #expect(throws: MemoryShortage.busy) { try ledger.hold(1, for: "more") }
    #expect(throws: MemoryShortage.tooLarge(bytesMax: 12 << 20)) {
      try ledger.hold(12 << 20, for: "large")
    }

    ledger.stopRefusing()
    try ledger.hold(12 << 20, for: "large")
    #expect(budget.bytes(of: .plan) == 24 << 20)
    withExtendedLifetime(other) {}
  }

  @Test("forgets the items of work that keeps nothing")
  func forgetting() async throws {
    let ledger = MemoryLedger(for: .plan, in: budget)
    try await MemoryLedger.current.withValue(ledger) {
      try await MemoryLedger.forgetting { try ledger.hold(10 << 20, for: "hint") }
    }
    try ledger.hold(10 << 20, for: "plan")
  }
}
