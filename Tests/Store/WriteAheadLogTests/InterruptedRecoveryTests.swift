import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import KeelsonTestSupport
import Testing

@testable import KeelsonWriteAheadLog

/// A log with batches of several direct-I/O pieces, whose process is ended while it writes and then while it recovers.
private struct InterruptedLog {
  private let entropy: SeededEntropy
  private let fixture: LogFixture
  private var acknowledged: [LogEntry] = []
  /// The last segment up to the end of the last acknowledged batch.
  private var durable: (path: String, bytes: [UInt8]) = ("", [])

  init(seed: UInt64, splitsInsideBlocks: Bool) {
    entropy = SeededEntropy(seed: seed)
    let blockBytes = 32 << Int(entropy.next(below: 3))
    var layout = DirectIOLayout(
      blockBytes: blockBytes, pieceBytes: blockBytes * (2 + Int(entropy.next(below: 3))))
    layout.splitsInsideBlocks = splitsInsideBlocks
    fixture = LogFixture(
      disk: SimulatedDisk(sectorBytes: 32, directIO: layout),
      configuration: LogConfiguration(segmentBytes: 2_048, salt: seed + 1))
  }

  private func below(_ bound: Int) -> Int { Int(entropy.next(below: UInt64(bound))) }

  /// The first violation, or nil.
  mutating func run() -> String? {
    do {
      for _ in 0..<3 {
        try write()
        // Each start gets one write or sync further than the previous one, on the data that the previous one left.
        for number in 1... {
          let kind: DiskFault.Kind = below(3) == 0 ? .powerLoss : .kill
          fixture.disk.inject(
            DiskFault(call: number, duration: .permanent, kind: kind, counting: .writesAndSyncs))
          let error = logError { _ = try fixture.open() }
          let wasInterrupted = endProcess()
          guard fixture.disk.content(of: durable.path)?.starts(with: durable.bytes) == true else {
            return "acknowledged bytes have changed after write or sync \(number)"
          }
          if wasInterrupted { continue }
          if let error { throw error }
          break
        }
        let found = try allEntries(fixture.open().log)
        guard found.starts(with: acknowledged) else { return "an acknowledged entry is lost" }
        acknowledged = found
      }
      return nil
    } catch {
      return "\(error)"
    }
  }

  /// Writes some batches, and in half of the runs a part of one more.
  private mutating func write() throws {
    let log = try fixture.open().log
    func append() throws -> LogEntry {
      let next = entry(log.lastIndex.rawValue + 1, bytes: below(900))
      try log.append(next)
      try log.sync()
      return next
    }
    for _ in 0...below(3) { acknowledged.append(try append()) }
    let last = log.segments[log.segments.count - 1]
    durable = (last.file.path, try last.file.read(last.end, at: 0))
    if below(2) == 0 {
      fixture.disk.inject(.kill(beforeWriteOrSync: 1 + below(8)))
      if let next = try? append() { acknowledged.append(next) }
    }
    _ = endProcess()
  }

  /// Returns whether a fault has ended the process.
  private func endProcess() -> Bool {
    let disk = fixture.disk
    let wasInterrupted = disk.hasLostPower || disk.wasKilled
    if disk.hasLostPower { disk.crash(seed: entropy.next()) } else { disk.detach() }
    disk.inject(nil)
    return wasInterrupted
  }
}

@Suite("Interrupted recovery")
struct InterruptedRecoveryTests {
  @Test("recovery changes no acknowledged byte, wherever and however often it is interrupted")
  func keepsDurableBytes() {
    for seed in TestSettings.seeds(60, long: 2_000) {
      var log = InterruptedLog(seed: seed, splitsInsideBlocks: false)
      let violation = log.run()
      let replay = TestSettings.replay(
        seed: seed, filter: "InterruptedRecoveryTests/keepsDurableBytes")
      #expect(violation == nil, "\(replay)")
    }
  }

  @Test("the same runs find direct writes that are split inside a block")
  func findsPlantedBug() {
    let found = (0..<20 as Range<UInt64>).count { seed in
      var log = InterruptedLog(seed: seed, splitsInsideBlocks: true)
      return log.run()?.hasPrefix("acknowledged bytes have changed") == true
    }
    #expect(found > 10)
  }
}
