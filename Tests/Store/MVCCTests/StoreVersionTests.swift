import KeelsonMVCC
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@Suite("The versions of some keys")
struct StoreVersionTests {
  private func pages(of query: VersionQuery, in store: Store) throws -> [Record] {
    var query = query
    var found: [Record] = []
    while true {
      let page = try store.versions(query)
      found += page.records
      guard page.hasMore, let last = page.records.last else { return found }
      query.keys.key = last.key
      query.resumed = last.revision.main
    }
  }

  private func lines(_ records: [Record]) -> [String] {
    records.map { "\($0.key) \($0.revision.main) \($0.version) \($0.value)" }
  }

  @Test("are those of the log, in pages, from memory and from the engine")
  func model() throws {
    for seed in TestSettings.seeds(10, long: 300) {
      var random = SplitMix64(seed: seed)
      var configuration = StoreConfiguration()
      configuration.rangeSliceRecords = 3
      var step = try SteppedStore(configuration)
      for number in 0..<80 {
        let key = "k\(Int.random(in: 0..<10, using: &random))"
        if Int.random(in: 0..<4, using: &random) == 0 {
          try step.delete(key)
        } else {
          try step.put(key, "\(number)")
        }
        if number == 40 {
          try step.store.writeToEngine()
          try step.reopen()
        }
      }

      var log: [Record] = []
      var next = Revision(2)
      while next.rawValue <= step.revision {
        let slice = try step.store.historyEvents(
          from: next, through: Revision(step.revision), maxEvents: 1_000)
        log += slice.events.map(\.record)
        next = slice.through.next
      }

      let start = Revision(.random(in: 1...step.revision, using: &random))
      let last = Revision(.random(in: start.rawValue...step.revision, using: &random))
      let replay = TestSettings.replay(seed: seed, filter: "StoreVersionTests/model")
      for keys in [KeyRange(bytes("k3")), KeyRange(bytes("k2"), end: bytes("k9"))] {
        let trails = Dictionary(grouping: log.filter { keys.contains($0.key) }, by: \.key)
          .sorted { isOrdered($0.key, before: $1.key) }.map(\.value)
        let written = trails.joined().filter {
          $0.revision.main > start && $0.revision.main <= last
        }
        let writes = VersionQuery(.written(after: start, through: last), of: keys)
        #expect(try lines(pages(of: writes, in: step.store)) == lines(written), "\(replay)")

        let changed = trails.filter { $0.contains { $0.revision.main > start } }
        let replaced = changed.compactMap { $0.last { $0.revision.main <= start } }
        let states = VersionQuery(.replaced(since: start), of: keys)
        #expect(
          try lines(pages(of: states, in: step.store))
            == lines(replaced.filter { !$0.isTombstone }),
          "\(replay)")
      }
    }
  }

  @Test("are refused if some of them may be compacted")
  func compacted() throws {
    let step = try SteppedStore()
    try step.put("a", "1")
    try step.put("a", "2")
    try step.apply(.compact(Revision(3)))

    let query = VersionQuery(.replaced(since: Revision(2)), of: KeyRange(bytes("a")))
    #expect(throws: StoreError.compacted) { try step.store.versions(query) }
  }
}
