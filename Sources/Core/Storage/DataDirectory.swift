public import Engine
public import Environment
public import Primitives
public import Raft
internal import ReplicaCore
public import WriteAheadLog

/// A member's place on disk: `member/log`, `member/engine` and `member/version` below the data
/// directory.
///
/// A new one is built as `member.new` and renamed, so that whatever is called `member` is complete.
public struct DataDirectory: Sendable {
  /// The version of this layout.
  public static let formatVersion = 1

  /// What a separate log's directory holds beside the log until the member is complete.
  private static let incompleteName = "keelson-member-incomplete"

  /// The remedy for a member that cannot repair itself.
  static let replacementAdvice =
    "if the other members have a quorum, delete this member's data and start it again; if not, restore it from a "
    + "snapshot (keelsonctl snapshot restore)"

  /// Which member a directory belongs to: what `member/version` says.
  public struct Identity: Hashable, Sendable {
    /// The cluster.
    public var cluster: ClusterID
    /// The member.
    public var member: MemberID

    /// Names a member.
    public init(cluster: ClusterID, member: MemberID) {
      self.cluster = cluster
      self.member = member
    }

    /// Three lines: the format, the cluster, the member.
    var text: String { "keelson-member \(DataDirectory.formatVersion)\n\(cluster)\n\(member)\n" }
  }

  /// Where it lies.
  public let path: String
  /// Where the log lies, if not below the data directory.
  public let separateLog: String?
  /// What it lies on.
  public let files: any FileSystem
  /// Opens its engines.
  let engineStore: any EngineFactory
  /// Draws its numbers: instances, and what nobody can guess for a log's checksums.
  let entropy: any Entropy
  private let layout: LogConfiguration

  /// Names a data directory; nothing is read or made.
  ///
  /// - Parameters:
  ///   - layout: how new files of the log are laid out; its salt is drawn for each.
  public init(
    _ path: String, separateLog: String? = nil,
    layout: LogConfiguration = LogConfiguration(salt: 0),
    files: any FileSystem, engines: any EngineFactory, entropy: any Entropy
  ) {
    self.path = path
    self.separateLog = separateLog
    self.layout = layout
    self.files = files
    engineStore = engines
    self.entropy = entropy
  }

  /// Where everything lies that belongs to the member.
  public var memberPath: String { path + "/member" }
  /// Which engine is in use.
  public var engines: EngineDirectories {
    EngineDirectories(memberPath: memberPath, files: files)
  }
  /// Where the log lies.
  public var logPath: String { separateLog ?? memberPath + "/log" }
  private var newMemberPath: String { path + "/member.new" }

  /// How a log is laid out that is made or opened now.
  func drawLayout() -> LogConfiguration {
    var layout = layout
    layout.salt = entropy.next()
    return layout
  }

  /// Makes the directory if it is missing, and keeps other processes out of it.
  public func lock() throws(StorageError) -> any DirectoryLock {
    do throws(FileError) {
      try files.createDirectory(path)
      return try files.lock(directory: path)
    } catch {
      if case .locked = error { throw .locked(directory: path) }
      throw .file(reason: "\(error)")
    }
  }

  /// Whose directory this is, or nil if it holds no member yet.
  public func identity() throws(StorageError) -> Identity? {
    let version = memberPath + "/version"
    let bytes: Bytes
    do throws(FileError) {
      guard try files.list(path).contains("member") else { return nil }
      bytes = try files.open(version, .read).read(4_096, at: 0)
    } catch {
      // A `member` without a version is, for example, etcd's own: it must not be mistaken for
      // nothing.
      if case .notFound = error { throw stranger }
      throw .file(reason: "\(error)")
    }
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    let format = lines.first.map { $0.split(separator: " ") } ?? []
    guard format.count == 2, format[0] == "keelson-member", let number = Int(format[1]) else {
      throw .damaged(reason: "\(version) is not a version file; \(Self.replacementAdvice)")
    }
    if number > Self.formatVersion { throw .newerFormat(directory: path, version: number) }
    guard lines.count == 3, let cluster = UInt64(lines[1], radix: 16),
      let member = UInt64(lines[2], radix: 16)
    else {
      throw .damaged(reason: "\(version) does not name a member; \(Self.replacementAdvice)")
    }
    return Identity(cluster: ClusterID(rawValue: cluster), member: MemberID(member))
  }

