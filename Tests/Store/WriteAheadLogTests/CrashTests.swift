import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import KeelsonTestSupport
import Testing

@testable import KeelsonWriteAheadLog

/// The expected content of a log.
private struct Model: Equatable {
  var entries: [LogEntry] = []
  var hardState = HardState()

  var lastIndex: UInt64 { UInt64(entries.count) }
}

/// Random operations on a log and an in-memory model, with power losses at random calls.
private struct CrashRun {
  let fixture: LogFixture
  let entropy: SeededEntropy
  var log: WriteAheadLog
  /// The acknowledged state, and what the next sync would add.
  var durable = Model()
  var buffered = Model()
  var dropped: UInt64 = 0
  var nonce: UInt64 = 0
  var cuts = 0

  init(seed: UInt64) throws {
    entropy = SeededEntropy(seed: seed)
    fixture = LogFixture(
      configuration: LogConfiguration(
        segmentBytes: 1024, spareSegments: Int(entropy.next(below: 3)), salt: seed + 1))
    log = try fixture.open().log
  }

  func below(_ bound: UInt64) -> UInt64 { entropy.next(below: bound) }

  mutating func step() throws {
    switch below(15) {
    case 0..<5:
      for _ in 0...below(3) {
        nonce += 1
        var next = entry(buffered.lastIndex + 1, term: nonce, bytes: Int(below(120)))
        next.kind = LogEntry.Kind(rawValue: UInt8(below(3))) ?? .empty
        try log.append(next)
        buffered.entries.append(next)
      }
    case 5:
      let commit = LogIndex(
        buffered.hardState.commit.rawValue
          + below(buffered.lastIndex - buffered.hardState.commit.rawValue + 1))
      buffered.hardState = HardState(
        term: Term(nonce), votedFor: MemberID(below(4)), commit: commit)
      try log.setHardState(buffered.hardState)
    case 6:
      let first = buffered.hardState.commit.rawValue + 1
      if first > buffered.lastIndex { return }
      let from = first + below(buffered.lastIndex - first + 1)
      // Truncates only above the durable commit index too, as for any log that has been reopened.
      try log.truncateSuffix(from: LogIndex(from))
      buffered.entries.removeLast(Int(buffered.lastIndex - from + 1))
    case 7:
      dropped = max(dropped, durable.hardState.commit.rawValue)
      try log.truncatePrefix(through: durable.hardState.commit)
      durable = buffered
    case 8:
      log.prepareNextSegment()
    case 9:
      log.beginMark()?.run()
    case 10, 11:
      try writeBesideOtherCalls()
    default:
      try log.sync()
      durable = buffered
    }
  }

  /// Runs a write as another thread would, among the calls that the log allows meanwhile.
  private mutating func writeBesideOtherCalls() throws {
    guard let write = try log.beginWrite() else { return }
    let turn = below(3)
    for step in 0..<3 as Range<UInt64> {
      if step == turn { write.run() }
      switch below(3) {
      case 0:
        dropped = max(dropped, durable.hardState.commit.rawValue)
        log.dropPrefix(through: durable.hardState.commit)
      case 1:
        log.beginMark()?.run()
      default:
        let kept = buffered.entries.dropFirst(Int(log.firstIndex.rawValue) - 1)
        let found = try allEntries(log)
        #expect(found == Array(kept))
      }
    }
    try log.finishWrite()
    durable = buffered
  }

  /// Loses power, opens the log again and compares.
  mutating func crash(seed: UInt64) throws -> Bool {
    fixture.disk.inject(nil)
    fixture.disk.crash(seed: seed)
    let (reopened, recovery) = try fixture.open(mark: durable.hardState.commit.rawValue)
    log = reopened
    if recovery.tornTail != nil { cuts += 1 }
    let first = log.firstIndex.rawValue
    if first > dropped + 1 { return false }
    let read = Model(entries: try allEntries(log, maxBytes: 300), hardState: log.hardState)
    for candidate in [durable, buffered] {
      let kept = candidate.entries.dropFirst(Int(first) - 1)
      if read == Model(entries: Array(kept), hardState: candidate.hardState) {
        durable = candidate
        buffered = candidate
        return true
      }
    }
    return false
  }
}

