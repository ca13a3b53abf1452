internal import KeelsonPrimitives

/// The part of etcd's WAL after an index. It is scanned once to locate the entries, which are then read on demand.
///
/// Memory: 48 bytes for each entry beyond the index.
struct EtcdLog {
  private struct Location {
    var file: Int
    var extent: EtcdLogFile.Extent
    var term: Term
    var isMembership: Bool
  }

  /// The index after which entries are tracked.
  let base: LogIndex
  /// The commit index of the last hard state.
  private(set) var commit = LogIndex.zero
  /// Describes the torn write that ends the log, if any.
  private(set) var tornTail: String?
  /// Where the last file's intact records end.
  private var end: Int64 = 0
  /// The IDs in the metadata that starts each file.
  private(set) var member = MemberID.none
  private(set) var cluster = ClusterID(rawValue: 0)
  private let files: [EtcdLogFile]
  private var locations: [Location] = []

  var lastIndex: LogIndex { LogIndex(base.rawValue + UInt64(locations.count)) }

  /// The term of the last entry; nil if there is none after `base`.
  var lastTerm: Term? { locations.last?.term }

  /// Scans the files for entries after `base`, and verifies every checksum.
  ///
  /// - Parameter files: all files of the log, in order.
  /// - Throws: `.corrupt` for missing files or entries, and for corruption other than a torn final write.
  init(_ files: [EtcdLogFile], after base: LogIndex) throws(SnapshotError) {
    self.base = base
    guard let first = files.lastIndex(where: { $0.firstIndex <= base }) else {
      throw .corrupt(
        detail: files.first.map {
          "the database has applied the log up to entry \(base), and the log begins at entry "
            + "\($0.firstIndex) (\($0.name)): files of the log are missing, or the database is an older copy"
        } ?? "there is no file of the log")
    }
    self.files = Array(files[first...])
    for (left, right) in zip(self.files, self.files.dropFirst())
    where right.sequence != left.sequence + 1 {
      throw .corrupt(detail: "the log's file between \(left.name) and \(right.name) is missing")
    }
    var checksum: UInt32 = 0
    for file in self.files.indices { try scan(file, &checksum) }
  }

  private mutating func scan(_ number: Int, _ checksum: inout UInt32) throws(SnapshotError) {
    let file = files[number]
    let ending = try file.scan(&checksum) { finding throws(SnapshotError) in
      switch finding {
      case .record(let record): try take(record, number, file.name)
      case .hole(let offset, let reason):
        throw .corrupt(detail: "\(file.name): offset \(offset): \(reason)")
      }
    }
    if case .whole(let offset) = ending { end = offset }
    guard case .torn(let offset, let reason) = ending else { return }

    let extent = "\(file.name): offset \(offset): \(reason)"
    guard number == files.count - 1 else { throw .corrupt(detail: extent) }
    tornTail = extent
    end = offset
  }

  /// Throws if the log has lost more than an unfinished last write, which leaves a file's size as it is.
  /// - Parameter isAlone: whether no other member can have sent the entries again that a repair has dropped.
  func checkEnd(isAlone: Bool) throws(SnapshotError) {
    for file in files where file.isRepaired && isAlone {
      let repair = try EtcdLogRepair(of: file)
      guard repair.hasDroppedEntries else { continue }
      throw .corrupt(
        detail: "etcd has dropped entries from its log, and left \(repair.original.name)")
    }

    // A disk cuts no file between two records within a sector, but a repair does.
    guard let file = files.last, try file.isCutOff(at: end),
      end < file.byteCount || end % EtcdLogFile.sectorBytes == 0
    else { return }
    throw .corrupt(detail: "\(file.name) was cut off, or the next file is missing")
  }

  private mutating func take(
    _ record: EtcdLogFile.Record, _ file: Int, _ name: String
  ) throws(SnapshotError) {
    switch EtcdLogFile.Kind(rawValue: record.kind) {
    case .entry:
      guard let entry = EtcdLogEntry(encoded: record.data) else {
        throw .corrupt(
          detail: "\(name): offset \(record.extent.offset): an entry that cannot be read")
      }
      guard entry.index > base else { return locations.removeAll() }
      let position = entry.index.rawValue - base.rawValue - 1
      guard position <= UInt64(locations.count) else {
        throw .corrupt(
          detail: "\(name): offset \(record.extent.offset): entry \(entry.index) follows entry "
            + "\(lastIndex)")
      }
      // A later leader's entries overwrite the uncommitted entries of an earlier one.
      locations.removeSubrange(Int(position)...)
      locations.append(
        Location(
          file: file, extent: record.extent, term: entry.term, isMembership: entry.kind != .request)
      )
    case .hardState: commit = record.number(3).map { LogIndex($0) } ?? commit
    case .metadata:
      member = MemberID(record.number(1) ?? 0)
      cluster = ClusterID(record.number(2) ?? 0)
    case .checksum, .snapshot: break
    case nil:
      throw .unsupported(
        detail:
          "\(name): offset \(record.extent.offset): a record of the unknown kind \(record.kind)")
    }
  }

  /// Reads an entry between `base` and `lastIndex`.
  func entry(_ index: LogIndex) throws(SnapshotError) -> EtcdLogEntry {
    let location = locations[Int(index.rawValue - base.rawValue - 1)]
    let record = try files[location.file].record(at: location.extent)
    guard let entry = EtcdLogEntry(encoded: record.data), entry.index == index else {
      throw .corrupt(
        detail: "\(files[location.file].name): offset \(location.extent.offset): entry \(index) "
          + "is not what it was")
    }
    return entry
  }

  /// Forgets the entries that a snapshot from the leader has replaced. etcd leaves them in the files.
  mutating func dropEntries(supersededBy mark: EtcdSnapshotMark) {
    guard mark.index >= base, mark.index < lastIndex else { return }
    let next = Int(mark.index.rawValue - base.rawValue)
    if locations[next].term < mark.term { locations.removeSubrange(next...) }
  }

  /// Reads the changes of membership after an index.
  func membershipEntries(after start: LogIndex) throws(SnapshotError) -> [EtcdLogEntry] {
    var entries: [EtcdLogEntry] = []
    for (number, location) in locations.enumerated() where location.isMembership {
      let index = LogIndex(base.rawValue + 1 + UInt64(number))
      if index > start { entries.append(try entry(index)) }
    }
    return entries
  }
}
