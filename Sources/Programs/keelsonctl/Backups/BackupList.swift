internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonBackupTasks
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct BackupList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Shows the full backups in a target, and the times that can be restored.",
    usage: "keelsonctl backup list [--backup-target <url>] [options]",
    discussion: """
      Without a target, it asks a running member for its own. It needs no key. A range ends with its last change: an idle store uploads nothing. \
      Ranges leave out what is missing, and what the leader could not read. 'backup verify' reads everything.
      """,
    examples: [
      "keelsonctl backup list", "keelsonctl backup list --backup-target s3://backups/prod -o json",
    ])

  @OptionGroup var archive: ArchiveOptions
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let format = try Settings(global, environment: Session.environment).format
    try format.require(tables: true, messages: false, fields: false)
    let opened = try await archive.completed(by: global).open()
    let catalogs =
      try archive.timelineID().map { try opened.catalogs(only: $0) } ?? opened.catalogs()
    opened.warnOfClock()
    if format == .json {
      return Output.write(
        Value.object(["timelines": .array(catalogs.map(\.listedValue))]).json + [0x0a])
    }
    if catalogs.isEmpty { Output.writeError("\(opened.target) has no backups\n") }
    Output.write(catalogs.map { $0.listing(among: catalogs) }.joined(separator: "\n"))
  }
}
