import Glibc
import KeelsonEngine
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

extension Trait where Self == ConditionTrait {
  /// Skips a test unless this process may mount a tmpfs.
  fileprivate static var needsMount: Self {
    .enabled("mounting a small tmpfs requires root") {
      let directory = TemporaryDirectory()
      return mount("tmpfs", directory.path, "tmpfs", 0, "size=1m") == 0
        && umount2(directory.path, 2) == 0
    }
  }
}

struct RocksEngineTests {
  private func record(_ number: Int) -> Bytes {
    var writer = ByteWriter()
    writer.appendBigEndian(UInt64(number))
    return writer.bytes
  }

  private func fill(_ engine: RocksEngine, _ numbers: Range<Int>, bytes: Int = 100) throws {
    var batch = EngineBatch()
    for number in numbers {
      batch.put(
        .records, key: record(number),
        value: Bytes(repeating: UInt8(truncatingIfNeeded: number), count: bytes))
    }
    batch.put(.meta, key: [0], value: record(numbers.upperBound))
    try engine.apply(batch)
  }

  @Test("flushed data survives closing the engine, and unflushed data does not")
  func reopening() throws {
    let directory = TemporaryDirectory()
    var engine = try RocksEngine(directory: directory.path + "/engine")
    try fill(engine, 0..<100)
    try engine.flush()
    try fill(engine, 100..<200)
    #expect(engine.statistics.flushes == 1)
    #expect(engine.statistics.batches == 2)
    engine.close()
    engine = try RocksEngine(directory: directory.path + "/engine")
    #expect(try contents(engine, .records).count == 100)
    #expect(try engine.value(.meta, [0]) == record(100))
    #expect(engine.sizeOnDisk > 10_000)
    engine.close()
  }

