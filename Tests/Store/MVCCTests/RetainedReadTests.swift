import KeelsonMVCC
import KeelsonPrimitives
import Testing

@Suite("Reads that outlive a compaction") struct RetainedReadTests {
  private let all = SteppedStore.range("k", end: "l")

  private func compact(_ step: SteppedStore) throws {
    try step.apply(.compact(Revision(step.revision)))
    try step.compactAll()
    try step.store.purgeAll()
  }

  @Test("return their revision, whatever changes and however far compaction is", arguments: 1...20)
  func random(seed: Int) throws {
    var configuration = StoreConfiguration()
    (configuration.rangeSliceRecords, configuration.compactionSliceVersions) = (4, 2)
    let step = try SteppedStore(configuration)
    var generator = SplitMix64(seed: UInt64(seed))
    for _ in 0..<60 { try step.put("k\(generator.next(below: 50))", "old") }
    let expected = try step.store.range(all).records.map { SeenRecord($0) }
    let read = RetainedRead(of: [all.keys], at: Revision(step.revision), in: step.store)
    var rest: KeyRange? = all.keys

    var found: [SeenRecord] = []
    while let keys = rest {
      try step.delete(
        "k\(generator.next(below: 50))", end: generator.next(below: 8) == 0 ? "l" : "")
      for _ in 0..<3 { try step.put("k\(generator.next(below: 50))", "new") }
      try step.apply(.compact(Revision(step.revision)))
      for _ in 0..<generator.next(below: 12) { _ = step.store.compactSlice() }
      try step.store.purgeAll()

      let chunk = try read.records(
        in: keys, maxRecords: 3, maxBytes: 1 + generator.next(below: 100),
        maxLoadedBytes: 1 + generator.next(below: 100))
      #expect(chunk.records.count <= 3)
      found += chunk.records.map { SeenRecord($0) }
      rest = chunk.rest
    }
    #expect(found == expected)
    try step.compactAll()
    #expect(step.store.finishedCompactRevision.rawValue == step.revision)
    #expect(step.store.logicalBytes == step.store.liveBytes)
  }

  @Test("limit the versions that they load, apart from those in memory")
  func loading() throws {
    let step = try SteppedStore(StoreConfiguration())
    let value = String(repeating: "x", count: 1_000)
    for number in 0..<9 { try step.put("k\(number)", value) }
    let read = RetainedRead(of: [all.keys], at: Revision(step.revision), in: step.store)
    for number in 4..<9 { try step.put("k\(number)", "new") }
    let part = try read.records(in: all.keys, maxRecords: 9, maxBytes: .max, maxLoadedBytes: 1_500)
    #expect(part.records.map(\.value) == Array(repeating: bytes(value), count: 6))
    #expect(part.rest?.key == bytes("k6"))
  }

  @Test("fail beyond the memory limit, which a released read frees")
  func memory() throws {
    var configuration = StoreConfiguration()
    configuration.engineReadBytes = 1_500
    let step = try SteppedStore(configuration)
    let (key, value) = (bytes("k"), String(repeating: "x", count: 1_000))
    for _ in 0..<2 {
      try step.put("k", value)
      let reads = (0..<2).map { _ in
        RetainedRead(of: [KeyRange(key)], at: Revision(step.revision), in: step.store)
      }
      try step.put("k", "new")
      try compact(step)
      #expect(try reads[0].record(key)?.value == bytes(value))
      #expect(throws: StoreError.compacted) { try reads[1].record(key) }
    }
  }
}
