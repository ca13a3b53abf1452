internal import Glibc
internal import KeelsonDescriptors
package import KeelsonPrimitives

/// The files of an etcd that may be damaged or missing. They are only read, and that etcd cannot start
/// while this exists.
package struct DirectorySalvage {
  /// Entries of the member.
  package struct Branch {
    package let source: LogSalvage
    package let entries: [LogSalvage.Place]
  }

  /// The member's database, and the last one that it has received from a leader.
  package private(set) var databases: [BoltSalvage] = []
  package private(set) var log: LogSalvage
  /// What `log` has other entries in place of. A database that is past them says what has become of them.
  package private(set) var abandoned: [Branch] = []
  /// What etcd has logged since it cut off an end that looked torn.
  package private(set) var afterTear: Branch?
  /// Whether etcd has gone on without entries that it may have acknowledged.
  package private(set) var hasForgotten = false
  /// The voters in the newest `.snap` file.
  package private(set) var voters: Set<MemberID> = []
  /// Whether its data began as a snapshot of another cluster.
  package private(set) var followsRestore = false
  package private(set) var damage: [String] = []

  /// - Parameter walPath: etcd's `--wal-dir`, if not `member/wal`.
  /// - Throws: if etcd is running, a file cannot be opened, or the log has too many entries.
  package init(path: String, walPath: String?, entriesMax: Int) throws(SnapshotError) {
    let snapPath = path + "/member/snap"
    let names = try Self.names(in: snapPath)
    if names.contains("db") {
      let file = try FileAccess(path: snapPath + "/db", lockedBy: path)
      databases.append(BoltSalvage(file, named: snapPath + "/db"))
    } else {
      damage.append("\(snapPath)/db is missing")
    }
    if let received = names.last(where: { $0.hasSuffix(".snap.db") }).map({ "\(snapPath)/\($0)" }) {
      databases.append(BoltSalvage(try FileAccess(path: received), named: received))
    }

    let logPath = walPath ?? path + "/member/wal"
    let files = try EtcdLogFile.all(named: Self.names(in: logPath), in: logPath) {
      ForgivingAccess(base: $0)
    }
    if files.isEmpty {
      damage.append("\(logPath) has no file of etcd's log")
    }
    log = try LogSalvage(files, entriesMax: entriesMax)
    for number in files.indices.reversed() where files[number].isRepaired {
      try chooseBranch(at: files[number], after: files[..<number], entriesMax: entriesMax)
    }
    abandoned.append(Branch(source: log, entries: log.overwritten))

    let marks = (try? EtcdSnapshotMark.all(in: snapPath)) ?? []
    if let newest = marks.last {
      log.checkEnd(against: newest)
    }
    damage += log.damage
    voters = marks.last?.voters ?? []
    followsRestore = log.followsRestore || marks.contains { $0.term == Term(1) }
  }

  /// For tests and fuzzing: a directory whose files are in memory.
  package init(database: Bytes?, log files: [Bytes]) throws(SnapshotError) {
    databases = database.map { [BoltSalvage(BytesAccess($0), named: "db")] } ?? []
    let numbered = files.enumerated().map {
      EtcdLogFile(
        name: "\($0).wal", sequence: UInt64($0), firstIndex: .zero, access: BytesAccess($1))
    }
    log = try LogSalvage(numbered, entriesMax: .max)
    damage = log.damage
    followsRestore = log.followsRestore
  }

  /// A repair forks the log. This takes the branch with more entries.
  private mutating func chooseBranch(
    at file: EtcdLogFile, after earlier: ArraySlice<EtcdLogFile>, entriesMax: Int
  )
    throws(SnapshotError)
  {
    let repair = try EtcdLogRepair(of: file) { ForgivingAccess(base: $0) }
    let original = try LogSalvage(earlier + [repair.original], entriesMax: entriesMax)
    let added = Branch(source: log, entries: log.entries(missingIn: original))
    guard repair.hasDroppedEntries else {
      afterTear = afterTear ?? added
      return
    }
    guard original.entries(missingIn: log).count > added.entries.count else {
      hasForgotten = true
      damage += original.damage
      return
    }

    abandoned.append(added)
    log = original
    // Each start has a new term, which a database gets with the first entry that it applies.
    guard let first = added.entries.first, let term = original.entries.last?.term else { return }
    for number in databases.indices
    where databases[number].trees().first?.state.term ?? .zero > term {
      databases[number].forkIndex = LogIndex(max(first.index.rawValue, 1) - 1)
      hasForgotten = true
    }
  }

  /// A missing directory is damage like any other, but one that cannot be read is not.
  private static func names(in path: String) throws(SnapshotError) -> [String] {
    unsafe access(path, F_OK) != 0 && errno == ENOENT ? [] : try EtcdDirectory.names(in: path)
  }
}

extension EtcdLogEntry {
  /// Applies a change of membership. etcd may have rejected an addition.
  package func change(_ voters: inout Set<MemberID>) {
    for change in kind == .request ? [] : EtcdMemberChange.all(in: self) ?? [] {
      if change.kind == .addVoter {
        voters.insert(change.member)
      } else if change.kind == .remove {
        voters.remove(change.member)
      }
    }
  }
}

extension SnapshotRecord {
  /// The record with which a snapshot raises its revision, as `etcdutl` writes it.
  package init(bumpingTo revision: Revision) {
    self.init(revision: SubRevision(main: revision, sub: 0), isTombstone: false, stored: [])
  }
}
