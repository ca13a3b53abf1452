import Glibc
import KeelsonEngine
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

struct DamageTests {
  @Test("an unreadable file is distinguished from a disk that is full or rejects writes")
  func unreadable() throws {
    let directory = TemporaryDirectory()
    try RocksEngine(directory: directory.path).close()
    // Reading the start of this file fails with EIO.
    #expect(unlink(directory.path + "/CURRENT") == 0)
    #expect(symlink("/proc/self/mem", directory.path + "/CURRENT") == 0)
    let error = #expect(throws: EngineError.self) { try RocksEngine(directory: directory.path) }
    #expect(error?.isLostContent == true, "\(String(describing: error))")

    let file = "/data: IO error: While pread offset 0 len 4096: /data/read: it/000012.sst: "
    for (message, isLost) in [
      (file + "Structure needs cleaning", true), (file + "No data available", true),
      (file + "Permission denied", false), (file + "Too many open files", false),
      ("/data: IO error: While appending to file: /data/000012.sst: Input/output error", false),
      ("/data: Input/output error", false),
    ] {
      #expect(EngineError.failed(detail: message).isLostContent == isLost, "\(message)")
    }
    #expect(!EngineError.noSpace(detail: file + "Input/output error").isLostContent)
  }

  @Test("no damage to any file crashes the process, or is mistaken for other data")
  func randomDamage() throws {
    let original = TemporaryDirectory()
    let seed = TestSettings.seed ?? 7
    let replay = TestSettings.replay(seed: seed, filter: "DamageTests/randomDamage")
    var generator = SplitMix64(seed: seed)
    var engine = try RocksEngine(directory: original.path + "/engine")
    var states: [[[Bytes]]] = [[]]
    for slice in 0..<4 {
      var batch = EngineBatch()
      for number in 0..<200 {
        batch.put(
          .records, key: [UInt8(slice), UInt8(number)],
          value: (0..<60).map { _ in UInt8.random(in: 0...255, using: &generator) })
      }
      batch.delete(.records, key: [0, UInt8(slice)])
      try engine.apply(batch)
      try engine.flush()
      states.append(try contents(engine, .records))
    }
    engine.close()
    let files = names(in: original.path + "/engine").filter { $0 != "LOCK" && $0 != "LOG" }
    let sound = files.map { readFile(original.path + "/engine/" + $0) }

    for round in 0..<TestSettings.size(100, long: 1_000) {
      let copy = TemporaryDirectory()
      let victim = Int.random(in: 0..<files.count, using: &generator)
      for (file, bytes) in zip(files, sound) { writeFile(copy.path + "/" + file, bytes) }
      var damaged = sound[victim]
      if damaged.isEmpty { continue }
      // Half of the damage falls on the footers and indices at the ends.
      let tail = Bool.random(using: &generator) ? min(damaged.count, 900) : damaged.count
      let position = damaged.count - Int.random(in: 1...tail, using: &generator)
      if Int.random(in: 0..<8, using: &generator) == 0 {
        damaged.removeSubrange(position...)
      } else {
        damaged[position] ^= UInt8.random(in: 1...255, using: &generator)
      }
      writeFile(copy.path + "/" + files[victim], damaged)
      do {
        engine = try RocksEngine(directory: copy.path)
        defer { engine.close() }
        // A truncated manifest looks like the result of a crash, so the state of an earlier flush is correct.
        let allowed = files[victim].hasPrefix("MANIFEST") ? states : states.suffix(1)
        #expect(
          allowed.contains(try contents(engine, .records)),
          "round \(round), \(files[victim]), \(position); \(replay)")
      } catch let error as EngineError {
        if case .corrupt = error { continue }
        Issue.record("round \(round), \(files[victim]), \(position): \(error); \(replay)")
      }
    }
  }
}