  @Test("a snapshot has a consistent view, and releasing it rewrites no file")
  func snapshotEnd() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    defer { engine.close() }
    for part in 0..<2 {
      try fill(engine, part * 100..<(part + 1) * 100)
      try engine.flush()
    }
    func files() -> [String] { names(in: directory.path).filter { $0.hasSuffix(".sst") } }
    let before = files()
    #expect(before.count == 4)
    do {
      let snapshot = try engine.snapshot()
      try fill(engine, 200..<300)
      var count = 0
      try snapshot.scan(.records, from: record(50), to: nil) { _, _ in
        count += 1
        return true
      }
      #expect(count == 150)
      #expect(try snapshot.value(.meta, [0]) == record(200))
      #expect(try snapshot.value(.records, record(200)) == nil)
    }
    // RocksDB would start a compaction at once, and no event signals that it has not.
    for _ in 0..<30 {
      #expect(files() == before)
      usleep(10_000)
    }
  }

  @Test("a directory that is open is locked")
  func locked() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    let error = #expect(throws: EngineError.self) {
      try RocksEngine(directory: directory.path)
    }
    guard case .locked(let detail) = error else {
      Issue.record("\(String(describing: error))")
      return
    }
    #expect(detail.contains(directory.path))
    engine.close()
    try RocksEngine(directory: directory.path).close()
  }

  @Test("a directory that cannot be created is an error that names it")
  func missingParent() {
    let error = #expect(throws: EngineError.self) {
      try RocksEngine(directory: "/nonexistent/parent/engine")
    }
    #expect(String(describing: error).contains("/nonexistent/parent/engine"))
  }

  @Test("closing ends a running scan, and snapshots; both throw, and nothing aborts")
  func closing() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    try fill(engine, 0..<1_000)
    let snapshot = try engine.snapshot()
    #expect(try snapshot.value(.records, record(1)) != nil)
    var closer = pthread_t()
    let box = Unmanaged.passRetained(engine)
    var seen = 0
    #expect(throws: EngineError.self) {
      try engine.scan(.records, from: [], to: nil) { _, _ in
        if seen == 10 {
          pthread_create(
            &closer, nil,
            {
              Unmanaged<RocksEngine>.fromOpaque($0!).takeRetainedValue().close(); return nil
            }, box.toOpaque())
          // A timeout shows in `seen`.
          try? blockUntil("the engine to refuse reads") {
            (try? engine.value(.records, record(1))) == nil
          }
        }
        seen += 1
        return true
      }
    }
    #expect(seen == 11)
    pthread_join(closer, nil)
    #expect(throws: EngineError.self) { try snapshot.value(.records, record(1)) }
    #expect(throws: EngineError.self) { try engine.value(.records, record(1)) }
    #expect(throws: EngineError.self) { try engine.flush() }
    #expect(throws: EngineError.self) { try fill(engine, 0..<1) }
    #expect(engine.sizeOnDisk == 0)
    engine.close()
  }

  @Test("counts the progress within a flush and a reclaim, and not the reads of clients")
  func fileSteps() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    defer { engine.close() }
    try fill(engine, 0..<10_000, bytes: 1_000)
    try engine.flush()
    let afterFlush = engine.fileSteps
    #expect(afterFlush >= 10)

    #expect(try contents(engine, .records).count == 10_000)
    #expect(engine.fileSteps == afterFlush)

    // This compaction has no output.
    var batch = EngineBatch()
    for number in 0..<10_000 { batch.delete(.records, key: record(number)) }
    try engine.apply(batch)
    try engine.flush()
    let before = engine.fileSteps
    try engine.reclaim(.records, from: nil, to: nil)
    #expect(engine.fileSteps >= before + 10)
  }

  @Test("reclaiming frees the space of deleted ranges")
  func reclaiming() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    for slice in 0..<10 { try fill(engine, slice * 1_000..<(slice + 1) * 1_000, bytes: 1_000) }
    try engine.flush()
    let before = engine.sizeOnDisk
    var batch = EngineBatch()
    for number in 0..<9_000 { batch.delete(.records, key: record(number)) }
    try engine.apply(batch)
    try engine.reclaim(.records, from: nil, to: record(9_000))
    #expect(engine.sizeOnDisk < before / 5)
    #expect(try contents(engine, .records).count == 1_000)
    engine.close()
  }

  @Test(
    "damaged bytes are reported as corruption that names the file, at the start or when they are read"
  )
  func damage() throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    try fill(engine, 0..<2_000, bytes: 500)
    try engine.flush()
    engine.close()
    let table = try #require(names(in: directory.path).first { $0.hasSuffix(".sst") })
    let path = directory.path + "/" + table
    let sound = readFile(path)
    for position in [100, sound.count / 2, sound.count - 2_000, sound.count - 5] {
      var damaged = sound
      damaged[position] ^= 0x40
      writeFile(path, damaged)
      let error = #expect(throws: EngineError.self) {
        let engine = try RocksEngine(directory: directory.path)
        defer { engine.close() }
        _ = try contents(engine, .records)
      }
      guard case .corrupt(let detail) = error else {
        Issue.record("\(position): \(String(describing: error))")
        continue
      }
      #expect(detail.contains(table), "\(position): \(detail)")
    }
    writeFile(path, Bytes(sound.dropLast(1_000)))
    expectCorruption(directory.path, naming: table)
    unlink(path)
    expectCorruption(directory.path, naming: table)
  }

  @Test(
    "a damaged, a truncated and a missing manifest are corruption",
    arguments: ["flip", "cut", "gone"])
  func manifest(damage: String) throws {
    let directory = TemporaryDirectory()
    let engine = try RocksEngine(directory: directory.path)
    for slice in 0..<5 {
      try fill(engine, slice * 10..<slice * 10 + 10)
      try engine.flush()
    }
    engine.close()
    let name = try #require(names(in: directory.path).first { $0.hasPrefix("MANIFEST") })
    let path = directory.path + "/" + name
    var bytes = readFile(path)
    switch damage {
    case "flip":
      bytes[bytes.count / 3] ^= 1
      writeFile(path, bytes)
    case "cut": writeFile(path, Bytes(bytes.prefix(5)))
    default: unlink(path)
    }
    expectCorruption(directory.path, naming: damage == "gone" ? name : directory.path)
  }

  private func expectCorruption(_ directory: String, naming name: String) {
    let error = #expect(throws: EngineError.self) {
      try RocksEngine(directory: directory).close()
    }
    guard case .corrupt(let detail) = error else {
      Issue.record("\(String(describing: error))")
      return
    }
    #expect(detail.contains(name))
  }

  @Test(
    "a full disk is a distinct error, never an abort, and clears when there is space again",
    .needsMount)
  func fullDisk() throws {
    let directory = TemporaryDirectory()
    try #require(mount("tmpfs", directory.path, "tmpfs", 0, "size=4m") == 0)
    defer { umount2(directory.path, 2) }
    let filler = directory.path + "/filler"
    var engine = try RocksEngine(directory: directory.path + "/engine")
    try fill(engine, 0..<100)
    try engine.flush()

    fillDisk(filler)
    var failure: EngineError?
    for slice in 1..<6 {
      do {
        try fill(engine, slice * 1_000..<(slice + 1) * 1_000, bytes: 1_000)
        try engine.flush()
      } catch let error as EngineError {
        failure = failure ?? error
      }
    }
    guard case .noSpace = failure else {
      Issue.record("\(String(describing: failure))")
      return
    }
    #expect(try engine.value(.records, record(5)) != nil)
    engine.close()
    let refusal = #expect(throws: EngineError.self) {
      try RocksEngine(directory: directory.path + "/engine")
    }
    guard case .noSpace = refusal else {
      Issue.record("\(String(describing: refusal))")
      return
    }

    unlink(filler)
    engine = try RocksEngine(directory: directory.path + "/engine")
    #expect(try contents(engine, .records).count == 100)
    try fill(engine, 100..<200)
    try engine.flush()
    engine.close()
    engine = try RocksEngine(directory: directory.path + "/engine")
    #expect(try contents(engine, .records).count == 200)
    engine.close()
  }

  @Test(
    "a flush after a background compaction hit a full disk does not prevent the recovery",
    .needsMount)
  func fullDiskInCompaction() throws {
    let directory = TemporaryDirectory()
    try #require(mount("tmpfs", directory.path, "tmpfs", 0, "size=16m") == 0)
    defer { umount2(directory.path, 2) }
    var options = RocksEngine.Options()
    options.memtableBytes = 4 << 20
    let engine = try RocksEngine(directory: directory.path + "/engine", options: options)
    defer { engine.close() }
    try fill(engine, 0..<2_000, bytes: 1_000)
    try engine.flush()

    // Small flushes fit, but their compaction with the large file does not.
    let reserve = directory.path + "/reserve"
    let filler = directory.path + "/filler"
    let file = open(reserve, O_CREAT | O_WRONLY, 0o600)
    try #require(posix_fallocate(file, 0, 1 << 20) == 0)
    close(file)
    fillDisk(filler)
    unlink(reserve)
    for _ in 1..<options.level0Files {
      try fill(engine, 1_000..<1_001)
      try engine.flush()
    }
    try blockUntil("a failed compaction", seconds: 240) { engine.statistics.backgroundErrors > 0 }

    try fill(engine, 2_000..<2_001)
    #expect(throws: EngineError.self) { try engine.flush() }
    unlink(filler)
    try blockUntil("a flush that succeeds") { (try? engine.flush()) != nil }
    #expect(try contents(engine, .records).count == 2_001)
  }

  @Test("an engine whose flush hit a full disk resumes by itself once there is space", .needsMount)
  func fullDiskRecovery() throws {
    let directory = TemporaryDirectory()
    try #require(mount("tmpfs", directory.path, "tmpfs", 0, "size=16m") == 0)
    defer { umount2(directory.path, 2) }
    var options = RocksEngine.Options()
    options.memtableBytes = 256 << 10
    let engine = try RocksEngine(directory: directory.path + "/engine", options: options)
    defer { engine.close() }
    fillDisk(directory.path + "/filler")
    try fill(engine, 0..<100)
    #expect(throws: EngineError.self) { try engine.flush() }
    unlink(directory.path + "/filler")
    try blockUntil("a flush that succeeds") { (try? engine.flush()) != nil }
    try fill(engine, 100..<200)
    try engine.flush()
    #expect(try contents(engine, .records).count == 200)
  }

  private func fillDisk(_ path: String) {
    let file = open(path, O_WRONLY | O_CREAT, 0o600)
    defer { Glibc.close(file) }
    let block = Bytes(repeating: 1, count: 4_096)
    while write(file, block, block.count) > 0 {}
  }
}
