internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Names the writes that an undo leaves, so that none is left in silence.
extension UndoSearch {
  /// - Parameter left: the first selected write of each object that is left to controllers.
  /// - Parameter formerOwners: the UIDs of the objects that had pods or other derived objects.
  func notices(leftToControllers left: [AttributedWrite], formerOwners: Set<ByteString>)
    -> [RecoveryNotice]
  {
    var notices = earlierDeletions().map { RecoveryNotice.omission(.deletionBeganEarlier($0)) }
    func add(_ writes: [AttributedWrite], _ notice: ([ByteString]) -> RecoveryNotice) {
      if writes.isEmpty { return }
      notices.append(notice(Set(writes.map(\.object.fullTitle)).sorted()))
    }

    let selectedKeys = Set(writes.filter(isSelected).map(\.key))
    for object in selection.objects ?? []
    where !object.name.isEmpty && !selectedKeys.contains(object.key) {
      notices.append(.omission(.noSelectedWrite(object.title)))
    }

    let requests = writes.filter { write in
      write.request.map { selection.includes($0.revision) } == true && !write.isConsequence
        && !isSelected(write) && !isLeftToControllers([write]) && !selection.excepts(write)
    }
    let own = requests.filter { selection.includes($0.entry.author) }
    let needsContents = selection.readsObjects || selection.operation != nil
    let unmatchable = own.filter {
      needsContents && selection.includesPlace(of: $0.change)
        && $0.object.record.isEncrypted
    }
    add(unmatchable) { .omission(.unmatchable($0)) }
    add(writes.filter { isLeftAsProgramWork($0, selectedKeys) }, RecoveryNotice.programWrites)
    add(writes.filter { isIrreversible($0, selectedKeys) }, RecoveryNotice.irreversibleWrites)
    add(left, RecoveryNotice.leftToControllers)

    let owners = goal.targets.filter { target in
      target.reversal?.current == nil && formerOwners.contains(target.object.metadata?.uid ?? "")
        && target.reversal?.earlier != nil
    }
    if !owners.isEmpty {
      notices.append(.derivedObjectsAreNew(of: owners.map(\.object.fullTitle)))
    }

    let anonymous = requests.filter {
      $0.entry.author?.isEtcdClient != false && !selection.includes($0.entry.author)
        && $0.isOfSelectedObject
    }
    add(anonymous, RecoveryNotice.writesWithoutAuthor)
    notices += splitReleases(besides: requests).map { .omission(.partOfHelmCommand($0)) }

    let trails = Dictionary(grouping: own, by: \.key)
    let cameAndWent = Set(
      trails.filter { $1.first?.old == nil && $1.last?.kind == .deletion }.keys)
    // The same accident may reach beyond a namespace, a release or a kind.
    let nearby = own.filter {
      selection.author != nil || selection.namespace == nil || !$0.type.isNamespaced
        || selection.includesPlace(of: $0.change)
    }
    add(nearby.filter { !cameAndWent.contains($0.key) }, RecoveryNotice.unselectedObjects)
    return notices
  }

  /// - Parameter selectedKeys: the plan shows what becomes of their objects, and of their dependents.
  private func isLeftAsProgramWork(_ write: AttributedWrite, _ selectedKeys: Set<Bytes>) -> Bool {
    guard case .program(let request) = write.cause, !selectedKeys.contains(write.key),
      matches(write, request), !write.object.isLeftToControllers
    else { return false }
    guard goal.controllerMade.contains(write.key) else { return true }
    let owners = DependencyNode(write.object.record, goal.pastTable)?.owners.compactMap(\.key)
    return selectedKeys.isDisjoint(with: owners ?? [])
  }

  /// - Parameter selectedKeys: their objects return, with the finalizers that a person has removed.
  private func isIrreversible(_ write: AttributedWrite, _ selectedKeys: Set<Bytes>) -> Bool {
    guard case .irreversible(let request) = write.cause, matches(write, request) else {
      return false
    }
    return write.kind != .finalization || !selectedKeys.contains(write.key)
  }

  /// Returns the containers whose deletion the period holds only a part of.
  private func earlierDeletions() -> [ByteString] {
    let origins = writes.compactMap { write -> Bytes? in
      guard case .earlierDeletion(let origin) = write.cause, write.kind == .deletion,
        selection.author == nil, selection.includes(write.entry.record.modRevision),
        write.isOfSelectedObject, write.isOfSelectedOperation, !isLeftToControllers([write])
      else { return nil }
      return origin
    }
    return Set(origins.map(goal.pastTable.title)).sorted()
  }
}
