internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonStoredObjects

/// Shows the plan of `recover` or `undo`, asks, and shows what has turned out otherwise.
struct RecoveryDialog {
  let isUndo: Bool
  let isDryRun: Bool
  let asks: Bool
  /// When the command was given.
  let now: PastMoment
  /// Why its period would be another one later, if so.
  let periodChange: String?
  let archive: ArchiveOptions
  /// The only namespace of an undo with the user's own rights.
  var namespace: String?

  func confirm(_ plan: RecoveryReport, execute: () async throws -> RecoveryReport) async throws {
    var isComplete = false
    defer {
      // After a wait, the same words would miss the start of an accident, and select others' writes.
      if !isComplete, let periodChange, let period = plan.period {
        Output.writeError(
          "note: \(periodChange). To run the command again, use:\n"
            + "  \(UndoCommandLine(repeating: period, at: now, in: archive))\n")
      }
    }
    try await run(plan, execute)
    isComplete = !isDryRun
  }

  private func run(_ plan: RecoveryReport, _ execute: () async throws -> RecoveryReport)
    async throws
  {
    show(plan)
    if let refusal = plan.refusal { throw Failure(.error, refusal) }

    let count = plan.objects.count(where: \.changesStore)
    guard count > 0, !isDryRun else { return try finish(plan) }
    if asks {
      let objects = counted(count, "object")
      try Confirmation.ask(isUndo ? "Undo the changes of \(objects)?" : "Recover \(objects)?")
    }

    let outcome: RecoveryReport
    do { outcome = try await execute() } catch {
      Output.writeError(
        "Some objects may have been written, and the same command finishes the rest. Do not compact"
          + " the store, which discards what is to be recovered. If a budget refuses the writes,"
          + " remove it until they are done.\n")
      throw error
    }

    showWarnings(outcome.warnings.filter { !plan.warnings.contains($0) })
    if let refusal = outcome.refusal { throw Failure(.error, refusal) }
    let planned = Set(plan.objects.map(line))
    for object in outcome.objects where isShown(object) && !planned.contains(line(object)) {
      Output.write(styled: Bytes(line(object).utf8))
    }
    show(
      omissions: outcome.omissions.filter { !plan.omissions.contains($0) },
      notes: outcome.notes.filter { !plan.notes.contains($0) })
    try finish(outcome)
  }

  private func show(_ plan: RecoveryReport) {
    showWarnings(plan.warnings)
    Output.write("From \(TerminalText.printable(plan.source)):\n")
    for object in plan.objects where isShown(object) {
      Output.write(styled: Bytes(line(object).utf8))
      Output.write(styled: Palette.standardOutput.diff(object.difference))
    }

    for author in Set(plan.objects.compactMap(\.deletedBy?.description)).sorted() {
      let titles = plan.objects.filter { $0.deletedBy?.description == author }.map(\.title)
      let objects = titles.count == 1 ? "\(titles[0])" : counted(titles.count, "object")
      Output.write(TerminalText.printable("note: \(author) deleted \(objects)") + "\n")
    }
    show(omissions: plan.omissions, notes: plan.notes)

    guard let around = plan.surroundings else { return }
    let command = UndoCommandLine(around, in: archive)
    Output.writeError(
      "note: \(TerminalText.printable(around.objects)) went in the same series of deletions."
        + " If that was part of the accident, use:\n  \(command)\n")
  }

  private func showWarnings(_ warnings: [ByteString]) {
    for warning in warnings {
      Output.writeError(TerminalText.printable(warning) + "\n")
    }
  }

  private func show(omissions: [ByteString], notes: [ByteString]) {
    for omission in omissions {
      Output.write(
        styled: Palette.standardOutput.change("! " + TerminalText.printable(omission)) + "\n")
    }
    for note in notes {
      Output.write("note: \(TerminalText.printable(note))\n")
    }
  }

  private func isShown(_ object: RecoveryReport.Object) -> Bool { object.action != .unchanged }

  private func line(_ object: RecoveryReport.Object) -> String {
    let title = object.title + (object.namespace.map { " in \($0)" } ?? "")
    func by(_ verb: String) -> String {
      object.authors.isEmpty ? "" : ", \(verb) by \(object.authors.joined(separator: " and "))"
    }
    let text =
      switch object.action {
      case .create: "+ \(title)\(by("deleted"))"
      case .overwrite where object.cancelsDeletion:
        "+ \(title)\(by("deleted")): it stops terminating"
      case .overwrite: "~ \(title)\(by("changed"))"
      case .delete: "- \(title)\(by("created"))"
      case .unchanged, .keep:
        "= \(title): it has changed, and stays as it is; --overwrite replaces it"
      case .conflict: "! \(title): \(object.reason)"
      }
    return "\(Palette.standardOutput.change(TerminalText.printable(ByteString(text))))\n"
  }

  private func finish(_ report: RecoveryReport) throws(Failure) {
    Output.write(summary(of: report) + "\n")
    if isUndo, let written = report.written {
      Output.write(
        "To reverse this undo: \(UndoCommandLine(reversing: written, in: namespace))\n")
    }

    let conflicts = report.objects.count { $0.action == .conflict }
    if conflicts > 0 {
      let problem =
        isUndo ? "left as \(conflicts == 1 ? "it is" : "they are")" : "cannot be recovered"
      throw Failure(.error, "\(counted(conflicts, "object")) \(problem): see the lines with !")
    }
    if !report.omissions.isEmpty {
      let name = isUndo ? "undo" : "recovery"
      throw Failure(.error, "the \(name) is incomplete: see the lines with !")
    }
  }

  private func summary(of report: RecoveryReport) -> String {
    func count(_ actions: RecoveryReport.Action...) -> Int {
      report.objects.count { actions.contains($0.action) }
    }
    let mood = isDryRun ? "would be " : ""
    let present = count(.unchanged, .keep)
    guard isUndo else {
      return
        "\(counted(count(.create, .overwrite), "object")) \(mood)recovered, \(present) already present"
    }
    let cancelled = report.objects.count(where: \.cancelsDeletion)
    return
      "\(counted(count(.create) + cancelled, "object")) \(mood)recovered, "
      + "\(count(.overwrite) - cancelled) changed back, "
      + "\(count(.delete)) deleted, \(present) already as before"
  }
}
