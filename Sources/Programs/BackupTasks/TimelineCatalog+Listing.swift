package import KeelsonArchive
internal import KeelsonCommandRuntime
package import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

extension TimelineCatalog {
  /// Returns what `backup list` prints.
  package func listing(among all: [TimelineCatalog]) -> String {
    var lines =
      ["Timeline \(timeline)"] + knownRanges.map { "Restorable: \($0.summary)" }
    if let warning = Archive.freshStart(of: self, among: all) {
      lines.append("Warning: \(warning)")
    }
    lines += unseenPeriods.map { "Not seen by the mirror \($0.summary)" }
    if let drill = drills.last {
      lines.append(
        "Last drill: \(drill.hasPassed ? "passed" : "FAILED") at \(Timestamp.text(drill.seconds))")
    }
    lines += problems.map { "Problem: \($0)" }
    var table = TableText(["BACKUP", "TIME", "REVISION", "SIZE", "SCHEDULE", "KEY"])
    let rows = backups.map {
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

  /// What `backup list -o json` prints.
  package var listedValue: Value {
    let ranges = knownRanges.map { range in
      Value.object([
        "fromRevision": .integer(range.start.revision.rawValue),
        "toRevision": .integer(range.end.revision.rawValue),
        "fromTime": .string(ByteString(range.start.time.text)),
        "toTime": .string(ByteString(range.end.time.text)),
      ])
    }
    let backups = self.backups.map { backup in
      Value.object([
        "id": .string(ByteString(backup.id)), "time": .string(ByteString(backup.time.text)),
        "revision": .integer(backup.position.revision.rawValue),
        "bytes": .integer(backup.storedBytes),
        "schedule": .string(ByteString(backup.origin.schedule)),
        "key": .string(ByteString(backup.keyID)),
      ])
    }
    let drill = drills.last.map {
      Value.object(["time": .string(Timestamp.text($0.seconds)), "passed": .bool($0.hasPassed)])
    }
    let unseen = unseenPeriods.map { period in
      Value.object([
        "fromTime": period.start == .origin ? .null : .string(ByteString(period.start.time.text)),
        "toTime": period.end.map { .string(ByteString($0.time.text)) } ?? .null,
        "changesLost": .bool(period.lostAfter != nil),
      ])
    }
    return Value.object([
      "timeline": .string("\(timeline)"), "ranges": .array(ranges),
      "backups": .array(backups),
      "segments": .integer(Int64(segments.count)), "lastDrill": drill ?? .null,
      "problems": .array(problems.map { .string(ByteString($0)) }),
    ]).with("unseen", unseen.isEmpty ? nil : .array(unseen))
  }
}
