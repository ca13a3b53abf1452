import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import Testing

@testable import KeelsonWriteAheadLog

@Suite("The old content of a recycled segment")
struct RecycledContentTests {
  /// The size of a value, and the offset of one that is in a block of its own.
  private static let valueBytes = 696
  private static let value = 128 + 11 * (40 + valueBytes) + 40

  /// A log whose next segment goes into a file full of incompressible values.
  private static func logWithSpare(seed: UInt64) throws -> (
    fixture: LogFixture, spare: [UInt8], nextSequence: UInt64
  ) {
    let entropy = SeededEntropy(seed: seed)
    let fixture = LogFixture(
      configuration: LogConfiguration(segmentBytes: 16_384, spareSegments: 1, salt: entropy.next()))
    let (log, _) = try fixture.open()
    while log.segmentCount < 3 {
      let value = (0..<valueBytes).map { _ in UInt8(truncatingIfNeeded: entropy.next()) }
      try log.append(
        LogEntry(index: log.lastIndex.next, term: Term(1), kind: .command, payload: value))
      try log.sync()
    }
    try log.truncatePrefix(through: log.lastIndex)
    let name = try #require(
      try fixture.disk.list(LogFixture.directory).first { $0.hasSuffix(".spare") })
    let spare = try #require(fixture.disk.content(of: LogFixture.directory + "/" + name))
    return (fixture, spare, log.segments[log.segments.count - 1].header.sequence + 1)
  }

  private static func header(sequence: UInt64, salt: UInt64) -> SegmentHeader {
    SegmentHeader(
      isReset: false, isRecycled: true, sequence: sequence, salt: salt, previousIndex: .zero,
      previousTerm: .zero, hardState: HardState(), previousEnd: 0)
  }

  @Test("a value that looks like a record header is neither damage nor a torn write")
  func chanceHeader() throws {
    for seed in 1...40 as ClosedRange<UInt64> {
      var (fixture, spare, sequence) = try Self.logWithSpare(seed: seed)
      let place = Self.value + 8 * Int(seed)
      let stored = (0..<4).reduce(UInt32(0)) { $0 | UInt32(spare[place + $1]) << UInt32(8 * $1) }
      // Each start draws a random salt, and sooner or later draws a matching one.
      let salt = try #require(
        Checksums.argument(giving: stored) { salt in
          CRC32C.checksum(
            Array(spare[place + 4..<place + RecordHeader.byteCount]),
            continuing: Self.header(sequence: sequence, salt: salt).seed)
        })
      fixture.configuration.salt = salt
      fixture.disk.detach()
      var (log, _) = try fixture.open()
      func append(_ bytes: Int) throws {
        try log.append(entry(log.lastIndex.rawValue + 1, bytes: bytes))
        try log.sync()
      }
      while log.segments[log.segments.count - 1].header.sequence < sequence { try append(900) }
      try append(20)
      let active = log.segments[log.segments.count - 1]
      let content = try #require(fixture.disk.content(of: active.file.path))
      let passes = content.withUnsafeBytes {
        RecordHeader.read($0, at: place, seed: active.seed) != nil
      }
      #expect(
        active.header.isRecycled && spare[place] != 0 && passes, "seed \(seed) tries nothing")
      for isFollowed in [false, true] {
        // More than fits into the rest of the segment.
        if isFollowed { try append(15_500) }
        let last = log.lastIndex
        fixture.disk.detach()
        let recovery: LogRecovery
        (log, recovery) = try fixture.open(mark: last.rawValue)
        #expect(recovery.lastIndex == last && recovery.tornTail == nil, "seed \(seed)")
      }
    }
  }

  #if DEBUG || PLANTED_BUGS
    @Test("would sometimes be mistaken for a later write if only headers were checked")
    func trustedHeader() throws {
      let isFound = try (1...200 as ClosedRange<UInt64>).contains { seed in
        var (fixture, _, sequence) = try Self.logWithSpare(seed: seed)
        fixture.configuration.plantedBug = .trustedHeader
        fixture.disk.detach()
        let error = logError {
          var log: WriteAheadLog? = try fixture.open().log
          while let open = log, open.segments[open.segments.count - 1].header.sequence < sequence {
            try open.append(entry(open.lastIndex.rawValue + 1, bytes: 900))
            try open.sync()
          }
          log = nil
          fixture.disk.detach()
          _ = try fixture.open()
        }
        return error?.isDamage(in: fixture.segment(sequence)) == true
      }
      #expect(isFound)
    }

    @Test(
      "a client's value is mistaken for a later write only if the log has no salt",
      arguments: [nil, .saltlessLog] as [PlantedBug?])
    func forgedRecord(bug: PlantedBug?) throws {
      for place in 0..<8 {
        var fixture = LogFixture()
        fixture.configuration.plantedBug = bug
        let (log, _) = try fixture.open()
        let value = Array(repeating: UInt8(1), count: place) + ForgedRecord.value
        try log.append(
          LogEntry(index: LogIndex(1), term: Term(1), kind: .command, payload: value))
        try log.sync()
        // The whole write has reached the disk except for its first sector.
        var content = try #require(fixture.disk.content(of: fixture.segment(1)))
        for offset in SegmentHeader.byteCount..<SegmentHeader.byteCount + 64 { content[offset] = 0 }
        let torn = try fixture.copy(replacing: fixture.segment(1), with: content)
        var tail: TornTail?
        let error = logError { tail = try torn.open().recovery.tornTail }
        #expect((tail == nil) == (bug != nil))
        #expect((error?.isDamage(in: fixture.segment(1)) == true) == (bug != nil))
      }
    }
  #endif
}

/// Checksums are linear, so an input with a given checksum can be computed.
enum Checksums {
  /// Returns a number for which the affine function `checksum` gives `wanted`; nil if there is none.
  static func argument(giving wanted: UInt32, _ checksum: (UInt64) -> UInt32) -> UInt64? {
    let constant = checksum(0)
    // The effect of each combination of the number's bits, indexed by its highest bit.
    var rows: [(change: UInt32, bits: UInt64)] = []
    func reduce(_ row: (change: UInt32, bits: UInt64)) -> (change: UInt32, bits: UInt64) {
      rows.reduce(row) { row, next in
        let highest = UInt32(1) << (31 - UInt32(next.change.leadingZeroBitCount))
        return row.change & highest == 0
          ? row : (row.change ^ next.change, row.bits ^ next.bits)
      }
    }
    for bit in 0..<64 as Range<UInt64> {
      let row = reduce((checksum(1 << bit) ^ constant, 1 << bit))
      if row.change != 0 { rows.append(row) }
    }
    let solved = reduce((wanted ^ constant, 0))
    return solved.change == 0 ? solved.bits : nil
  }
}
