internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonManifests
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Inspection {
  /// A new version of an apply set, whose batch has one revision for each write.
  struct AppliedVersion {
    var first: Revision
    var parent: Bytes
    var version: Value
  }

  /// Returns the transactions between `after` and `before`, newest first, with the changes of those
  /// objects that the user may list.
  func timeline() throws(APIError) -> Value {
    if let type { try authorize("list", type, in: namespace) }
    guard controllerWork != nil || (query["controllers"] ?? "").isEmpty else {
      throw .badRequest("controllers must be count or mark")
    }
    let page = usesBackups ? try historyInBackups(of: nil) : try timelineInStore()
    // A user with limited rights always gets the notice, so that it reveals no hidden change.
    let isLimited = type == nil && !mayListEverything(in: namespace)
    guard isLimited || hasFiltered else { return page }
    return page.with("omitted", outageOmission ?? "the changes of objects that you may not list")
  }

  private func timelineInStore() throws(APIError) -> Value {
    let compacted = context.member.store.compactedRevision
    let start = max(try revision("after") ?? .zero, try sinceRevision() ?? .zero)
    let floor = max(start, compacted)
    var newest = try newestRevision()
    if let until = try time("until") {
      newest = min(newest, context.member.revision(at: until) ?? compacted)
    }

    var found = emptyPage
    var last = newest
    while last > floor, found.listedChanges < KubernetesLimits.timelineChanges,
      last == newest || hasTimeLeft && found.items.count < KubernetesLimits.inspectionItems
    {
      let candidate = try newestCandidate(through: last)
      if candidate < last {
        last = candidate
        continue
      }
      var written = try events(last...last)
      let applied = written?.last.flatMap(appliedVersion)
      let first = max(floor.next, applied?.first ?? last)
      if first < last { written = try events(first...last) }

      if let written {
        if let entry = try entry(written, stamp(last), applied) {
          found.append(entry)
        }
      } else if mayListEverything() || wantedUser == nil {
        // The transaction may have changed only hidden objects, so neither a filter nor the entry may reveal its author.
        let shown = mayListEverything() ? try stamp(last) : try stamp(last).with("author", nil)
        found.appendTooLarge(shown)
      }
      last = Revision(first.rawValue - 1)
    }

    let page = found.value.with("compactedRevision", .integer(compacted.rawValue))
      .with("revision", .integer(newest.rawValue))
    if last > floor { return page.with("before", .integer(last.next.rawValue)) }
    if start >= compacted { return page.with("isComplete", true) }
    return page.with("reach", context.member.reach().value)
      .with("backupsBefore", try backupsBefore(compacted))
  }

  var controllerWork: ControllerWork? {
    query["controllers"].flatMap { ControllerWork(rawValue: String($0)) }
  }

  /// Whether changes have what a client needs to group them into operations.
  var hasTraits: Bool { query.flag("traits") == true }

  var emptyPage: TimelinePage {
    let limit = isComplete ? KubernetesLimits.inspectedChanges : KubernetesLimits.inspectionItems
    return TimelinePage(controllers: controllerWork, listedMax: limit)
  }

  /// Whether the timeline includes the routine changes, which have no author.
  private var showsRoutine: Bool {
    query.flag("all") == true || type.map(ObjectChange.isRoutine) == true
  }

  private var wantedUser: ByteString? { query["user"].flatMap { $0.isEmpty ? nil : $0 } }

  /// Returns whether the timeline may show a revision with this author.
  func isWanted(_ author: ChangeAuthor?) -> Bool {
    wantedUser.map { author?.involves($0) == true } ?? (author != nil || showsRoutine)
  }

  /// Skips revisions that the timeline does not show. The authors are its index, so it reads no record.
  private func newestCandidate(through last: Revision) throws(APIError) -> Revision {
    guard !showsRoutine || wantedUser != nil else { return last }
    let newest: AuthoredRevision?
    do throws(StoreError) {
      newest = try context.member.store.authors(in: Revision(1)...last, limit: 1).first
    } catch { throw APIError(reading: error) }
    // The revisions from before the first author must be read one by one.
    guard let newest else { return wantedUser == nil ? last : .zero }
    return isWanted(newest.author) ? newest.revision : Revision(newest.revision.rawValue - 1)
  }

  /// Returns nil if there are too many.
  private func events(_ revisions: ClosedRange<Revision>) throws(APIError) -> [WatchEvent]? {
    let limit = KubernetesLimits.inspectedChanges
    var (events, next) = ([WatchEvent](), revisions.lowerBound)
    while next <= revisions.upperBound {
      let slice: WatchEventSlice?
      do throws(StoreError) {
        slice = try context.member.store.historyEvents(
          from: next, through: revisions.upperBound, maxEvents: 256, longest: limit)
      } catch { throw APIError(reading: error) }
      guard let slice, events.count + slice.events.count <= limit else { return nil }
      events += slice.events
      next = max(next, slice.through).next
    }
    return events
  }

  /// Describes one transaction, or returns nil if it has nothing to show.
  func entry(_ events: [WatchEvent], _ stamp: Value, _ applied: AppliedVersion? = nil)
    throws(APIError) -> TimelineEntry?
  {
    let showsAll = query.flag("all") == true
    let classifies = controllerWork != nil || hasTraits
    let author = ChangeAuthor(stamp["author"])
    var changes: [TimelineEntry.Change] = []
    for event in events {
      let key = event.record.key
      guard key != applied?.parent, !key.starts(with: CollectorProbe.keyPrefix),
        let type = table.type(ofKey: key),
        self.type.map({ $0.storagePath == type.storagePath })
          ?? (showsAll || !ObjectChange.isRoutine(type)),
        let identity = type.identity(ofKey: key), try shows(type, identity, at: event.revision.main)
      else { continue }

      // A change of status with an author is no routine one: it can be the approval of a
      // certificate.
      let isDeliberate = author != nil && !ObjectChange.hasDerivedStatus(type)
      let action = isDeliberate ? event.record.action : action(event, type)
      if action == "status", !showsAll { continue }

      var change = TimelineEntry.Change(
        type: type, identity: identity, revision: event.revision.main, action: action)
      if classifies {
        classify(&change, event, by: author)
      }
      changes.append(change)
    }
    if changes.isEmpty { return nil }
    return TimelineEntry(
      stamp: stamp.with("applySet", try applied.flatMap(describe)), changes: changes)
  }

  /// Whether an object is in the request's namespace, and the user may see its change at a revision.
  private func shows(
    _ type: ResourceType, _ identity: (namespace: ByteString?, name: ByteString),
    at revision: Revision
  ) throws(APIError) -> Bool {
    // The deletion of a Namespace is the operation that those of its contents follow from.
    let object = ObjectReference(type, namespace: identity.namespace, name: identity.name)
    let isOwnNamespace = hasTraits && !type.isNamespaced && object.authorizationScope == namespace
    guard namespace == nil || identity.namespace == namespace || isOwnNamespace else {
      return false
    }

    let name = isOwnNamespace ? identity.name : ""
    return try mayRead(type, in: identity.namespace, name: name)
      && firstRevision(above: revision, of: type, in: identity.namespace, name: name) == nil
  }

  func classify(_ change: inout TimelineEntry.Change, _ event: WatchEvent, by author: ChangeAuthor?)
  {
    let record = event.record
    let write = PastWrite(
      change.type, change.identity, version: record.isTombstone ? 0 : record.version,
      from: event.previous.flatMap(object), to: object(record), by: author)
    change.classify(as: write)
    if hasTraits {
      change.traits = WriteTraits(of: write, at: record.key, by: author, table)
    }
  }

  private func action(_ event: WatchEvent, _ type: ResourceType) -> Value {
    guard event.record.version > 1, let before = event.previous.flatMap(object),
      let after = object(event.record)
    else { return event.record.action }
    return ObjectChange(type, from: before, to: after).isStatusUpdate ? "status" : "modified"
  }

  // MARK: Apply sets

  /// Recognizes the index of an apply set, with which its batch ends.
  private func appliedVersion(_ event: WatchEvent) -> AppliedVersion? {
    guard event.record.isBelow(ApplySetKeys.prefix), ApplySetHistory.isIndex(event.record.key),
      let index = object(event.record),
      let version = index.list("versions").last.map(ApplySetVersion.init),
      (1...Int64(BatchLimits.operationsMax)).contains(index.number("writes"))
    else { return nil }

    // Re-encryption and migration write an old index again, apart from its batch.
    let revision = event.revision.main
    let age = context.member.time(of: revision).map {
      $0.seconds - (Timestamp.seconds(version.time) ?? 0)
    }
    if event.previous.flatMap(object) == index || age ?? 0 > 600 { return nil }
    return AppliedVersion(
      first: Revision(revision.rawValue - index.number("writes") + 1),
      parent: ApplySetKeys.parent(of: event.record.key),
      version: version.value)
  }

  /// Returns nil unless the user may get the set's parent.
  private func describe(_ applied: AppliedVersion) throws(APIError) -> Value? {
    guard let type = table.type(ofKey: applied.parent),
      let identity = type.identity(ofKey: applied.parent),
      try mayRead(type, in: identity.namespace, name: identity.name),
      firstRevision(above: applied.first, of: type, in: identity.namespace, name: identity.name)
        == nil
    else { return nil }
    return applied.version.with("name", .string(identity.name))
  }
}

extension Record {
  /// What the write did, in the words of the history API.
  var action: Value { isTombstone ? "deleted" : version == 1 ? "created" : "modified" }
}
