internal import ArgumentParser
internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonEtcdRescue
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput

struct RescueCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rescue",
    abstract: "Makes a snapshot from the damaged files of an etcd that does not start.",
    usage: "keelsonctl rescue <etcd-dir>... <filename> [options]",
    discussion: """
      It reads every intact page of the database and every intact entry of the log, and changes \
      none of them. Give it the directories of all members that you have.

      The command lists what is lost and what is doubtful. It exits with 0 only if the snapshot has \
      every write that etcd may have acknowledged. With 1, the snapshot is still written.

      An object that may have been deleted is left out. The snapshot is in etcd's format, and its \
      revision is above all that clients have seen.
      """,
    examples: [
      "keelsonctl rescue /var/lib/etcd rescued.db",
      "keelsonctl rescue m1/etcd m2/etcd m3/etcd rescued.db --snapshot monday.db",
    ])

  @Argument(
    help: ArgumentHelp("The data directories, and then the new file.", valueName: "path"),
    completion: .file())
  var words: [String] = []

  @Option(valueName: "file", help: "An older snapshot of the same cluster.", completion: .file())
  var snapshot: String?

  @Option(
    valueName: "dir", help: "etcd's --wal-dir, if it had one. It needs a single data directory.",
    completion: .directory)
  var walDir: String?

  @Flag(
    help: "Keep the objects that may have been deleted, except bindings, accounts and Secrets.")
  var keepDoubtful = false

  @Option(
    valueName: "key",
    help: "Keep this doubtful key, or those below a prefix that ends with /; may be repeated.")
  var keep: [String] = []

  @OptionGroup var format: UsageFormat

  func run() async throws {
    try format.check()
    guard let output = words.last, words.count > 1 else {
      throw Failure.usage("rescue needs etcd's data directory, and the name of a new file")
    }
    let directories = Array(words.dropLast())
    try check(directories, output)

    // A wrong place for the file must not wait for the rescue.
    let file = try PartialFile(stem: output) { Failure.ofSystem($1) }
    let rescue = try rescue(directories)
    try rescue.writer().write(chunkBytes: 1 << 20) { try file.write($0) }
    try file.finish()
    try file.publish(as: String(output.split(separator: "/").last ?? ""))

    let summary = RescueSummary(rescue.report, in: output)
    if format.output == nil {
      Output.write(summary.text)
    } else {
      Output.write(summary.value.indentedJSON + [UInt8(ascii: "\n")])
    }
    guard rescue.report.isComplete else {
      throw Failure(.error, "\(output) is written, but may lack some of etcd's data")
    }
  }

  private func rescue(_ directories: [String]) throws -> Rescue {
    var members: [DirectorySalvage] = []
    for path in directories {
      members.append(
        try DirectorySalvage(path: path, walPath: walDir, entriesMax: RescueLimits.rescuedEntries))
    }
    let older = try snapshot.map { name in
      let input = try SnapshotInput(name)
      return BoltSalvage(try input.reader(), named: input.name)
    }

    var wishes = Rescue.Wishes()
    wishes.keepsDoubtful = keepDoubtful
    wishes.keys = keep.map { Bytes($0.utf8) }
    let now = LinuxClock().wallTime().nanoseconds / 1_000
    do {
      return try Rescue(members, snapshot: older, wishes, microseconds: now)
    } catch let error as RescueError {
      throw Failure(.error, "nothing was written, because \(error)")
    }
  }

  private func check(_ directories: [String], _ output: String) throws(Failure) {
    guard directories.count <= RescueLimits.rescuedMembers else {
      throw .badArguments("rescue takes at most \(RescueLimits.rescuedMembers) directories")
    }
    if walDir != nil, directories.count > 1 {
      throw .badArguments("--wal-dir needs a single directory: copy each log to its member/wal")
    }
    if let walDir, Directory.names(in: walDir) == nil { throw .ofSystem(walDir) }

    for path in directories {
      guard Directory.names(in: path) != nil else { throw .ofSystem(path) }
      guard let parts = Directory.names(in: path + "/member") else {
        if errno != ENOENT { throw .ofSystem(path + "/member") }
        throw .badArguments("\(path) is not etcd's data directory, which has the folder 'member'")
      }
      if parts.contains("version") {
        throw Failure(
          .badArguments, "\(path) is the data directory of a Keelson member",
          advice:
            "Restore it from its local archive or its backups, with 'keelsonctl backup restore'.")
      }
    }

    guard unsafe access(output, F_OK) != 0 else {
      throw .badArguments("\(output) exists: end the command with the name of a new file")
    }
    let folder = Self.resolved(output.lastIndex(of: "/").map { String(output[...$0]) } ?? ".")
    for path in directories + [walDir].compactMap(\.self)
    where folder.hasPrefix(Self.resolved(path)) {
      throw .badArguments("\(output) is in \(path), which must stay as it is: name another place")
    }
  }

  /// Returns the real path of a directory, with a final slash.
  private static func resolved(_ path: String) -> String {
    guard let real = unsafe realpath(path, nil) else { return path }
    defer { unsafe free(real) }
    let text = unsafe String(cString: real)
    return text.hasSuffix("/") ? text : text + "/"
  }
}
