internal import Glibc
internal import KeelsonDescriptors
public import KeelsonPrimitives

/// The data directory of a stopped etcd: its database, and the WAL entries that the database has not applied.
///
/// etcd commits its database periodically, so recently acknowledged writes exist only in the WAL.
public struct EtcdDirectory {
  public let reader: SnapshotReader
  /// The database's contents other than key-value records.
  public let state: SnapshotState
  /// The entries of the log that the database has not applied; nil if there are none.
  ///
  /// They include those beyond the member's commit index, which the leader may have acknowledged.
  public let missing: ClosedRange<LogIndex>?
  /// The term and index at which the log ends. Of a majority, the highest has every acknowledged write.
  package let lastEntry: (term: Term, index: LogIndex)
  /// Describes the torn write at the end of the WAL, if any, which is ignored.
  public let tornTail: String?
  let log: EtcdLog
  /// The voters at an index from which the log is complete.
  let knownVoters: (index: LogIndex, ids: Set<MemberID>)

  package var member: MemberID { log.member }
  package var cluster: ClusterID { log.cluster }

  /// Returns whether a path is an etcd data directory.
  public static func isOne(_ path: String) -> Bool {
    var status = stat()
    let result = unsafe stat(path + "/member/snap", &status)
    // Keelson's own directories have that folder too.
    let isKeelsons = unsafe access(path + "/member/version", F_OK) == 0
    return result == 0 && status.st_mode & S_IFMT == S_IFDIR && !isKeelsons
  }

  /// Opens a directory, and locks it so that etcd cannot start.
  ///
  /// - Parameter walPath: etcd's `--wal-dir`, if not `member/wal`.
  /// - Throws: `.inUse` if etcd is running, `.corrupt` with the file and offset, or `.failed`.
  public init(path: String, walPath: String? = nil) throws(SnapshotError) {
    let snapPath = path + "/member/snap"
    let marks = try EtcdSnapshotMark.all(in: snapPath)
    guard try Self.names(in: snapPath).contains("db") else {
      throw .corrupt(detail: "\(snapPath)/db is missing")
    }
    var database = try SnapshotReader(
      FileAccess(path: snapPath + "/db", lockedBy: path), integrity: .skipped)
    var state = try Self.state(database)
    // A lagging member received a snapshot, and stopped before installing it as its database.
    if let mark = marks.last, mark.index > state.consistentIndex {
      let received = snapPath + "/" + hexadecimal(mark.index.rawValue) + ".snap.db"
      if unsafe access(received, F_OK) == 0 {
        database = try SnapshotReader(FileAccess(path: received), integrity: .skipped)
        state = try Self.state(database)
      }
    }
    let applied = state.consistentIndex
    let files = try Self.logFiles(in: walPath ?? path + "/member/wal")
    // etcd's Raft starts from the newest `.snap` file, or else from the first entry.
    var voters = (index: marks.last?.index ?? .zero, ids: marks.last?.voters ?? [])
    if files[0].firstIndex > voters.index {
      let listed = state.members.filter { !$0.isLearner }.map(\.id)
      voters = (applied, Set(state.voters.isEmpty ? listed : state.voters))
    }
    var log = try EtcdLog(files, after: min(applied, voters.index))
    try log.checkEnd(isAlone: state.members.count { !$0.isLearner } <= 1)
    if let mark = marks.last { log.dropEntries(supersededBy: mark) }

    // A follower may have applied entries that it has not logged yet.
    let lastTerm = log.lastIndex >= applied ? log.lastTerm : nil
    let markTerm = marks.last?.index == applied ? marks.last?.term : nil
    lastEntry = (lastTerm ?? markTerm ?? state.term, max(applied, log.lastIndex))
    reader = database
    self.state = state
    self.log = log
    knownVoters = voters
    missing = log.lastIndex > applied ? applied.next...log.lastIndex : nil
    tornTail = log.tornTail
  }

  private static func state(_ reader: SnapshotReader) throws(SnapshotError) -> SnapshotState {
    do { return try reader.state() } catch let error as SnapshotError { throw error } catch {
      throw .failed(detail: "\(error)")
    }
  }

  private static func logFiles(in path: String) throws(SnapshotError) -> [EtcdLogFile] {
    let files = try EtcdLogFile.all(named: names(in: path), in: path)
    if files.isEmpty { throw .corrupt(detail: "\(path): there is no file of etcd's log") }
    return files
  }

  /// Returns the sorted file names in a directory.
  static func names(in path: String) throws(SnapshotError) -> [String] {
    guard let names = Directory.names(in: path) else {
      throw .failed(detail: "\(path): " + (unsafe String(cString: strerror(errno))))
    }
    return names.sorted()
  }
}

/// The index and voters of an etcd Raft snapshot file (`member/snap/TERM-INDEX.snap`).
struct EtcdSnapshotMark: Hashable {
  var index: LogIndex
  var term = Term.zero
  var voters: Set<MemberID> = []

  /// Returns the valid snapshots, sorted by index. Corrupt ones are skipped, as in etcd.
  static func all(in path: String) throws(SnapshotError) -> [EtcdSnapshotMark] {
    var marks: [EtcdSnapshotMark] = []
    for name in try EtcdDirectory.names(in: path) {
      guard EtcdLogFile.numbers(inName: name, suffix: ".snap") != nil else { continue }
      let file = try FileAccess(path: path + "/" + name)
      guard file.byteCount <= longest else { continue }
      if let mark = EtcdSnapshotMark(try file.read(at: 0, count: Int(file.byteCount))) {
        marks.append(mark)
      }
    }
    return marks.sorted { $0.index < $1.index }
  }

  /// Larger files are skipped. Their main content, the v2 store, is normally small.
  private static let longest: Int64 = 1 << 30

  /// Parses a `snappb.Snapshot` that wraps a `raftpb.Snapshot`; nil if it is invalid.
  init?(_ bytes: Bytes) {
    index = .zero
    var (checksum, data): (UInt64, Range<Int>) = (0, 0..<0)
    do throws(DecodingError) {
      var outer = MessageFields(bytes)
      while let (field, content) = try outer.next() {
        if case (1, .number(let number)) = (field, content) { checksum = number }
        if case (2, .bytes(let range)) = (field, content) { data = range }
      }
      guard UInt64(CRC32C.checksum(Bytes(bytes[data]))) == checksum else { return nil }
      var snapshot = MessageFields(bytes, in: data)
      while let (field, content) = try snapshot.next() {
        guard case (2, .bytes(let range)) = (field, content) else { continue }
        var metadata = MessageFields(bytes, in: range)
        while let (field, content) = try metadata.next() {
          if case (2, .number(let number)) = (field, content) { index = LogIndex(number) }
          if case (3, .number(let number)) = (field, content) { term = Term(number) }
          if case (1, .bytes(let state)) = (field, content) {
            voters = try Self.voters(inConfState: bytes, state)
          }
        }
      }
    } catch {
      return nil
    }
    if index == .zero { return nil }
  }

  private static func voters(
    inConfState bytes: Bytes, _ range: Range<Int>
  ) throws(DecodingError) -> Set<MemberID> {
    var voters: Set<MemberID> = []
    var fields = MessageFields(bytes, in: range)
    while let (field, content) = try fields.next() {
      if case (1, .number(let id)) = (field, content) { voters.insert(MemberID(id)) }
      // Accept packed repeated fields too, which newer etcd versions may write.
      if case (1, .bytes(let range)) = (field, content) {
        var reader = ByteReader(bytes, in: range)
        while !reader.isAtEnd { voters.insert(MemberID(try reader.readVarint())) }
      }
    }
    return voters
  }
}
