internal import ArgumentParser
internal import Glibc
internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonJobs
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct SnapshotSave: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "save",
    abstract: "Saves the store of one endpoint to a file.",
    usage: "keelsonctl snapshot save <filename> | --backup-dir <dir> [--backup-retention <keep>]",
    discussion: """
      While the file is incomplete, its name is <filename>.<random>.part. There is no time limit, \
      unless you set --command-timeout.

      With --backup-dir, the command takes the snapshot from the first endpoint with a leader, \
      verifies it, names it by time, timeline and revision, and then deletes old backups of the \
      same timeline.
      """,
    examples: [
      "keelsonctl snapshot save backup.db",
      "keelsonctl snapshot save --backup-dir backups --backup-retention 336h",
    ])

  @Argument(help: ArgumentHelp("The file.", valueName: "filename"), completion: .file())
  var words: [String] = []

  @Option(valueName: "dir", help: "Add a verified backup to this folder.", completion: .directory)
  var backupDir: String?

  @Option(
    valueName: "keep",
    help: "How many backups to keep, or for how long, such as 336h (default: all).")
  var backupRetention: String?

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    if let backupDir { return try await addBackup(to: backupDir) }
    if backupRetention != nil {
      throw Failure.badArguments("--backup-retention needs --backup-dir")
    }
    try words.require(count: 1, or: "snapshot save expects one argument")
    let session = try Session(global, tables: true)
    guard session.settings.endpoints.count == 1 else {
      throw Failure.badArguments(
        "snapshot must be requested to one selected node, not multiple "
          + "[\(session.settings.endpoints.joined(separator: " "))]")
    }
    let meter = ProgressMeter()
    let path = words[0]
    let version: String
    do throws(KeelsonError) {
      version = try await session.client.saveSnapshot(
        to: path, timeout: timeout(session)
      ) {
        meter.show(
          Int64(clamping: $0.writtenBytes),
          of: Int64(clamping: $0.writtenBytes &+ $0.remainingBytes))
      }
    } catch {
      meter.clear()
      throw Failure(error.code == .file ? .inputOutput : .interrupted, error.message)
    }
    meter.clear()
    do throws(SnapshotError) { _ = try SnapshotReader(FileAccess(path: path)) } catch {
      throw Failure(.inputOutput, "\(path) was written, but cannot be restored: \(error)")
    }
    Output.write("Snapshot saved at \(path)\n")
    if !version.isEmpty { Output.write("Server version \(version)\n") }
  }

  private func timeout(_ session: Session) -> Timeout {
    global.connection.commandTimeout == nil ? .unlimited : .after(session.settings.commandTimeout)
  }

  private func addBackup(to folder: String) async throws {
    guard words.isEmpty, !folder.isEmpty else {
      throw Failure.badArguments("--backup-dir expects a folder, and no file name beside it")
    }
    let text = backupRetention ?? "0"
    guard
      let retention = BackupRetention(text, seconds: GoSyntax.duration(text)?.components.seconds)
    else {
      throw Failure.badArguments(
        "--backup-retention \"\(text)\" is neither a number of files nor a duration such as 336h")
    }
    let session = try Session(global, tables: true)
    var failures: [String] = []
    for endpoint in session.settings.endpoints {
      do {
        let client = try session.settings.client(of: [endpoint])
        // Make a linearizable call first, so that a partitioned member does not supply a stale backup.
        _ = try await client.members()
        let backup = try DownloadedBackup(in: folder)
        let timeline = try await Self.timeline(of: client)
        for try await chunk in client.snapshot(timeout: timeout(session)) {
          try backup.write(chunk.bytes)
        }
        // If the cluster was restored during the download, the timeline ID may not match the file, so omit it.
        let isSame = try await Self.timeline(of: client) == timeline
        let saved = try backup.finish(timeline: isSame ? timeline : nil, retention: retention)
        return Output.write(
          "Snapshot saved at \(saved.path)\n"
            + "Deleted \(saved.removed) old backups, and kept \(saved.foreign) of other timelines\n"
        )
      } catch let error as KeelsonError {
        failures.append("\(endpoint): \(error.message)")
      } catch let error as BackupFailure {
        throw Failure(.inputOutput, error.description)
      }
    }
    throw Failure(.interrupted, failures.joined(separator: "\n"))
  }

  static func timeline(of client: StoreClient) async throws(KeelsonError) -> TimelineID? {
    do throws(KeelsonError) { return try await client.timeline() } catch {
      if error.code == .unimplemented { return nil }
      throw error
    }
  }
}