  /// The error for a `member` without a version file.
  private var stranger: StorageError {
    let content = (try? files.list(memberPath)) ?? []
    if content.contains("snap") { return .ofEtcd(directory: path) }
    guard content.contains(Self.instanceName) else { return .notEmpty(directory: memberPath) }
    return .damaged(reason: "\(memberPath)/version is missing; \(Self.replacementAdvice)")
  }

  /// Makes a member: `fill` writes what the engine begins with, and answers with the log's
  /// beginning. Whose it is may follow from that.
  public func create(
    _ identity: @autoclosure () -> Identity, instance: MemberInstance? = nil,
    fill: (any Engine) throws -> (appliedIndex: LogIndex, term: Term)
  ) throws(StorageError) {
    do throws(FileError) {
      try files.removeTree(newMemberPath)
      try files.createDirectory(newMemberPath)
      if let separateLog { try claim(separateLog) }
      try markSeparateLog(in: newMemberPath)
    } catch {
      if case .alreadyExists(let attempt) = error { throw .notEmpty(directory: attempt.path) }
      throw .file(reason: "\(error)")
    }
    let begin = try fillEngine(fill)
    try createLog(
      in: separateLog ?? newMemberPath + "/log", after: begin.appliedIndex, term: begin.term)
    do throws(FileError) {
      try files.replace(
        newMemberPath, Self.instanceName, with: Self.text(of: instance ?? drawInstance()))
      let file = try files.open(newMemberPath + "/version", .create)
      try file.write(Bytes(identity().text.utf8), at: 0)
      try file.synchronizeData()
      try files.synchronizeDirectory(newMemberPath)
      try files.rename(newMemberPath, to: memberPath)
      try files.synchronizeDirectory(path)
    } catch {
      throw .file(reason: "\(error)")
    }
    try finishCreation()
  }

  /// Takes a directory for the log that must be empty, or hold what an interrupted creation left. Until the member is
  /// complete, a file says that what is beside it belongs to nobody.
  private func claim(_ separateLog: String) throws(FileError) {
    try files.createDirectory(separateLog)
    let names = try files.list(separateLog)
    if names.isEmpty {
      _ = try files.open(separateLog + "/" + Self.incompleteName, .create)
      try files.synchronizeDirectory(separateLog)
    } else if !names.contains(Self.incompleteName) {
      throw .alreadyExists(FileAttempt(.createDirectory, separateLog))
    }
    for name in names where name != Self.incompleteName {
      try files.remove(separateLog + "/" + name)
    }
    try files.synchronizeDirectory(separateLog)
  }

  /// Makes durable what names say at a start. An earlier process may have ended because it could not do that, and what
  /// follows removes whatever they do not name.
  func synchronizeNames() throws(StorageError) {
    do throws(FileError) {
      try files.synchronizeDirectory(path)
      try files.synchronizeDirectory(memberPath)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Notes that a separate log belongs to the member, which is complete.
  func finishCreation() throws(StorageError) {
    guard let separateLog else { return }
    let path = separateLog + "/" + Self.incompleteName
    do throws(FileError) {
      guard try files.exists(path) else { return }
      try files.remove(path)
      try files.synchronizeDirectory(separateLog)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  private func fillEngine(
    _ fill: (any Engine) throws -> (appliedIndex: LogIndex, term: Term)
  ) throws(StorageError) -> (appliedIndex: LogIndex, term: Term) {
    do throws(EngineError) {
      let engine = try engineStore.create(newMemberPath + "/engine")
      defer { engine.close() }
      let begin: (appliedIndex: LogIndex, term: Term)
      do {
        begin = try fill(engine)
      } catch let error as EngineError {
        throw error
      } catch {
        throw EngineError.failed(detail: "\(error)")
      }
      try engine.flush()
      return begin
    } catch {
      throw StorageError(error)
    }
  }

  func createLog(
    in directory: String, after index: LogIndex, term: Term
  ) throws(StorageError) {
    do throws(FileError) { try files.createDirectory(directory) } catch {
      throw .file(reason: "\(error)")
    }
    do throws(LogError) {
      _ = try WriteAheadLog.create(
        directory: directory, fileSystem: files,
        configuration: drawLayout(), startingAfter: index, term: term,
        hardState: HardState(term: term, votedFor: .none, commit: index))
    } catch {
      throw StorageError(error, directory: path)
    }
  }
}
