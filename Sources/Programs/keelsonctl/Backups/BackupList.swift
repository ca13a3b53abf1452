internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonObjectPrinting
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
        Value.object(["timelines": .array(catalogs.map(Self.json))]).json + [0x0a])
    }
    if catalogs.isEmpty { Output.writeError("\(opened.target) has no backups\n") }
    Output.write(catalogs.map { Self.text($0, among: catalogs) }.joined(separator: "\n"))
  }

  private static func text(_ catalog: TimelineCatalog, among all: [TimelineCatalog]) -> String {
    var lines =
      ["Timeline \(catalog.timeline)"] + catalog.knownRanges.map { "Restorable: \($0.summary)" }
    if let warning = Archive.freshStart(of: catalog, among: all) {
      lines.append("Warning: \(warning)")
    }
    lines += catalog.unseenPeriods.map { "Not seen by the mirror \($0.summary)" }
    if let drill = catalog.drills.last {
      lines.append(
        "Last drill: \(drill.hasPassed ? "passed" : "FAILED") at \(Timestamp.text(drill.seconds))")
    }
    lines += catalog.problems.map { "Problem: \($0)" }
    var table = TableText(["BACKUP", "TIME", "REVISION", "SIZE", "SCHEDULE", "KEY"])
    let rows = catalog.backups.map {
      [
        $0.id, $0.time.text, "\($0.position.revision)",
        ByteCount.text($0.storedBytes),
        $0.origin.schedule.isEmpty ? "<manual>" : $0.origin.schedule,
        $0.keyID.isEmpty ? "<none>" : $0.keyID,
      ].map(ByteString.init)
    }
    return lines.map { $0 + "\n" }.joined()
      + (rows.isEmpty ? "" : String(table.lines(rows, withTitles: true)))
  }

  private static func json(_ catalog: TimelineCatalog) -> Value {
    let ranges = catalog.knownRanges.map { range in
      Value.object([
        "fromRevision": .integer(range.start.revision.rawValue),
        "toRevision": .integer(range.end.revision.rawValue),
        "fromTime": .string(ByteString(range.start.time.text)),
        "toTime": .string(ByteString(range.end.time.text)),
      ])
    }
    let backups = catalog.backups.map { backup in
      Value.object([
        "id": .string(ByteString(backup.id)), "time": .string(ByteString(backup.time.text)),
        "revision": .integer(backup.position.revision.rawValue),
        "bytes": .integer(backup.storedBytes),
        "schedule": .string(ByteString(backup.origin.schedule)),
        "key": .string(ByteString(backup.keyID)),
      ])
    }
    let drill = catalog.drills.last.map {
      Value.object(["time": .string(Timestamp.text($0.seconds)), "passed": .bool($0.hasPassed)])
    }
    let unseen = catalog.unseenPeriods.map { period in
      Value.object([
        "fromTime": period.start == .origin ? .null : .string(ByteString(period.start.time.text)),
        "toTime": period.end.map { .string(ByteString($0.time.text)) } ?? .null,
        "changesLost": .bool(period.lostAfter != nil),
      ])
    }
    return Value.object([
      "timeline": .string("\(catalog.timeline)"), "ranges": .array(ranges),
      "backups": .array(backups),
      "segments": .integer(Int64(catalog.segments.count)), "lastDrill": drill ?? .null,
      "problems": .array(catalog.problems.map { .string(ByteString($0)) }),
    ]).with("unseen", unseen.isEmpty ? nil : .array(unseen))
  }
}
