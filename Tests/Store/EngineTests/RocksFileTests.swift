import Glibc
import KeelsonEngine
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

/// Tests which files RocksDB creates from an engine's writes.
struct RocksFileTests {
  private func key(_ number: Int) -> Bytes {
    var writer = ByteWriter()
    writer.appendBigEndian(UInt64(number))
    return writer.bytes
  }

  private func put(_ numbers: Range<Int>, _ engine: RocksEngine) throws {
    var batch = EngineBatch()
    for number in numbers {
      batch.put(.records, key: key(number), value: Bytes(repeating: 1, count: 1_000))
    }
    batch.put(.leases, key: key(numbers.lowerBound % 3), value: [1])
    batch.put(.meta, key: [0], value: key(numbers.upperBound))
    try engine.apply(batch)
    try engine.flush()
  }

  /// Returns the table files that hold records. All other table files are small.
  private func recordFiles(_ directory: String) -> Set<String> {
    var files: Set<String> = []
    for name in names(in: directory) where name.hasSuffix(".sst") {
      var status = stat()
      if stat(directory + "/" + name, &status) == 0, status.st_size > 10_000 { files.insert(name) }
    }
    return files
  }

  @Test("records that arrive in order are moved to the first level without a rewrite")
  func ordered() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    defer { engine.close() }
    var flushed: Set<String> = []
    for slice in 0..<9 {
      try put(slice * 100..<slice * 100 + 100, engine)
      let files = recordFiles(directory.path)
      #expect(files.isSuperset(of: flushed), "flush \(slice)")
      flushed = files
    }
    #expect(flushed.count == 9)
    try blockUntil("a compaction of level 0") { engine.statistics.level0Files < 8 }
    #expect(recordFiles(directory.path) == flushed)
    #expect(try contents(engine, .records).count == 900)
  }

  @Test("deletions of old records rewrite the files that hold them, and free their space")
  func deletions() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    defer { engine.close() }
    for slice in 0..<6 { try put(slice * 100..<slice * 100 + 100, engine) }
    let before = engine.sizeOnDisk
    var batch = EngineBatch()
    for number in 0..<500 { batch.delete(.records, key: key(number)) }
    try engine.apply(batch)
    try engine.flush()
    try engine.reclaim(.records, from: nil, to: key(500))
    #expect(engine.sizeOnDisk < before / 3)
    #expect(try contents(engine, .records).count == 100)
  }

  @Test("deletions that are flushed alone rewrite the files that hold their records, and no others")
  func interval() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    defer { engine.close() }
    for slice in 0..<6 { try put(slice * 100..<slice * 100 + 100, engine) }
    #expect(try engine.parts(of: .records).map(\.first) == (0..<6).map { key($0 * 100) })
    let flushed = recordFiles(directory.path)
    let before = engine.sizeOnDisk
    var batch = EngineBatch()
    for number in 200..<290 { batch.delete(.records, key: key(number)) }
    try engine.apply(batch)
    try engine.flush()
    try blockUntil("the space to be reclaimed", seconds: 240) {
      // RocksDB ignores the request while all files are in level 0, which lasts if its compaction thread gets no CPU.
      try engine.reclaimSoon(.records, from: key(200), to: key(289))
      // It deletes the old file some time after it has stopped counting it.
      return engine.sizeOnDisk < before - 80_000
        && !recordFiles(directory.path).isSuperset(of: flushed)
    }
    #expect(recordFiles(directory.path).intersection(flushed).count == 5)
    #expect(try contents(engine, .records).count == 510)
  }

  @Test("a read-only engine changes no file, and takes writes once they are enabled")
  func readOnly() throws {
    let directory = TemporaryDirectory()
    func files() -> [String: Bytes] {
      let all = names(in: directory.path).map { ($0, readFile(directory.path + "/" + $0)) }
      return Dictionary(uniqueKeysWithValues: all)
    }
    let empty = #expect(throws: EngineError.self) { try RocksEngine(readOnly: directory.path) }
    #expect("\(String(describing: empty))".contains("corrupt") && files().isEmpty)
    var engine = try RocksEngine(directory: directory.path)
    try put(0..<100, engine)
    engine.close()
    // RocksDB deletes a table that the manifest does not name when it opens a database for writing.
    writeFile(directory.path + "/000999.sst", [1])
    let before = files()

    engine = try RocksEngine(readOnly: directory.path)
    #expect(try contents(engine, .records).count == 100)
    #expect(throws: EngineError.self) { try put(100..<200, engine) }
    engine.close()
    #expect(files() == before)

    engine = try RocksEngine(readOnly: directory.path)
    try engine.enableWrites()
    try put(100..<200, engine)
    #expect(try contents(engine, .records).count == 200)
    engine.close()
  }
}
