internal import ArgumentParser

struct Snapshot: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract: "Saves the store to a file, and restores it.",
    examples: ["keelsonctl snapshot save backup.db"],
    subcommands: [SnapshotRestore.self, SnapshotSave.self, SnapshotStatusCommand.self])
}
