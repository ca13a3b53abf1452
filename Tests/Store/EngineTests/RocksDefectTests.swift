import Dispatch
import KeelsonEngine
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

/// Defects of RocksDB 7.8 that the engine must work around.
struct RocksDefectTests {
  @Test("a batch that is written during a reclaim is durable as a whole or not at all")
  func writeDuringReclaim() throws {
    // RocksDB inserts a batch in order, so the records' memtable stays empty for most of this write.
    var batch = EngineBatch()
    for number in 0..<50_000 { batch.put(.meta, key: Bytes("\(number)".utf8), value: [1]) }
    batch.put(.records, key: [1], value: [1])

    for _ in 0..<TestSettings.size(3, long: 50) {
      let directory = TemporaryDirectory()
      let engine = try RocksEngine(directory: directory.path)
      let isWritten = Atomic(false)
      let ended = DispatchSemaphore(value: 0)
      DispatchQueue.global().async {
        while true {
          let isLast = isWritten.load(ordering: .acquiring)
          try? engine.reclaim(.meta, from: nil, to: nil)
          if isLast { break }
        }
        ended.signal()
      }
      #expect(throws: Never.self) { try engine.apply(batch) }
      isWritten.store(true, ordering: .releasing)
      ended.wait()
      engine.close()

      let reopened = try RocksEngine(directory: directory.path)
      defer { reopened.close() }
      #expect(try reopened.value(.meta, Bytes("0".utf8)) == [1])
      #expect(try reopened.value(.records, [1]) == [1])
    }
  }

  @Test("a scan reports damage in the first block of any file, and does not skip the file")
  func damagedFirstBlock() throws {
    let directory = TemporaryDirectory()
    var options = RocksEngine.Options()
    options.level0Files = 1
    var engine = try RocksEngine(directory: directory.path, options: options)
    for file in 0..<4 as Range<UInt8> {
      var batch = EngineBatch()
      batch.put(.records, key: [file], value: Bytes(repeating: file, count: 100))
      try engine.apply(batch)
      try engine.flush()
    }
    try blockUntil("the files to move to the first level") { engine.statistics.level0Files == 0 }
    engine.close()
    let tables = names(in: directory.path).filter { $0.hasSuffix(".sst") }
    #expect(tables.count == 4)

    for table in tables {
      let path = directory.path + "/" + table
      let intact = readFile(path)
      var damaged = intact
      damaged[50] ^= 1
      writeFile(path, damaged)
      engine = try RocksEngine(directory: directory.path)
      #expect(throws: EngineError.self, "\(table)") { try contents(engine, .records) }
      #expect(throws: EngineError.self, "\(table), in a snapshot") {
        try engine.snapshot().scan(.records, from: [], to: nil) { _, _ in true }
      }
      engine.close()
      writeFile(path, intact)
    }
  }
}
