package import KeelsonPrimitives

/// The intact entries of one member's log, also those behind holes.
package struct LogSalvage {
  /// An entry that has its checksum. Its data is read again on demand.
  package struct Place {
    package let index: LogIndex
    package let term: Term
    fileprivate let file: Int32
    fileprivate let extent: EtcdLogFile.Extent
  }

  /// In the order of their indexes, which may have gaps.
  package private(set) var entries: [Place] = []
  /// The entries that `--force-new-cluster` has overwritten. They may have been acknowledged.
  private(set) var overwritten: [Place] = []
  /// The last index that the member is known to have seen committed.
  package private(set) var commit = LogIndex.zero
  package private(set) var member = MemberID.none
  /// Nil if every file has lost its beginning.
  package private(set) var cluster: ClusterID?
  /// Whether the log begins on the data of a snapshot, and not on an empty store.
  package private(set) var followsRestore = false
  /// Whether nothing suggests that it had further entries.
  package private(set) var hasItsEnd = false
  package private(set) var damage: [String] = []
  private let files: [EtcdLogFile]
  /// Whether entries may be missing between the last one and the next.
  private var isBehindHole = false

  /// - Parameter entriesMax: the number beyond which it throws.
  init(_ files: [EtcdLogFile], entriesMax: Int) throws(SnapshotError) {
    self.files = files
    var checksum: UInt32 = 0
    for (number, file) in files.enumerated() {
      if number > 0, file.sequence != files[number - 1].sequence &+ 1 {
        note("the file of the log before \(file.name) is missing")
      }
      if isBehindHole {
        checksum = 0
      }

      hasItsEnd = false
      let ending = try file.scan(&checksum) { finding throws(SnapshotError) in
        switch finding {
        case .record(let record): take(record, in: number)
        case .hole(let offset, let reason):
          note("\(file.name): offset \(offset): \(reason)")
        }
        guard entries.count <= entriesMax else {
          throw .unsupported(detail: "the log has more than \(entriesMax) entries")
        }
      }
      end(file, ending, isLast: number == files.count - 1)
    }
  }

  package func entry(at place: Place) throws(SnapshotError) -> EtcdLogEntry {
    let file = files[Int(place.file)]
    guard let entry = EtcdLogEntry(encoded: try file.record(at: place.extent).data),
      entry.index == place.index
    else { throw .failed(detail: "\(file.name) has changed while it was read") }
    return entry
  }

  /// Returns the entries that another log of the same member lacks, although it reaches back to them.
  func entries(missingIn other: LogSalvage) -> [Place] {
    let terms = Dictionary(other.entries.map { ($0.index, $0.term) }) { $1 }
    return entries.filter {
      terms[$0.index] != $0.term && $0.index >= other.entries.first?.index ?? .zero
    }
  }

  /// etcd takes a snapshot only of what it has logged. Without a log, it starts a new one beside the old snapshots.
  mutating func checkEnd(against mark: EtcdSnapshotMark) {
    if hasItsEnd, max(entries.last?.index ?? .zero, commit) < mark.index {
      note("the log ends before entry \(mark.index.rawValue), of which there is a snapshot")
    }
  }

  private mutating func note(_ finding: String) {
    isBehindHole = true
    hasItsEnd = false
    if damage.count < SnapshotLimits.reportedDamage {
      damage.append(finding)
    }
  }

  private mutating func end(_ file: EtcdLogFile, _ ending: EtcdLogFile.Ending, isLast: Bool) {
    switch ending {
    case .damaged: hasItsEnd = false
    case .torn(let offset, let reason):
      note("\(file.name): offset \(offset): \(reason)")
    case .whole(let offset) where isLast:
      // etcd preallocates the file in which it writes, and a disk loses whole sectors.
      if offset == file.byteCount, !file.isRepaired {
        note("\(file.name) was cut off, or the next file is missing")
      } else if offset % EtcdLogFile.sectorBytes == 0 {
        note("\(file.name) ends at offset \(offset), where sectors may have been zeroed")
      }
    case .whole: break
    }
  }

  private mutating func take(_ record: EtcdLogFile.Record, in file: Int) {
    defer { hasItsEnd = !isBehindHole }
    switch EtcdLogFile.Kind(rawValue: record.kind) {
    case .entry:
      guard let entry = EtcdLogEntry(encoded: record.data), entry.index.rawValue < 1 << 62 else {
        return note("\(files[file].name): offset \(record.extent.offset): an unreadable entry")
      }
      // A later leader overwrites what was not committed, and may have done so in the hole.
      if isBehindHole, entry.term > entries.last?.term ?? entry.term {
        dropEntries(from: commit.next)
      }
      isBehindHole = false
      // A leader never overwrites its own entries.
      if entries.last?.term == entry.term {
        overwritten += entries.reversed().prefix { $0.index >= entry.index }
      }
      dropEntries(from: entry.index)
      entries.append(
        Place(index: entry.index, term: entry.term, file: Int32(file), extent: record.extent))
    case .hardState: commit = LogIndex(min(record.number(3) ?? 0, 1 << 62))
    case .metadata:
      member = MemberID(record.number(1) ?? 0)
      cluster = ClusterID(record.number(2) ?? 0)
    case .snapshot:
      // Only a restore takes a snapshot before the first leader, whose term is 2.
      followsRestore = followsRestore || record.number(2) == 1
      if record.number(1) ?? 0 > entries.last?.index.rawValue ?? 0 {
        dropEntries(from: commit.next)
      }
    case .checksum, nil: break
    }
  }

  private mutating func dropEntries(from index: LogIndex) {
    while let last = entries.last, last.index >= index {
      entries.removeLast()
    }
  }
}
