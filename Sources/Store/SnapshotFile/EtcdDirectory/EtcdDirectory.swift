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
  /// The entries that etcd would replay on startup; nil if there are none.
  public let missing: ClosedRange<LogIndex>?
  /// The number of trailing entries that are skipped because they are not known to be committed. Always 0 with a single
  /// voter.
  public let uncommittedCount: UInt64
  /// Describes the torn write at the end of the WAL, if any, which is ignored.
  public let tornTail: String?
  private let log: EtcdLog

  /// Returns whether a path is an etcd data directory.
  public static func isOne(_ path: String) -> Bool {
    var status = stat()
    let result = unsafe stat(path + "/member/snap", &status)
    return result == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  /// Opens a directory, and locks it so that etcd cannot start.
  ///
  /// - Parameter walPath: etcd's `--wal-dir`, if not `member/wal`.
  /// - Throws: `.inUse` if etcd is running, `.corrupt` with the file and offset, or `.failed`.
  public init(path: String, walPath: String? = nil) throws(SnapshotError) {
    let snapPath = path + "/member/snap"
    let marks = try EtcdSnapshotMark.all(in: snapPath)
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
    // Since etcd 3.5 the database stores the voters. Before that, only the newest `.snap` file does.
    var voters = (index: applied, value: EtcdVoters(state.voters))
    if state.voters.isEmpty {
      voters = marks.last.map { ($0.index, $0.voters) } ?? (.zero, EtcdVoters([]))
    }
    let log = try EtcdLog(
      EtcdDirectory.logFiles(in: walPath ?? path + "/member/wal"),
      after: min(applied, voters.index))
    guard log.lastIndex >= applied else {
      throw .corrupt(
        detail: "the database has applied entry \(applied), and the log ends at entry "
          + "\(log.lastIndex): they do not belong together")
    }
    var last = max(applied, min(log.commit, log.lastIndex))
    let voting = try log.voters(voters.value, after: voters.index, through: last).voters
    let uncommitted = log.lastIndex.rawValue - last.rawValue
    // With a single voter, every entry in the log is committed.
    if voting.count <= 1 { last = log.lastIndex }
    reader = database
    self.state = state
    self.log = log
    missing = last > applied ? applied.next...last : nil
    uncommittedCount = voting.count <= 1 ? 0 : uncommitted
    tornTail = log.tornTail
  }

  /// Calls `body` in order with each committed WAL entry that the database has not applied, until it returns false.
  public func forEachUnappliedEntry(_ body: (EtcdLogEntry) throws -> Bool) throws {
    guard let missing else { return }
    var index = missing.lowerBound
    while index <= missing.upperBound, try body(log.entry(index)) { index = index.next }
  }

  private static func state(_ reader: SnapshotReader) throws(SnapshotError) -> SnapshotState {
    do { return try reader.state() } catch let error as SnapshotError { throw error } catch {
      throw .failed(detail: "\(error)")
    }
  }

  private static func logFiles(in path: String) throws(SnapshotError) -> [EtcdLogFile] {
    var files: [EtcdLogFile] = []
    for name in try names(in: path) {
      guard let numbers = EtcdLogFile.numbers(inName: name, suffix: ".wal") else { continue }
      files.append(
        EtcdLogFile(
          name: path + "/" + name, sequence: numbers.first, firstIndex: LogIndex(numbers.second),
          access: try FileAccess(path: path + "/" + name)))
    }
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
  var voters: EtcdVoters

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
    voters = EtcdVoters([])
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
          if case (1, .bytes(let state)) = (field, content) {
            guard let found = EtcdVoters(confState: bytes, in: state) else { return nil }
            voters = found
          }
        }
      }
    } catch {
      return nil
    }
    if index == .zero { return nil }
  }
}
