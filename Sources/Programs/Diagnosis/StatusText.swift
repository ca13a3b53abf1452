package import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonMVCC
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Lays out a cluster's status on one screen. The problems come last, next to the prompt.
package struct StatusText {
  private let status: ClusterStatus
  private let palette: Palette

  private static let labelWidth = 15

  package init(_ status: ClusterStatus, palette: Palette) {
    self.status = status
    self.palette = palette
  }

  package var text: ByteString {
    [members, facts, heldVolumes, findings + verdict].filter { !$0.isEmpty }.joined(separator: "\n")
  }

  private func paint(_ text: ByteString, _ style: Palette.Style?) -> ByteString {
    palette.paint(TerminalText.printable(text), style)
  }

  private var members: ByteString {
    let rows = status.members.map { member -> [ByteString] in
      let known = member.report?["revision"]?.integerValue.map { ByteString($0) }
      let revision = known ?? (member.responds ? "-" : "(no response)")
      return [member.name, member.role, member.release ?? "-", revision].map(TerminalText.printable)
    }
    var table = TableText(["MEMBER", "ROLE", "RELEASE", "REVISION"])
    return table.lines(rows, withTitles: true)
  }

  // MARK: Facts

  private var facts: ByteString {
    guard status.hasFacts else { return "" }
    let rows: [(label: ByteString, text: ByteString?)] = [
      ("Upgrade", status.upgrade?.string("summary")),
      ("Space", status.space.map(space)),
      ("Undo", HistoryReach(status.history).map(undo)),
      ("Volumes", status.volumes.flatMap(volumes)),
      ("Mirror", status.mirrorLagSeconds.map { "at most \(Age.text($0)) behind its source" }),
      ("Backups", backups),
      ("Full backups", status.backups.flatMap(fullBackups)),
      ("Last drill", status.backups.flatMap(drill)),
      ("Certificates", certificates),
    ]
    let lines = rows.compactMap { label, text -> ByteString? in
      guard let text else { return nil }
      let padding = ByteString(repeating: " ", count: Self.labelWidth - label.count - 1)
      return paint(label + ":", .bold) + padding + paint(text, nil) + "\n"
    }
    return lines.joined()
  }

  private func space(_ space: Value) -> ByteString {
    let used = space.number("usedBytes")
    let quota = space.number("quotaBytes")
    guard quota > 0, quota < .max else {
      return "\(StorageUsage.text(bytes: used)), without a quota"
    }

    let percent = Int64(clamping: Int128(used) * 100 / Int128(quota))
    return "\(StorageUsage.text(bytes: used)) of \(StorageUsage.text(bytes: quota)) (\(percent) %)"
  }

  private func undo(_ reach: HistoryReach) -> ByteString {
    guard let oldest = reach.seconds, let now = status.seconds else { return "\(reach)" }
    return "\(Age.text(max(0, now - oldest))) back; \(reach)"
  }

  private func volumes(_ volumes: HeldVolumes) -> ByteString? {
    guard let first = volumes.next.first else { return nil }
    let left = Age.text(first.number("secondsLeft"))
    return "\(volumes.count) held; the first is erased in \(left), unless its claim returns"
  }

  /// The table leaves out the volumes that the user may not read.
  private var heldVolumes: ByteString {
    let named = (status.volumes?.next ?? []).filter { $0["name"] != nil }
    if named.isEmpty { return "" }

    let rows = named.map {
      [$0.string("name"), $0.string("claim"), Age.text($0.number("secondsLeft"))]
        .map(TerminalText.printable)
    }
    var table = TableText(["HELD VOLUME", "DELETED CLAIM", "ERASED IN"])
    return table.lines(rows, withTitles: true)
  }

  private var backups: ByteString? {
    if let local = status.localArchive {
      let since = local["since"]?.string.map { " since \(moment($0))" } ?? ""
      return "local\(since); they survive the disk only with --backup-target"
    }
    guard status.hasBackupTarget else { return "off; start the members with --backup-target" }
    guard let backups = status.backups else { return nil }

    let failure = backups["uploadsFail"] == true ? "; uploads fail" : ""
    guard let newest = backups["restorable"] else {
      return "no restorable moment is known\(failure)"
    }
    return
      "restorable up to \(moment(newest.string("time"))), revision \(newest.number("revision"))\(failure)"
  }

  private func fullBackups(_ backups: Value) -> ByteString? {
    guard backups["listed"] == true else { return nil }
    guard let last = backups["lastFullBackup"]?.string else { return "none yet" }

    let count = backups.number("fullBackups")
    let unencrypted = backups.number("unencryptedBackups")
    let encryption =
      switch unencrypted {
      case 0: "encrypted"
      case count: "not encrypted (--backup-key-file)"
      default: "\(unencrypted) of them not encrypted"
      }
    return "\(count), \(encryption); the last is from \(moment(last))"
  }

  private func drill(_ backups: Value) -> ByteString? {
    guard let drill = backups["lastDrill"] else {
      return backups["listed"] == true ? "none yet" : nil
    }
    return "\(drill["passed"] == true ? "passed" : "FAILED") at \(moment(drill.string("time")))"
  }

  private var certificates: ByteString {
    guard let first = status.certificates.first else { return "none" }
    return "valid until \(moment(first.string("expires"))); the first to expire is"
      + " \"\(first.string("name"))\" on \(first.string("member"))"
  }

  /// Adds to a time how far it is from now.
  private func moment(_ time: ByteString) -> ByteString {
    guard let seconds = Timestamp.seconds(time), let now = status.seconds else { return time }
    let distance = Age.text(abs(now - seconds))
    // The clocks of the members differ a little, and past events must not seem to lie ahead.
    return seconds > now + 60 ? "\(time) (in \(distance))" : "\(time) (\(distance) ago)"
  }

  // MARK: Findings

  private var findings: ByteString {
    var text: ByteString = ""
    for problem in status.problems {
      let label = problem.isError ? paint("Error:", .red) : paint("Warning:", .yellow)
      let reporters = problem.members.joined(separator: ", ")
      text += label + paint(" \(problem.fields.string("title")) (reported by \(reporters))", nil)
      text += "\n"

      let advice = problem.fields.string("advice")
      if !advice.isEmpty {
        text += "  " + paint(advice, nil) + "\n"
      }
    }
    for subject in status.unchecked {
      text += paint("Not checked:", .yellow) + " " + paint(subject, nil) + "\n"
    }
    return text
  }

  private var verdict: ByteString {
    if status.health == .healthy { return paint("The cluster is healthy.", .green) + "\n" }

    let count = status.problems.count
    let text: ByteString =
      count > 0
      ? "The cluster has \(counted(count, "problem"))."
      : "The cluster could not be checked completely."
    return paint(text, status.health == .error ? .red : .yellow) + "\n"
  }
}
