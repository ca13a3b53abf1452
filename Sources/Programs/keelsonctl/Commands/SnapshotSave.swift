internal import ArgumentParser
internal import Glibc
internal import KeelsonClient
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct SnapshotSave: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "save",
    abstract: "Saves the store of one endpoint to a file.",
    usage: "keelsonctl snapshot save <filename>",
    discussion: """
      While the file is incomplete, its name is <filename>.<random>.part. There is no time limit, \
      unless you set --command-timeout.
      """,
    examples: ["keelsonctl snapshot save backup.db"])

  @Argument(help: ArgumentHelp("The file.", valueName: "filename"), completion: .file())
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var out: String?

  mutating func validate() { words += [out].compactMap(\.self) }

  /// Removed flags, which are parsed in order to name their successor.
  @Option(help: .hidden) var backupDir: String?
  @Option(help: .hidden) var backupRetention: String?

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard backupDir == nil, backupRetention == nil else {
      throw Failure.badArguments(
        "--backup-dir and --backup-retention were removed: give a file name. For regular backups,"
          + " start the members with --backup-target")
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
      throw Failure(error.code == .file ? .inputOutput : .interrupted, error.message, cause: error)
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

  static func timeline(of client: StoreClient) async throws(KeelsonError) -> TimelineID? {
    do throws(KeelsonError) { return try await client.timeline() } catch {
      if error.code == .unimplemented { return nil }
      throw error
    }
  }
}
