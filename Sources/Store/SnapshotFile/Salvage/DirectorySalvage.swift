internal import Glibc
internal import KeelsonDescriptors
package import KeelsonPrimitives

/// The files of an etcd that may be damaged or missing. They are only read, and that etcd cannot start
/// while this exists.
package struct DirectorySalvage {
  /// Entries that the member has logged, and that `log` has replaced by others.
  package struct Fork {
    package let source: LogSalvage
    package let entries: [LogSalvage.Place]
    /// Whether a database that is past them says what has become of them.
    package let isSettledByDatabase: Bool
  }

  /// The member's database, and the last one that it has received from a leader.
  package private(set) var databases: [BoltSalvage] = []
  package private(set) var log: LogSalvage
  package private(set) var forks: [Fork] = []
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
    if let repaired = files.lastIndex(where: \.isRepaired) {
      try weigh(originalOf: repaired, among: files, entriesMax: entriesMax)
    }
    forks.append(Fork(source: log, entries: log.overwritten, isSettledByDatabase: true))
    damage += log.damage

    let marks = (try? EtcdSnapshotMark.all(in: snapPath)) ?? []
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

  /// At its next start, etcd cuts a log off at a hole, and goes on from there. Of the two logs, this takes
  /// the one with more entries of its own.
  private mutating func weigh(originalOf number: Int, among files: [EtcdLogFile], entriesMax: Int)
    throws(SnapshotError)
  {
    let name = files[number].name + ".broken"
    let file = EtcdLogFile(
      name: name, sequence: files[number].sequence, firstIndex: files[number].firstIndex,
      access: ForgivingAccess(base: try FileAccess(path: name)))
    let original = try LogSalvage(files[..<number] + [file], entriesMax: entriesMax)
    let dropped = original.entries(missingIn: log)
    let added = log.entries(missingIn: original)
    guard dropped.count > added.count, let term = original.entries.last?.term else {
      return forks.append(Fork(source: original, entries: dropped, isSettledByDatabase: false))
    }

    forks.append(Fork(source: log, entries: added, isSettledByDatabase: true))
    log = original
    // A database that etcd has rebuilt from the rest of its log would hide the dropped entries.
    if log.entries.first?.index == LogIndex(1) {
      databases.removeAll { $0.trees().first?.state.term ?? .zero > term }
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