@Suite("Crashes")
struct CrashTests {
  @Test("after any power loss, the log holds all that was acknowledged and nothing else")
  func powerLoss() throws {
    var cuts: UInt64 = 0
    let seeds = TestSettings.seeds(120, long: 2_000)
    for seed in seeds {
      let replay = TestSettings.replay(seed: seed, filter: "CrashTests/powerLoss")
      var run = try CrashRun(seed: seed)
      for round in 0..<5 as Range<UInt64> {
        run.fixture.disk.inject(
          DiskFault(call: Int(run.below(60)) + 1, duration: .permanent, kind: .powerLoss))
        do {
          for _ in 0..<60 { try run.step() }
        } catch let error as LogError {
          if case .damaged = error { Issue.record("\(error); \(replay)") }
        }
        #expect(try run.crash(seed: seed &* 31 &+ round), "round \(round); \(replay)")
      }
      cuts += UInt64(run.cuts)
    }
    // The rare path is reached.
    #expect(cuts > UInt64(seeds.count / 10))
  }

  @Test("is checked by crashes that detect a sync mark written too early")
  func earlyMark() throws {
    var alarms = 0
    for seed in 0..<200 as Range<UInt64> {
      var run = try CrashRun(seed: seed)
      run.log.plantedBug = .earlyMark
      run.fixture.disk.inject(
        DiskFault(call: Int(run.below(60)) + 1, duration: .permanent, kind: .powerLoss))
      _ = logError { for _ in 0..<60 { try run.step() } }
      if case .damaged = logError({ _ = try run.crash(seed: seed) }) { alarms += 1 }
    }
    #expect(alarms > 5)
  }

  @Test(
    "bit rot in the last write is damage once that is marked, and is handled as without marks before"
  )
  func rottenLastWrite() throws {
    var damaged = 0
    var cut = 0
    for seed in 0...150 as ClosedRange<UInt64> {
      var run = try CrashRun(seed: seed)
      for round in 0...seed % 3 {
        if round > 0 { #expect(try run.crash(seed: seed)) }
        for _ in 0..<30 { try run.step() }
      }
      let last = run.log.segments[run.log.segments.count - 1]
      guard let write = run.log.lastWrite, write.path == last.file.path else { continue }
      let whole = try #require(run.fixture.disk.content(of: write.path))
      for _ in 0..<10 {
        let place = write.offset + Int(run.below(UInt64(last.end - write.offset)))
        var rotten = whole
        rotten[place] ^= 1 << UInt8(run.below(8))
        func error(marked: Bool) throws -> LogError? {
          let copy = try run.fixture.copy(replacing: write.path, with: rotten, marked: marked)
          return logError { _ = try copy.open() }
        }
        if run.log.hasUnmarkedSync {
          #expect(try error(marked: true) == error(marked: false), "seed \(seed), byte \(place)")
          cut += 1
        } else {
          #expect(
            try error(marked: true)?.isDamage(in: write.path) == true, "seed \(seed), byte \(place)"
          )
          damaged += 1
        }
      }
    }
    #expect(damaged > 300 && cut > 300, "\(damaged) marked, \(cut) not")
  }

