internal import KeelsonPrimitives

/// The one reader of etcd's log. A restore stops at its first hole, and a rescue goes on behind it.
extension EtcdLogFile {
  enum Finding {
    /// A record that has its checksum.
    case record(Record)
    /// Bytes that are no valid records, and cannot be an unfinished last write.
    case hole(offset: Int64, reason: String)
  }

  enum Ending {
    /// The last record ends here, and only zeros follow.
    case whole(offset: Int64)
    /// The last write was not finished, or its end was lost later.
    case torn(offset: Int64, reason: String)
    /// A hole reaches the end.
    case damaged
  }

  private static let searchBytes = 1 << 16
  /// How many times its size a search may read of a file. Any bytes can claim to be a long record.
  private static let searchPassesMax: Int64 = 4

  /// Passes the records and holes of the file in order.
  /// - Parameter checksum: the running one; zero if it is unknown.
  func scan(_ checksum: inout UInt32, _ body: (Finding) throws(SnapshotError) -> Void)
    throws(SnapshotError) -> Ending
  {
    var offset: Int64 = 0
    var budget = Self.searchPassesMax * byteCount
    while true {
      let step = try step(at: offset)
      if case .record(let record, let next) = step, let running = record.continues(checksum) {
        checksum = running
        try body(.record(record))
        offset = next
        continue
      }

      let search = try search(from: offset, budget: &budget)
      if case .resumes(let next, let running) = search {
        try body(.hole(offset: offset, reason: step.fault))
        checksum = running
        offset = next
        continue
      }

      switch step {
      case .end where search == .zeros: return .whole(offset: offset)
      case .end, .cutOff: return .torn(offset: offset, reason: step.fault)
      case .unreadable, .record:
        if try isTorn(at: offset) { return .torn(offset: offset, reason: step.fault) }
        try body(.hole(offset: offset, reason: step.fault))
        return .damaged
      }
    }
  }

  private enum Search: Equatable {
    /// The records from this offset on continue this checksum.
    case resumes(Int64, checksum: UInt32)
    case zeros
    case garbage
  }

  /// Looks for valid records behind damage. Each record has the running checksum, so the first one
  /// that is found cannot be verified, but all that follow can.
  private func search(from damage: Int64, budget: inout Int64) throws(SnapshotError) -> Search {
    let zeros = Bytes(repeating: 0, count: Self.searchBytes)
    var result = Search.zeros
    for start in stride(from: damage, to: byteCount, by: Self.searchBytes) {
      let chunk = try read(at: start, upTo: Self.searchBytes)
      if compare(chunk, chunk.count == zeros.count ? zeros : Bytes(zeros[..<chunk.count])) == 0 {
        continue
      }
      result = .garbage

      // Frames are aligned, and a record begins with the field of its kind.
      for position in stride(from: 0, to: chunk.count, by: 8) where budget > 0 {
        if position + 8 < chunk.count, chunk[position + 8] != 0x08 { continue }
        let offset = start + Int64(position)
        guard let length = try recordLength(at: offset) else { continue }
        budget -= length
        guard case .record(let found, let next) = try step(at: offset),
          Kind(rawValue: found.kind) != nil
        else { continue }

        budget -= try recordLength(at: next) ?? 0
        let isFollowed =
          switch try step(at: next) {
          case .record(let successor, _): successor.continues(found.checksum) != nil
          case .end: offset > damage
          case .cutOff, .unreadable: false
          }
        if isFollowed { return .resumes(next, checksum: found.checksum) }
      }
    }
    return result
  }
}

extension EtcdLogFile.Record {
  /// Returns the running checksum after this record, or nil if it does not have it.
  fileprivate func continues(_ running: UInt32) -> UInt32? {
    if kind == EtcdLogFile.Kind.checksum.rawValue {
      return running == 0 || running == checksum ? checksum : nil
    }
    return CRC32C.checksum(data, continuing: running) == checksum ? checksum : nil
  }
}

extension EtcdLogFile.Step {
  /// Why the scan has stopped at this step.
  fileprivate var fault: String {
    switch self {
    case .end: "zeros stand where a record should begin"
    case .cutOff(let reason), .unreadable(let reason): reason
    case .record: "a record's bytes do not have its checksum"
    }
  }
}
