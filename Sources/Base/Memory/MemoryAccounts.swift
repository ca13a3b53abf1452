/// The rules of a `MemoryBudget`: what is reserved, who waits, and whose turn it is.
struct MemoryAccounts {
  struct Waiter {
    var ticket: UInt64
    var bytes: Int
    var use: MemoryUse
    /// The user or connection. The flows of a queue take turns.
    var flow: Int?
    /// The round-robin round in which it gets its memory. That is later than the current round and
    /// than that of the flow's previous request, so that new requests cannot starve queued ones.
    var round = 0
    var completion: @Sendable (MemoryReservation?) -> Void
  }

  private struct Account {
    var reserved = 0
    /// Ordered by round, and then by arrival.
    var queue: [Waiter] = []
    /// The round of the last request that got its memory.
    var round = 0
  }

  var capacity: Int
  /// The bytes of responses that connections have not sent yet.
  var unsentBytes = 0
  private(set) var waiterCount = 0
  private var accounts = MemoryUse.allCases.map { _ in Account() }

  init(capacity: Int) { self.capacity = capacity }

  /// The part for which all uses compete. Their own parts are the rest.
  static func commonBytes(of capacity: Int) -> Int { capacity / 4 * 3 }

  func bytes(of use: MemoryUse) -> Int {
    accounts[use.rawValue].reserved + (use == .response ? unsentBytes : 0)
  }

  mutating func add(_ bytes: Int, to use: MemoryUse) { accounts[use.rawValue].reserved += bytes }

  // MARK: Room

  private func fitsOwnPart(_ more: Int, _ use: MemoryUse) -> Bool {
    more <= use.ownBytes(of: capacity) - bytes(of: use)
  }

  /// A sole holder may exceed the ceiling.
  private func fitsCeiling(_ more: Int, _ use: MemoryUse) -> Bool {
    guard let ceiling = use.ceiling(of: capacity), bytes(of: use) > 0 else { return true }
    return more <= ceiling - bytes(of: use)
  }

  private func fitsCommonPart(_ more: Int, _ use: MemoryUse) -> Bool {
    var free = Self.commonBytes(of: capacity)
    for other in MemoryUse.allCases {
      let excess = bytes(of: other) - other.ownBytes(of: capacity)
      free -= other == use ? excess : max(0, excess)
    }
    return more <= free
  }

  func fits(_ more: Int, _ use: MemoryUse) -> Bool {
    fitsOwnPart(more, use) || fitsCeiling(more, use) && fitsCommonPart(more, use)
  }

  /// Whether the first request of a queue lacks room in the common part. Later requests must then
  /// leave that alone.
  private var isCommonPartAwaited: Bool {
    waiterCount > 0
      && accounts.contains { $0.queue.first.map { fitsCeiling($0.bytes, $0.use) } ?? false }
  }

  /// Whether requests wait for memory that responses hold.
  var areResponsesAwaited: Bool { isCommonPartAwaited && !fitsOwnPart(0, .response) }

  /// Returns whether a new request may have its memory before those that wait.
  func admits(_ more: Int, _ use: MemoryUse) -> Bool {
    let isFirst = accounts[use.rawValue].queue.isEmpty
    // The own part is not what the queue waits for, unless a ceiling holds it up.
    if fitsOwnPart(more, use) { return isFirst || use.ceiling(of: capacity) == nil }
    return isFirst && !isCommonPartAwaited && fits(more, use)
  }

  // MARK: Queues

  /// Returns false if the queue is full, or the waiter's flow already has half of its places.
  mutating func enqueue(_ new: Waiter, waitingMax: Int) -> Bool {
    let index = new.use.rawValue
    let own = new.flow == nil ? [] : accounts[index].queue.filter { $0.flow == new.flow }
    let count = accounts[index].queue.count
    guard count < waitingMax, own.count < max(1, waitingMax / 2) else { return false }

    var new = new
    new.round = max(accounts[index].round, own.last?.round ?? 0) + 1
    let position = accounts[index].queue.firstIndex { $0.round > new.round } ?? count
    accounts[index].queue.insert(new, at: position)
    waiterCount += 1
    return true
  }

  mutating func withdraw(_ ticket: UInt64, from use: MemoryUse) -> Waiter? {
    guard let position = accounts[use.rawValue].queue.firstIndex(where: { $0.ticket == ticket })
    else { return nil }
    waiterCount -= 1
    return accounts[use.rawValue].queue.remove(at: position)
  }

  /// Reserves the memory of the waiters whose turn it is, and returns them.
  mutating func grant() -> [Waiter] {
    var granted: [Waiter] = []
    while let waiter = next {
      _ = withdraw(waiter.ticket, from: waiter.use)
      accounts[waiter.use.rawValue].round = waiter.round
      add(waiter.bytes, to: waiter.use)
      granted.append(waiter)
    }
    return granted
  }

  /// The common part goes to the oldest request that is first in its queue, so that small ones
  /// cannot starve it.
  private var next: Waiter? {
    if waiterCount == 0 { return nil }
    let heads = accounts.compactMap(\.queue.first).filter { fitsCeiling($0.bytes, $0.use) }
    if let small = heads.first(where: { fitsOwnPart($0.bytes, $0.use) }) { return small }
    return heads.min { $0.ticket < $1.ticket }.flatMap { fits($0.bytes, $0.use) ? $0 : nil }
  }
}
