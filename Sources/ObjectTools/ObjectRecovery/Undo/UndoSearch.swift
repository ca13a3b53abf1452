package import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Finds the goal of an undo: each object returns to its state before the first selected write.
package struct UndoSearch {
  package private(set) var goal: RecoveryGoal
  /// Whether the selection names any write, even if nothing is left to undo.
  package private(set) var hasSelection = false
  let selection: WriteSelection
  let writes: [AttributedWrite]
  /// The revision that each target returns to; nil for the end of the history.
  private var revisions: [Bytes: Revision?] = [:]

  /// It does no I/O.
  /// - Parameter served: the kinds of the live store.
  package init(_ selection: WriteSelection, in log: WriteLog, served: ResourceTable) {
    let pastTable = log.kinds(besides: served)
    self.selection = selection
    writes = log.attributed(pastTable, selection)
    goal = RecoveryGoal(table: served, pastTable: pastTable)
    goal.isUndo = true

    let trails = Dictionary(grouping: writes, by: \.key)
    var dependents: Set<Bytes> = []
    var remade: Set<Bytes> = []
    var left: [AttributedWrite] = []
    for (key, trail) in trails.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      noteControllerObject(trail)
      guard let first = trail.firstIndex(where: isSelected) else { continue }
      if isLeftToControllers(trail[first...]) {
        left.append(trail[first])
        continue
      }
      hasSelection = true
      addTarget(undoing: trail[first...].joiningReturns(besides: isSelected), trails)
      if trail[first].isConsequence {
        dependents.insert(key)
        if goal.controllerMade.contains(key), followsSelectedCreation(trail[first], trails) {
          remade.insert(key)
        }
      }
    }

    dropTargets(among: dependents, remade: remade)
    for crd in goal.targets where crd.object.type.isA(.customResourceDefinitions) {
      if served.types.contains(where: { $0.qualifiedName == crd.object.name }) { continue }
      goal.table.define(pastCRD: crd.object.record)
    }
    goal.notices += notices(leftToControllers: left, formerOwners: log.formerOwners)
  }

  /// The namespaces that have a Helm release of the selected name, with a selected write.
  package var releaseNamespaces: [ByteString] {
    guard selection.release != nil else { return [] }
    let releases = writes.filter(isSelected).flatMap {
      $0.change.states.compactMap(HelmRelease.init(of:))
    }
    return Set(releases.filter { $0.name == selection.release }.map(\.namespace)).sorted()
  }

  /// The exceptions that leave no write out. Their names may be misspelt.
  package var unusedExceptions: [ObjectReference] {
    selection.exceptions.filter { exception in
      !writes.contains { write in
        switch write.cause {
        case .person(let request), .program(let request):
          exception.isException(for: write) && matchesWithoutExceptions(write, request)
        case .controller, .irreversible, .earlierDeletion: false
        }
      }
    }
  }

  /// Reads the versions of the apply sets that return.
  /// - Parameter root: the key prefix under which the objects are stored.
  package mutating func addVersions(from source: some RecordHistory, root: Bytes) async {
    let wanted = goal.targets.filter { $0.reversal?.earlier != nil }.compactMap {
      PastVersions(of: $0.object, at: revisions[$0.object.key] ?? nil, root: root)
    }
    let dated = wanted.filter { revisions[$0.parent.key] ?? nil != nil }
    let undated = wanted.filter { revisions[$0.parent.key] ?? nil == nil }
    let sets =
      await PastVersions.read(dated, from: source) + PastVersions.read(undated, from: source)

    let byParent = Dictionary(sets.map { ($0.parent.key, $0) }) { $1 }
    for index in goal.targets.indices {
      goal.targets[index].versions = byParent[goal.targets[index].object.key]
    }
  }

  /// Returns the series of deletions that the period starts in the middle of, if it does.
  package func widerAccident(before start: Revision, in history: some RecordHistory) async throws
    -> WiderAccident?
  {
    let deleted = goal.targets.compactMap { target -> (object: PastObject, revision: Revision)? in
      guard target.reversal?.earlier != nil, target.reversal?.current == nil,
        let revision = revisions[target.object.key] ?? nil
      else { return nil }
      return (target.object, revision)
    }
    guard let first = deleted.min(by: { $0.revision < $1.revision }),
      var accident = try await WiderAccident(
        around: [first], in: history, compacted: history.reach().oldest, goal.table,
        beginningBefore: start),
      accident.start < start
    else { return nil }

    let written = Set(writes.map(\.key))
    accident.lost = accident.lost.filter { !written.contains($0.key) }
    return accident.lost.isEmpty ? nil : accident
  }

  // MARK: Targets

  /// A consequence is selected with the request that it follows from, and also for its own sake.
  func isSelected(_ write: AttributedWrite) -> Bool {
    switch write.cause {
    case .person(let request): matches(write, request)
    case .program(let request):
      (selection.singlesOut(write.key) || selection.singlesOut(request.key))
        && matches(write, request)
    case .controller, .irreversible, .earlierDeletion: false
    }
  }

  func matches(_ write: AttributedWrite, _ request: AttributedWrite.Request) -> Bool {
    matchesWithoutExceptions(write, request) && !selection.excepts(write)
      && !selection.excepts(writes[request.index])
  }

  private func matchesWithoutExceptions(
    _ write: AttributedWrite, _ request: AttributedWrite.Request
  ) -> Bool {
    let requested = writes[request.index]
    guard selection.includes(request.revision), selection.includes(request.author),
      requested.isOfSelectedOperation
    else { return false }
    return write.isOfSelectedObject || requested.isOfSelectedObject
  }

  private mutating func addTarget(
    undoing trail: ArraySlice<AttributedWrite>, _ trails: [Bytes: [AttributedWrite]]
  ) {
    guard let first = trail.first else { return }
    let type = first.type
    var reversal = Reversal(type, from: first.old, in: goal.pastTable)
    var authors: [ByteString] = []
    for write in trail {
      if isSelected(write) {
        authors += writers(of: write).filter { !authors.contains($0) }
        reversal.followSelected(write.kind, to: write.entry.state)
      } else {
        reversal.follow(
          write.change, to: write.entry.state, by: write.request?.author ?? write.entry.author)
      }
    }

    // An object that came and went is a target too, so that it is known to stay away.
    guard let record = reversal.earlier ?? trail.reversed().lazy.compactMap(\.entry.state).first
    else { return }
    var object = PastObject(record, of: type)
    object.isNamed = selection.names(object.key)
    if reversal.earlier != nil, reversal.current?.uid == record.uid, PastVersions.isParent(record) {
      // The parent describes the set's last version, and that stays.
      return goal.notices.append(.applySetKeepsVersions(object.fullTitle))
    }

    let revision = first.entry.record.modRevision
    if let namespace = object.namespaceKey.flatMap({ trails[$0] }), !first.entry.isInferred {
      object.namespaceUID = namespaceUID(before: first, among: namespace)
    }
    revisions[object.key] = .some(first.entry.isInferred ? nil : Revision(revision.rawValue - 1))
    let deletion = trail.first { $0.kind == .deletion }
    goal.targets.append(
      .init(
        object: object, reversal: reversal, authors: authors,
        followsDeletion: deletion?.isConsequence == true))
  }

  /// Names the user who is behind a write or, if that is not recorded, their tools.
  private func writers(of write: AttributedWrite) -> [ByteString] {
    let author = write.request?.author ?? write.entry.author
    // A removal renews no field manager.
    guard let author, !author.isEtcdClient else {
      return write.entry.state == nil ? [] : write.change.tools
    }
    return [ByteString(author.description)]
  }

  /// Returns the UID of the Namespace that held an object before a write.
  ///
  /// An earlier undo may have replaced the Namespace before it wrote the contents. Those belong to the replaced one.
  private func namespaceUID(before write: AttributedWrite, among namespace: [AttributedWrite])
    -> ByteString?
  {
    var moment = write.entry.record.modRevision
    if let undone = namespace.first(where: isSelected)?.entry.record.modRevision,
      let stored = write.old?.modRevision, stored < undone
    {
      moment = min(moment, undone)
    }

    let before = namespace.filter { $0.entry.record.modRevision < moment }
    let versions = [namespace[0].old] + before.map(\.entry.state)
    return versions.compactMap(\.self).last?.uid
  }

  /// Whether only controllers create and delete an object. An edit of one that still exists is undone.
  func isLeftToControllers(_ trail: ArraySlice<AttributedWrite>) -> Bool {
    guard let first = trail.first, let last = trail.last else { return true }
    let before = first.old.map { PastObject($0, of: first.type) }
    return trail.contains { $0.kind != .modification }
      && (before?.isLeftToControllers == true || last.object.isLeftToControllers)
  }

  private mutating func noteControllerObject(_ trail: [AttributedWrite]) {
    guard let creation = trail.lastIndex(where: { $0.kind == .creation }),
      trail[creation...].allSatisfy({ $0.request == nil })
    else { return }
    goal.controllerMade.insert(trail[creation].key)
  }

  /// Whether a consequence follows from a request on an object that a selected write had created.
  private func followsSelectedCreation(
    _ consequence: AttributedWrite, _ trails: [Bytes: [AttributedWrite]]
  ) -> Bool {
    guard let request = consequence.request,
      let first = trails[writes[request.index].key]?.first(where: isSelected)
    else { return false }
    return first.kind == .creation && first.entry.record.modRevision < request.revision
  }

  /// Drops the dependents of the objects that were created and deleted in the period.
  /// - Parameter remade: those of them that controllers have made again, for a successor of that object.
  private mutating func dropTargets(among dependents: Set<Bytes>, remade: Set<Bytes>) {
    var graph = DependencyGraph(goal.pastTable)
    for target in goal.targets where dependents.contains(target.object.key) {
      graph.insert(target.object.record)
    }
    let created = goal.targets.filter { $0.reversal?.earlier == nil }
    let absent = created.filter { $0.reversal?.isGone == true }
    let withoutAbsent = graph.forecast(after: absent.map { .delete($0.object.key) })
    let withoutCreated = graph.forecast(after: created.map { .delete($0.object.key) })

    goal.targets.removeAll { target in
      let key = target.object.key
      // The plan must know of an object that still waits for its finalizers.
      if target.reversal?.current != nil, !dependents.contains(key) { return false }
      if target.reversal?.isGone == true { return withoutAbsent.deletion(of: key) != nil }
      return remade.contains(key) && withoutCreated.deletion(of: key) != nil
    }
  }
}