  @Test(
    "whichever call fails, nothing acknowledged is lost, and the log accepts nothing more",
    arguments: [
      DiskFault.Kind.noSpace, .inputOutput, .readOnly, .powerLoss,
    ], [DiskFault.Duration.once, .permanent])
  func everyFailure(kind: DiskFault.Kind, duration: DiskFault.Duration) throws {
    var call = 1
    while true {
      let fixture = LogFixture(configuration: LogConfiguration(segmentBytes: 1024, salt: 3))
      fixture.disk.inject(DiskFault(call: call, duration: duration, kind: kind))
      var acknowledged: UInt64 = 0
      var log: WriteAheadLog?
      let error = logError {
        log = try fixture.open().log
        while acknowledged < 60, let log {
          let commit = LogIndex(acknowledged)
          try log.append(contentsOf: (1...3).map { entry(acknowledged + $0, bytes: 60) })
          try log.setHardState(HardState(term: Term(1), commit: commit))
          try log.sync()
          acknowledged += 3
          if acknowledged % 15 == 0 { try log.truncatePrefix(through: commit) }
          if acknowledged % 12 == 0 { log.prepareNextSegment() }
        }
      }
      let calls = fixture.disk.calls
      if let error {
        if kind == .noSpace {
          guard case .noSpace = error else {
            Issue.record("call \(call): \(error)")
            return
          }
        }
        if let log {
          let refusal = logError { try log.append(entry(1)) }
          guard case .failed = refusal else {
            Issue.record("call \(call): used after \(error)")
            return
          }
        }
      }
      log = nil
      fixture.disk.inject(nil)
      fixture.disk.crash(seed: UInt64(call))
      let (again, _) = try fixture.open(mark: acknowledged)
      #expect(again.lastIndex.rawValue >= acknowledged)
      #expect(again.lastIndex.rawValue <= acknowledged + 3)
      let expected = (again.firstIndex.rawValue...max(again.lastIndex.rawValue, 1)).map {
        entry($0, bytes: 60)
      }
      if again.lastIndex >= again.firstIndex { #expect(try allEntries(again) == expected) }
      // The run ended before the call that was to fail.
      if calls < call { break }
      call += 1
    }
    #expect(call > 50)
  }

  @Test("a reset and a drop of segments are atomic, wherever the power fails")
  func resetAndDrop() throws {
    for isReset in [true, false] {
      var call = 1
      var outcomes: Set<UInt64> = []
      while true {
        let fixture = LogFixture(configuration: LogConfiguration(segmentBytes: 1024, salt: 3))
        var log: WriteAheadLog? = try fixture.open().log
        for index in 1...30 as ClosedRange<UInt64> {
          try log?.append(entry(index, bytes: 60))
          try log?.sync()
        }
        log?.beginMark()?.run()
        // Durable with the reset, and marked by it.
        if isReset { try log?.setHardState(HardState(term: Term(5), votedFor: MemberID(1))) }
        fixture.disk.inject(DiskFault(call: call, duration: .permanent, kind: .powerLoss))
        let error = logError {
          if isReset {
            try log?.reset(to: LogIndex(100), term: Term(5))
          } else {
            try log?.truncatePrefix(through: LogIndex(30))
          }
        }
        log = nil
        fixture.disk.inject(nil)
        fixture.disk.crash(seed: UInt64(call))
        let (again, _) = try fixture.open(mark: 30)
        outcomes.insert(again.lastIndex.rawValue)
        if again.lastIndex == LogIndex(30) {
          let kept = (again.firstIndex.rawValue...30).map { entry($0, bytes: 60) }
          #expect(try allEntries(again) == kept)
          #expect(!isReset || again.firstIndex == LogIndex(1))
          try again.append(entry(31))
        } else {
          #expect(again.firstIndex == LogIndex(101) && again.term(at: LogIndex(100)) == Term(5))
          try again.append(entry(101))
        }
        try again.sync()
        if error == nil { break }
        call += 1
      }
      #expect(outcomes == (isReset ? [30, 100] : [30]) && call > 5)
    }
  }

  @Test("data recovered after a killed process is durable, even if the power fails next")
  func killedThenPowerLoss() throws {
    for seed in 0..<20 as Range<UInt64> {
      let fixture = LogFixture()
      let (log, _) = try fixture.open()
      try log.append(contentsOf: (1...5).map { entry($0, bytes: 100) })
      // Written, but killed before the sync.
      fixture.disk.inject(.kill(beforeWriteOrSync: 2))
      #expect(throws: LogError.self) { try log.sync() }
      fixture.disk.inject(nil)
      fixture.disk.detach()
      #expect(try fixture.open().recovery.lastIndex == LogIndex(5))
      fixture.disk.crash(seed: seed)
      #expect(try fixture.open(mark: 5).recovery.lastIndex == LogIndex(5))
    }
  }

  @Test("data recovered after a failed sync is durable, even if the power fails later")
  func failedSyncThenPowerLoss() throws {
    for seed in 0..<20 as Range<UInt64> {
      let fixture = LogFixture()
      let (log, _) = try fixture.open()
      for index in 1...2 as ClosedRange<UInt64> {
        try log.append(entry(index, bytes: 100))
        fixture.disk.inject(
          index == 1 ? nil : DiskFault(call: 2, duration: .once, kind: .inputOutput))
        let error = logError { try log.sync() }
        #expect((error == nil) == (index == 1))
      }
      fixture.disk.detach()
      let (again, recovery) = try fixture.open()
      // The disk has lost the batch, but the page cache has not.
      #expect(recovery.lastIndex == LogIndex(2))
      try again.append(entry(3))
      try again.sync()
      fixture.disk.crash(seed: seed)
      #expect(try fixture.open(mark: 3).recovery.lastIndex == LogIndex(3))
    }
  }

  @Test("a disk that is really full fails the write before anything is acknowledged")
  func fullDisk() throws {
    let fixture = LogFixture(configuration: LogConfiguration(segmentBytes: 1024, salt: 3))
    fixture.disk.setCapacity(5000)
    let (log, _) = try fixture.open()
    var acknowledged: UInt64 = 0
    let error = logError {
      while true {
        try log.append(entry(acknowledged + 1, bytes: 100))
        try log.sync()
        acknowledged += 1
      }
    }
    guard case .noSpace = error else {
      Issue.record("\(String(describing: error))")
      return
    }
    #expect(acknowledged > 10)
    fixture.disk.crash(seed: 1)
    // The log opens on the full disk, and continues once there is space.
    let (again, _) = try fixture.open(mark: acknowledged)
    #expect(again.lastIndex.rawValue == acknowledged)
    fixture.disk.setCapacity(.max)
    try again.append(entry(acknowledged + 1, bytes: 100))
    try again.sync()
  }
}
