import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Synchronization
import Testing

@Suite("Purging compacted versions from the engine")
struct StorePurgeTests {
  /// A store that has applied some commands, and its content after each.
  private struct History {
    var step: SteppedStore
    /// All keys with their values, by the number of the last command.
    var states: [LogIndex: [String]] = [:]

    /// Keys that are written, deleted and written again, over several flushes, and then compacted.
    init() throws {
      var configuration = StoreConfiguration()
      configuration.droppedBytes = 0
      configuration.engineBatchBytes = 1
      step = try SteppedStore(configuration)
      try note()
      for round in 0..<3 {
        for key in ["a", "b", "c", "d", "e"] { try write { try $0.put(key, "\(round)") } }
        _ = try step.store.flush()
        try write { try $0.delete("a") }
        try write { try $0.delete("b", end: "d") }
        if round == 1 { _ = try step.store.flush() }
        try write { try $0.put("c", "again") }
      }
      try write { try $0.apply(.compact($0.store.currentRevision)) }
      try write { try $0.put("f", "last") }
      while step.store.compactSlice() {}
    }

    private mutating func write(_ body: (SteppedStore) throws -> Void) throws {
      try body(step)
      try note()
    }

    private mutating func note() throws {
      states[step.store.appliedIndex] = try Self.state(of: step.store)
    }

    static func state(of store: Store) throws -> [String] {
      try store.range(SteppedStore.range("a", end: "z")).records.map {
        "\(String(decoding: $0.key, as: UTF8.self)) \($0.revision) \(String(decoding: $0.value, as: UTF8.self))"
      }
    }
  }

  private func records(_ engine: MemoryEngine) throws -> [Bytes] {
    var keys: [Bytes] = []
    try engine.scan(.records, from: [], to: nil) { key, _ in
      keys.append(key)
      return true
    }
    return keys
  }

  @Test("a crash between any two steps resurrects no key and loses none")
  func crashes() throws {
    let whole = try History()
    try whole.step.store.purgeAll()
    // c, d, e, f, and nothing else.
    let kept = try records(whole.step.engine)
    #expect(kept.count == 4)
    var crashes = 0
    for last in 0..<1_000 {
      var isOver = false
      var keeping = 0
      while true {
        var history = try History()
        let engine = history.step.engine
        let calls = Mutex(0)
        engine.setFault { call in
          if call == .read { return nil }
          return calls.withLock { calls in
            calls += 1
            return calls > last ? .noSpace(detail: "full") : nil
          }
        }
        do throws(StoreError) {
          while try history.step.store.purge() {}
          try history.step.store.purgeAll()
          isOver = true
        } catch {
          #expect(error == .engineFull(detail: "full"))
        }
        engine.setFault(nil)
        if keeping > engine.unflushedBatches {
          // Without a crash the purge continues where it stopped.
          try history.step.store.purgeAll()
          #expect(try records(engine) == kept, "after \(last) calls")
          break
        }
        engine.crash(keeping: keeping)
        try history.step.reopen()
        let store = history.step.store
        store.checkInvariants()
        let state = try History.state(of: store)
        #expect(
          state == history.states[store.appliedIndex],
          "after \(last) calls, with \(keeping) batches, at \(store.appliedIndex)")
        keeping += 1
        crashes += 1
      }
      if isOver { break }
    }
    #expect(crashes > 50)
  }

  @Test("the backlog is bounded, also at a start after a crash")
  func bounded() throws {
    var configuration = StoreConfiguration()
    configuration.droppedBytes = 8_000
    var step = try SteppedStore(configuration)
    let value = String(repeating: "v", count: 100)
    var purges = 0
    for number in 0..<4_000 {
      // Some keys change often, some seldom, and some are gone soon.
      try step.put("often \(number % 7)", value)
      if number % 10 == 0 { try step.put("seldom \(number * 7 % 900)", value) }
      if number % 3 == 0 { try step.put("short \(number)", value) }
      if number % 3 == 1, number > 30 { try step.delete("short \(number - 31)") }
      if number % 20 != 0 { continue }
      try step.apply(.compact(step.store.currentRevision))
      try step.compactAll()
      while try step.store.purge() { purges += 1 }
      let kept = step.store.logicalBytes
      #expect(step.engine.sizeOnDisk <= kept + max(8_000, kept / 2) + 1_000)
    }
    #expect(purges > 20 && purges < 200)
    let expected = (step.store.logicalBytes, try step.store.hashKV())
    _ = try step.store.flush()
    step.engine.crash()
    try step.reopen()
    step.store.checkInvariants()
    #expect(step.store.logicalBytes == expected.0)
    #expect(try step.store.hashKV() == expected.1)
    #expect(!(try step.store.purge()))
    try step.store.purgeAll()
    #expect(step.engine.sizeOnDisk < step.store.logicalBytes + 200)
  }
}
