internal import KeelsonObjectPrinting
internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct BackupExport: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export",
    abstract: "Writes a state from a backup target to a snapshot file, which etcdutl reads.",
    usage: "keelsonctl backup export [--backup-target <url>] [options] <filename>",
    discussion: """
      The file has no history, and is neither compressed nor encrypted.
      """,
    examples: [
      "keelsonctl backup export --backup-target s3://b/prod --at 10m backup.db"
    ])

  @OptionGroup var source: RestorePointOptions

  @Argument(help: ArgumentHelp("The file to write.", valueName: "filename"), completion: .file())
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var out: String?

  mutating func validate() { words += [out].compactMap(\.self) }

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count == 1, let path = words.first, !path.isEmpty, !path.hasSuffix("/") else {
      throw Failure.badArguments("backup export requires exactly one file name")
    }
    var source = source
    source.archive = try await source.archive.completed(by: global)
    let (archive, plan) = try source.plan()
    let slash = path.lastIndex(of: "/")
    let name = slash.map { String(path[$0...].dropFirst()) } ?? path
    _ = TerminationSignals()
    let file = try BackupFile(name, in: slash.map { String(path[..<$0]) + "/." } ?? ".")
    let meter = ProgressMeter(logsProgress: true)
    let state: (revision: Revision, time: WallTime, mirror: MirrorState?)
    do {
      defer { meter.clear() }
      let progress = { (bytes: Int64) in
        try TerminationSignals.check()
        meter.show(bytes, of: 2 &* plan.storedBytes)
      }
      state = try archive.caching.export(plan, progress: progress, to: file.write)
    }
    try file.finish()
    try SnapshotReader(FileAccess(path: file.partPath)).forEachRecord { _ in true }
    try file.publish(as: name)
    Output.write("Snapshot of revision \(state.revision) saved at \(path)\n")
    if let mirror = state.mirror {
      let source = TerminalText.printable(mirror.source)
      return Output.write("It has the keys that \(source) had at its revision \(mirror.position)\n")
    }
    Output.write("It has the state of \(state.time.text) in timeline \(plan.base.timeline)\n")
  }
}
