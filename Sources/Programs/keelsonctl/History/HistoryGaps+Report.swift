internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

extension HistoryGaps {
  var hint: String { hasBackups ? "; --from-backups reaches further" : "" }

  /// A reader takes a list without a change for proof that there was none.
  func requireContinuous(besides missed: [UnseenPeriod], throughRestores: Bool)
    throws(Failure)
  {
    if throughRestores, earlierTimelines != nil {
      throw Failure(
        .error, "the history is incomplete, because the period begins in an earlier timeline")
    }
    if missed.contains(where: { $0.start != .origin && $0.lostAfter != nil }) {
      throw Failure(
        .error, "the history is incomplete, because the mirror has missed changes of its source")
    }
    guard isInterrupted else { return }
    throw Failure(
      .error,
      "the history is incomplete, because the backups have a gap. In a cluster without a backup"
        + " target, another member's local archive may have those changes")
  }

  /// - Parameter items: what the compaction has removed, if anything.
  func report(of items: String?) {
    for warning in warnings { Output.writeError("Warning: \(TerminalText.printable(warning))\n") }
    if let earlierTimelines {
      return Output.writeError("Warning: \(TerminalText.printable(earlierTimelines))\n")
    }
    guard compacted != .zero, let items else { return }
    Output.writeError("earlier \(items) are not shown: \(reach)\(hint)\n")
  }
}

extension ChangeAuthor? {
  func cell(isMirrored: Bool) -> ByteString {
    map { ByteString($0.description) } ?? (isMirrored ? "<unknown>" : "-")
  }
}

extension [UnseenPeriod] {
  func hideTime(of revision: Revision) -> Bool {
    contains { $0.hidesTime(of: revision) }
  }

  /// Warns of the periods that reach into the history that was shown, and returns them.
  func report(since: Duration?, after compacted: Revision) -> [UnseenPeriod] {
    let start = since?.components.seconds ?? 0
    let shown = filter { period in
      period.end.map { $0.revision >= compacted && $0.time.seconds >= start } ?? true
    }
    for period in shown { Output.writeError("Warning: \(period.warning)\n") }
    return shown
  }
}
