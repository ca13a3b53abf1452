internal import KeelsonPrimitives

/// Finds the end of a segment's intact records.
///
/// Each write is one batch, and the next starts only after it was synced. So if a record fails its checksum and a
/// record of a later batch exists, the bad batch had been synced and the segment is corrupt. Otherwise the batch may be
/// a torn write, whichever of its sectors reached the disk, and it is truncated as a whole.
///
/// A recycled file has millions of possible record offsets, so a 32-bit header checksum matches by chance once in a few
/// hundred files. A later record therefore counts only if its payload checksum matches too.
struct SegmentScan: Hashable {
  /// The data after the last intact batch.
  enum Rest: Hashable {
    case nothing
    /// A torn batch, whose remains end at this offset.
    case torn(until: Int)
    /// A synced batch that fails its checksums.
    case damaged(at: Int, reason: String)
  }

  /// The start offset of the last intact batch.
  var lastBatch = SegmentHeader.byteCount
  /// The end offset of the last intact batch.
  var end = SegmentHeader.byteCount
  var batches: UInt32 = 0
  var rest = Rest.nothing

  /// Scans a whole segment file. `verifying: false` skips checksums, and is only for fuzzing.
  ///
  /// `knownEnd` is the end offset according to the next segment's header. If the records end there, the rest of the
  /// file is ignored. `trustingHeaders` enables a deliberate bug for tests (`trustedHeader`).
  init(
    _ bytes: UnsafeRawBufferPointer, seed: UInt32, isRecycled: Bool, knownEnd: UInt64? = nil,
    verifying: Bool = true, trustingHeaders: Bool = false
  ) {
    var offset = end
    while let record = unsafe RecordHeader.read(
      bytes, at: offset, seed: seed, verifying: verifying),
      record.batch == batches &+ 1,
      unsafe record.payloadMatches(bytes, at: offset, seed: seed, verifying: verifying)
    {
      offset += record.recordBytes
      if record.endsBatch {
        lastBatch = end
        end = offset
        batches = record.batch
      }
    }
    if let knownEnd, knownEnd == UInt64(end) { return }
    #if DEBUG || PLANTED_BUGS
      if trustingHeaders, unsafe trustHeader(bytes, from: offset, seed: seed) { return }
    #endif
    unsafe findRest(
      bytes, from: offset, seed: seed, isRecycled: isRecycled, verifying: verifying)
  }

  private mutating func findRest(
    _ bytes: UnsafeRawBufferPointer, from bad: Int, seed: UInt32, isRecycled: Bool, verifying: Bool
  ) {
    var found = bad
    var lastByte = bad
    var offset = bad
    while offset + 8 <= bytes.count {
      // Skip zeroes, which fill most of the remaining file. A valid header with two zero checksums is negligibly rare.
      let next = unsafe Self.skipZeroes(bytes, from: offset)
      if next > offset {
        offset = next
        continue
      }
      lastByte = offset + 8
      if let record = unsafe RecordHeader.read(
        bytes, at: offset, seed: seed, verifying: verifying)
      {
        let ahead = Int64(record.batch) - Int64(batches)
        if ahead > 1,
          unsafe record.payloadMatches(bytes, at: offset, seed: seed, verifying: verifying)
        {
          rest = .damaged(at: bad, reason: unsafe damage(bytes, bad, later: offset, seed))
          return
        }
        // A torn write has the next batch number, or the one after it if the next batch is corrupt. Any other number is
        // old data that happens to look like a header.
        if (1...2).contains(ahead) {
          found = max(found, min(bytes.count, offset + record.recordBytes))
        }
      }
      offset += 8
    }
    for last in offset..<max(offset, bytes.count) where unsafe bytes[last] != 0 {
      lastByte = last + 1
    }
    // In a recycled file, bytes outside this segment's records are left over from the older segment, and are not torn.
    let until = isRecycled ? found : max(found, lastByte)
    if until > end { rest = .torn(until: until) }
  }

  #if DEBUG || PLANTED_BUGS
    /// Implements a deliberate bug for tests (`trustedHeader`): anything that matches 12 bits of a header checksum
    /// counts as a later write. A full match would be too rare in small segments.
    private mutating func trustHeader(
      _ bytes: UnsafeRawBufferPointer, from bad: Int, seed: UInt32
    ) -> Bool {
      var offset = unsafe Self.skipZeroes(bytes, from: bad)
      while offset + RecordHeader.byteCount <= bytes.count {
        let covered = unsafe UnsafeRawBufferPointer(
          rebasing: bytes[offset + 4..<offset + RecordHeader.byteCount])
        let stored = unsafe bytes.loadUnaligned(fromByteOffset: offset, as: UInt16.self)
        let checksum = unsafe CRC32C.checksum(covered, continuing: seed)
        let batch = unsafe bytes.loadUnaligned(fromByteOffset: offset + 12, as: UInt32.self)
        if (UInt16(truncatingIfNeeded: checksum) ^ UInt16(littleEndian: stored)) & 0xFFF == 0,
          Int64(UInt32(littleEndian: batch)) - Int64(batches) > 1
        {
          rest = .damaged(at: bad, reason: unsafe damage(bytes, bad, later: offset, seed))
          return true
        }
        offset = unsafe Self.skipZeroes(bytes, from: offset + 8)
      }
      return false
    }
  #endif

  static func isZero(_ bytes: UnsafeRawBufferPointer) -> Bool {
    unsafe bytes[skipZeroes(bytes, from: 0)...].allSatisfy { $0 == 0 }
  }

  /// Returns the offset of the first non-zero word from `offset` on, or the end of the last whole word.
  private static func skipZeroes(_ bytes: UnsafeRawBufferPointer, from offset: Int) -> Int {
    guard let base = bytes.baseAddress else { return offset }
    var offset = offset
    while offset + 64 <= bytes.count {
      let lane = unsafe base.loadUnaligned(fromByteOffset: offset, as: SIMD8<UInt64>.self)
      if lane != .zero { break }
      offset += 64
    }
    while offset + 8 <= bytes.count,
      unsafe base.loadUnaligned(fromByteOffset: offset, as: UInt64.self) == 0
    {
      offset += 8
    }
    return offset
  }

  private func damage(
    _ bytes: UnsafeRawBufferPointer, _ bad: Int, later: Int, _ seed: UInt32
  ) -> String {
    let what =
      if let record = unsafe RecordHeader.read(bytes, at: bad, seed: seed), later != bad {
        "the record of index \(record.index) does not match its checksum"
      } else {
        "there is no valid record"
      }
    return what + ", but a later write was found at offset \(later)"
  }
}

/// A fuzzing entry point that parses arbitrary bytes as a segment file. It must never trap.
///
/// It parses once as recovery does, and once without checksums, so that mutated input reaches the code behind them.
public func fuzzLogSegment(_ bytes: [UInt8]) {
  var header = SegmentHeader(
    isReset: true, isRecycled: false, sequence: 1, salt: 0, previousIndex: .zero,
    previousTerm: .zero, hardState: HardState(), previousEnd: 0)
  if case .header(let read) = SegmentHeader.read(bytes) { header = read }
  for verifying in [true, false] {
    unsafe bytes.withUnsafeBytes { buffer in
      let scan = unsafe SegmentScan(
        buffer, seed: header.seed, isRecycled: header.isRecycled, verifying: verifying)
      var contents = EntryLocations(
        base: header.previousIndex, baseTerm: header.previousTerm, hardState: header.hardState)
      contents.beginRange()
      _ = unsafe contents.replay(buffer, through: scan.end, seed: header.seed, verifying: verifying)
    }
  }
}
