internal import Glibc
internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonEtcdReplay
internal import KeelsonLinuxEnvironment
package import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonS3
package import KeelsonSnapshotFile

/// A snapshot as a user names it. Every command that reads one opens it here, so all of them accept
/// the same inputs, and name the same causes.
///
/// The name is a file, `-` for standard input, `s3://BUCKET/KEY`, or the data directory of an etcd.
/// A file is a snapshot or a copy of etcd's database, possibly packed.
package struct SnapshotInput {
  package struct Options {
    /// Whether a wrong hash is ignored.
    package var skipsHashCheck = false
    /// The `--wal-dir` of a data directory.
    package var logDirectory: String?

    package init(skipsHashCheck: Bool = false) { self.skipsHashCheck = skipsHashCheck }
  }

  /// Why an input cannot be read. The description starts with its name.
  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  enum Content {
    case database(SnapshotReader, hasHash: Bool)
    case directory(EtcdDirectory)
  }

  /// The name for messages, without the options of a URL.
  package let name: String
  private let isDirectory: Bool
  private let content: Content

  /// The inputs, for the help of commands.
  package static let help = """
    A snapshot is a file, - for standard input, s3://BUCKET/KEY, or the data directory of a \
    stopped etcd. The file can also be a copy of etcd's member/snap/db, and can be packed with \
    gzip, zlib, zstd, zip or tar.
    """

  /// The size of one request for an object in S3.
  private static let downloadBytes: Int64 = 16 << 20
  private static let pipeBytes = 1 << 20

  /// Whether a name is that of a file or a directory.
  package static func isPath(_ name: String) -> Bool { name != "-" && !name.hasPrefix("s3://") }

  /// Fetches and unpacks the input into TMPDIR if necessary, and checks its hash. It blocks.
  package init(_ given: String, _ options: Options = Options()) throws(Failure) {
    name =
      given == "-"
      ? "standard input" : Self.isPath(given) ? given : String(given.prefix { $0 != "?" })
    isDirectory = Self.isPath(given) && Directory.names(in: given) != nil
    content = try Self.naming(name, isDirectory: isDirectory) { [isDirectory] in
      if isDirectory {
        return .directory(try Self.directory(given, options))
      }
      return try Unpacker(options).content(of: Self.bytes(of: given))
    }
  }

  /// What the user should know about the completeness of the data.
  package var notes: [String] {
    switch content {
    case .directory(let etcd): Self.notes(on: etcd)
    case .database(_, hasHash: true): []
    case .database:
      [
        "\(name) has no hash, like a copy of etcd's member/snap/db. Such a copy lacks the last"
          + " writes, which are only in etcd's log; the whole data directory has them"
      ]
    }
  }

  private static func notes(on etcd: EtcdDirectory) -> [String] {
    var notes: [String] = []
    if let torn = etcd.tornTail {
      notes.append("the log ends in a record that was not written to its end: \(torn)")
    }
    if let doubt = doubt(on: etcd) { notes.append(doubt) }
    return notes
  }

  /// Why the input may lack acknowledged writes, if it is the directory of one of several members.
  package var doubt: String? {
    guard case .directory(let etcd) = content else { return nil }
    return Self.doubt(on: etcd)
  }

  private static func doubt(on etcd: EtcdDirectory) -> String? {
    let voters = try? etcd.membership().voters.map(\.id)
    if (voters ?? etcd.state.members.map(\.id)) == [etcd.member] { return nil }
    return "this directory is of one of several members, and another may have newer writes. Its log"
      + " ends in term \(etcd.lastEntry.term), at index \(etcd.lastEntry.index)"
  }

  /// Returns a reader of all acknowledged writes. For a directory, that may replay its log.
  package func reader() throws(Failure) -> SnapshotReader {
    switch content {
    case .database(let reader, _): return reader
    case .directory(let etcd) where etcd.missing == nil: return etcd.reader
    case .directory(let etcd):
      return try naming {
        let file = try ScratchFile()
        try ScratchDirectory.with { directory in
          try RestoreSource(etcd).writeSnapshot(
            scratch: directory + "/engine", keeping: etcd.reader.revisionBumps(), to: file.append)
        }
        return try SnapshotReader(file.contents(), integrity: .skipped)
      }
    }
  }

  package func restoreSource() throws(Failure) -> RestoreSource {
    try naming {
      switch content {
      case .database(let reader, _): try RestoreSource(reader)
      case .directory(let etcd): advisingRescue(try RestoreSource(etcd))
      }
    }
  }

  /// The records are read later, by code that does not know their origin.
  private func advisingRescue(_ source: RestoreSource) -> RestoreSource {
    var advising = source
    advising.forEachRecord = { [name] body in
      do { try source.forEachRecord(body) } catch let error as SnapshotError {
        throw Failure(description: "\(error)" + error.rescueAdvice(for: name))
      }
    }
    return advising
  }

  /// Runs `body`, and starts the description of its error with the input's name.
  package func naming<Result>(_ body: () throws -> Result) throws(Failure) -> Result {
    try Self.naming(name, isDirectory: isDirectory, body)
  }

  private static func naming<Result>(_ name: String, isDirectory: Bool, _ body: () throws -> Result)
    throws(Failure)
    -> Result
  {
    do {
      return try body()
    } catch {
      // Errors of the system and of S3 name the file themselves.
      let cause = "\(error)" + (isDirectory ? error.rescueAdvice(for: name) : "")
      throw Failure(description: cause.hasPrefix(name + ":") ? cause : "\(name): \(cause)")
    }
  }

  // MARK: Places

  private static func directory(_ path: String, _ options: Options) throws -> EtcdDirectory {
    if EtcdDirectory.isOne(path) {
      return try EtcdDirectory(path: path, walPath: options.logDirectory)
    }

    let names = Directory.names(in: path) ?? []
    let advice =
      if unsafe access(path + "/member/version", F_OK) == 0 {
        "it is the data directory of a Keelson member: take 'snapshot save' of the running member"
      } else if names.contains("snap") || names.contains("db") {
        "it is a part of etcd's data directory: name the directory that has 'member' in it"
      } else {
        "it is a directory, but not one of etcd: name a snapshot file, or a backup target with"
          + " --backup-target file:///PATH"
      }
    throw SnapshotError.failed(detail: advice)
  }

  private static func bytes(of name: String) throws -> any RandomAccess {
    if name.hasPrefix("s3://") { return try download(name) }
    if name == "-" {
      guard isatty(STDIN_FILENO) == 0 else {
        throw SnapshotError.failed(detail: "it is a terminal: redirect a file, or use a pipe")
      }
      return try drain(STDIN_FILENO)
    }

    var status = stat()
    guard unsafe stat(name, &status) == 0, status.st_mode & S_IFMT == S_IFIFO else {
      return try FileAccess(unusedPath: name)
    }
    let pipe = unsafe open(name, O_RDONLY | O_CLOEXEC)
    guard pipe >= 0 else { throw SnapshotError.ofSystem("cannot open it") }
    defer { close(pipe) }
    return try drain(pipe)
  }

  private static func drain(_ descriptor: Int32) throws -> any RandomAccess {
    let file = try ScratchFile()
    var buffer = Bytes(repeating: 0, count: pipeBytes)
    while true {
      let count = unsafe read(descriptor, &buffer, pipeBytes)
      if count < 0, errno == EINTR { continue }
      if count < 0 { throw SnapshotError.ofSystem("cannot read it") }
      if count == 0 { return try file.contents() }
      try file.append(Bytes(buffer[..<count]))
    }
  }

  private static func download(_ url: String) throws -> any RandomAccess {
    let (place, key) = try TargetURL.object(url)
    let target = try place.open(environment: Subprocess.environment)
    let file = try ScratchFile()
    while true {
      let part = try target.read(key, file.byteCount..<file.byteCount + downloadBytes)
      try file.append(part)
      if part.count < downloadBytes { return try file.contents() }
    }
  }
}
