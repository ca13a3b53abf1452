internal import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonObjectSources
package import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonRecovery
package import KeelsonStoredObjects

extension APISource {
  package func versions(
    of object: ObjectReference, _ selection: HistoryQuery, _ body: (ObjectVersion) throws -> Void
  ) async throws -> HistoryGaps {
    var (items, gaps, backups) = ([Value](), HistoryGaps(), Int64?.none)
    let query =
      historyQuery(object.type, in: object.namespace) + [
        ("name", object.name), selection.sinceParameter,
      ]
    if selection.timeline == nil {
      try await pages(query: query) {
        items.append($0)
      } read: {
        let page = try await history($0)
        if gaps.compacted == .zero {
          gaps.compacted = Revision(page.number("compactedRevision"))
          backups = page["backupsBefore"]?.integerValue
          gaps.reportedReach = HistoryReach(page["reach"])
        }
        return page
      }
    }

    var (compacted, older) = (gaps.compacted, [Value]())
    try await readBackups(before: backups, query, selection, &gaps) {
      older += $0
      // The first version before the period is the base of a diff.
      guard let since = selection.since, let oldest = older.last else { return true }
      return ChangeTime.parse(oldest.string("time")) ?? .zero >= since
    }
    if let newest = older.first?.number("revision") {
      items = older.reversed() + items.filter { $0.number("revision") > newest }
      compacted = .zero
    }

    for item in items {
      var found = item["object"].map { StoredObject(served: $0, type: object.type) }
      found?.byteCount = Int(item.number("bytes"))
      let revision = Revision(item.number("revision"))
      try body(
        ObjectVersion(
          found, at: revision, number: item.number("version"),
          time: ChangeTime.parse(item.string("time")), by: ChangeAuthor(item["author"]),
          isCompacted: revision <= compacted))
    }
    return gaps
  }

  package func changes(_ selection: HistoryQuery, _ body: (StoreChange) -> Bool) async throws
    -> HistoryGaps
  {
    let query: Parameters =
      historyQuery(selection.type, in: selection.namespace) + [
        ("user", selection.author ?? ""), selection.sinceParameter, selection.untilParameter,
        ("controllers", selection.omitsControllers ? "count" : "mark"), ("traits", "true"),
        ("after", selection.after.map { ByteString($0.rawValue) } ?? ""),
      ]
    var (gaps, unlisted, wantsMore) = (HistoryGaps(), [ByteString](), true)
    func pass(_ entries: [Value]) -> Bool {
      for entry in entries {
        if entry.number("count") != entry.list("changes").count || entry["tooLarge"] != nil {
          unlisted.append("revision \(entry.number("revision")) has too many changes to list")
        }
        for change in entry.list("changes").reversed() where wantsMore {
          wantsMore = body(StoreChange(change, in: entry))
        }
      }
      return wantsMore
    }

    if selection.timeline != nil {
      try await readBackups(before: nil, query, selection, &gaps, pass)
      gaps.warnings += unlisted
      return gaps
    }

    var page = try await history(query)
    gaps.newest = Revision(page.number("revision"))
    gaps.add(of: page, for: selection)
    while pass(page.list("items")), let before = page["before"]?.integerValue {
      page = try await history(query + [("before", ByteString(before))])
      gaps.add(of: page, for: selection)
    }
    if wantsMore, page["isComplete"] == nil {
      gaps.compacted = Revision(page.number("compactedRevision"))
      gaps.reportedReach = HistoryReach(page["reach"])
      try await readBackups(
        before: page["backupsBefore"]?.integerValue, query, selection, &gaps, pass)
    }
    gaps.warnings += unlisted
    return gaps
  }

  /// Passes pages from the member's backup target to `body`, newest first, until it returns false.
  private func readBackups(
    before start: Int64?, _ query: Parameters, _ selection: HistoryQuery, _ gaps: inout HistoryGaps,
    _ body: ([Value]) -> Bool
  ) async throws {
    // Another timeline is read from its end.
    var next = selection.timeline == nil ? start : Int64.max - 1
    guard next != nil, selection.needsBackups(before: gaps.reach) else {
      gaps.hasBackups = start != nil
      if selection.usesBackups, gaps.compacted != .zero, selection.since == nil {
        throw SourceFailure("--from-backups: the member has no --backup-target")
      }
      return
    }

    gaps.compacted = .zero
    let query = query + [("timeline", selection.timeline.map { "\($0)" } ?? "")]
    while let before = next {
      let page = try await history(query + [("backups", "true"), ("before", ByteString(before))])
      gaps.add(of: page, for: selection)
      next = body(page.list("items")) ? page["before"]?.integerValue : nil
    }
  }
}

extension HistoryGaps {
  /// Adds what a page of the history says that it lacks.
  fileprivate mutating func add(of page: Value, for selection: HistoryQuery) {
    if selection.omitsControllers { controllerChanges += Int(page.number("controllerChanges")) }
    if page["isInterrupted"] == true { isInterrupted = true }
    earlierTimelines = page["earlierTimelines"]?.string ?? earlierTimelines
    let omission = page["omitted"]?.string.map { "the list lacks \($0)" as ByteString }
    for case let warning? in [page["gap"]?.string, omission]
    where !warnings.contains(warning) && warning != earlierTimelines {
      warnings.append(warning)
    }
  }
}

extension HistoryQuery {
  /// The member offers its backups only if its history lacks the time `since`.
  fileprivate func needsBackups(before reach: HistoryReach) -> Bool {
    let endsEarlier = until.map { $0.components.seconds <= reach.seconds ?? .max } ?? false
    return usesBackups || timeline != nil || since != nil || endsEarlier
  }

  fileprivate var sinceParameter: (String, ByteString) {
    ("since", since.map { PastMoment.time($0, text: "").parameter } ?? "")
  }

  fileprivate var untilParameter: (String, ByteString) {
    ("until", until.map { PastMoment.time($0, text: "").parameter } ?? "")
  }
}
