internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension Outcome {
  /// Returns what the user must know about the steps, once none is rejected any more.
  func notices() -> [RecoveryNotice] {
    let written = steps.lazy.filter(\.isWritten)
    var notices = steps.compactMap(lostVersions)
    if written.contains(where: \.object.record.isEncrypted) {
      notices.append(.encryptedObjects)
    }
    notices += undecryptable.map { .omission(.undecryptable($0.fullTitle)) }
    notices += versionNotices()
    notices += steps.filter { $0.type.isVolume && ($0.isWritten || $0.action == .unchanged) }
      .flatMap(notices(aboutVolume:))
    notices += steps.compactMap(notice(aboutClaim:))
    notices += written.filter(\.replacesClaim).map { .podsAreDeleted(using: $0.object.fullTitle) }
    notices += steps.compactMap(pendingDeletion)
    notices += steps.compactMap(overruledFields)
    notices += finalizerNotices()
    let finalized = written.filter { $0.returns && !$0.object.operatorFinalizers.isEmpty }
    if !finalized.isEmpty {
      notices.append(.finalizersMayHaveRun(finalized.map(\.object.fullTitle)))
    }
    notices += written.compactMap(ownerOfUnknownKind)
    if written.contains(where: \.type.isEvent) {
      notices.append(.eventsDoNotExpire)
    }
    return notices + goal.lostCRDs.sorted().map { .omission(.crdIsGone(resource: $0)) }
  }

  /// The objects that are gone too, and that the search could not decide about.
  var undecryptable: [PastObject] {
    let gone = goal.undecided.subtracting(steps.map(\.key)).subtracting(state.survivors)
    return gone.sorted { isOrdered($0, before: $1) }.compactMap { key in
      let record = StoredRecord(key: key, value: [], modRevision: .zero)
      return goal.table.type(ofKey: key).map { PastObject(record, of: $0) }
    }
  }

  /// Says what becomes of the finalizers of the replaced objects. Only `--force` skips any.
  private func finalizerNotices() -> [RecoveryNotice] {
    let isBeforeWait = goal.unfinalized == nil
    let titles = Dictionary(grouping: steps.filter(\.replacesFinalizers)) {
      $0.finalizesLiveObject && isBeforeWait
    }.mapValues { $0.map(\.object.fullTitle) }
    return [
      titles[true].map(RecoveryNotice.runsFinalizers),
      titles[false].map(RecoveryNotice.skippedFinalizers),
    ].compactMap(\.self)
  }

  private func lostVersions(of step: RecoveryStep) -> RecoveryNotice? {
    guard step.versions != nil else { return nil }
    switch state.versions[step.key] {
    case .missing where step.action == .unchanged:
      return step.lostVersions(because: "its parent exists already")
    case .unrecoverable(let reason) where step.isWritten || goal.overwrites:
      return step.lostVersions(because: reason)
    default: return nil
    }
  }

  /// Reports an object that a deletion in progress will reach.
  private func pendingDeletion(of step: RecoveryStep) -> RecoveryNotice? {
    // A cause among the steps has a line of its own.
    guard step.reversal?.earlier != nil || step.reversal == nil,
      let deletion = after.deletion(of: step.key), let parent = deletion.through?.key,
      self.step(at: parent) == nil
    else { return nil }
    let origin = goal.pastTable.title(ofKey: deletion.origin)
    return .omission(.pendingDeletion(step.object.fullTitle, origin: origin))
  }

  private func overruledFields(of step: RecoveryStep) -> RecoveryNotice? {
    guard let fields = step.reversal?.overruledFields, !fields.isEmpty else { return nil }
    return .overruledFields(fields, of: step.object.fullTitle)
  }

  private func ownerOfUnknownKind(of step: RecoveryStep) -> RecoveryNotice? {
    let owners = step.object.metadata?.owners ?? []
    guard let owner = owners.first,
      owners.allSatisfy({ Dependency(on: $0, in: step.namespace, goal.pastTable).key == nil })
    else { return nil }
    return .ownerOfUnknownKind(step.title, kind: owner.kind)
  }

  // MARK: Volumes

  private func notices(aboutVolume step: RecoveryStep) -> [RecoveryNotice] {
    var notices: [RecoveryNotice] = []
    if let policy = step.formerReclaimPolicy {
      let hasClaim = Volume(step.object.record)?.hasLastingClaim(among: records, after) == true
      notices.append(.volumeIsRetained(step.title, formerPolicy: policy, hasClaim: hasClaim))
    }
    guard step.isWritten else {
      // An earlier run has written the object of a volume that was reclaimed.
      let isReclaimed = step.followsDeletion && step.formerReclaimPolicy != nil
      return isReclaimed ? [.omission(.volumeMayBeErased(step.title))] : notices
    }

    let mayBeErased =
      Volume(step.live).map { !$0.isRetained && !$0.isBound } ?? (step.formerReclaimPolicy != nil)
    if mayBeErased {
      notices.append(.omission(.volumeMayBeErased(step.title)))
    } else if step.isRevived {
      notices.append(.volumeWithoutData(step.title))
    }
    return notices
  }

  /// Reports a claim that does not get its data back.
  private func notice(aboutClaim step: RecoveryStep) -> RecoveryNotice? {
    let remains = !goal.isUndo && (step.action == .keep || step.action == .unchanged)
    guard step.isWritten || remains, let key = step.object.volumeKey else { return nil }
    let title: ByteString = "\(goal.table.title(ofKey: key)) of \(step.title)"

    // A claim may name a volume in advance.
    let isPending = step.object.record.object?.string("status", "phase") == "Pending"
    if isPending, !step.isWritten || Volume(records[key])?.claimKey == nil {
      return records[key] == nil ? .claimStaysPending(volume: title) : nil
    }
    guard records[key] != nil else { return .omission(.volumeIsGone(title)) }
    guard let volume = Volume(records[key]) else { return .omission(.volumeIsEncrypted(title)) }

    // A volume that lacks another claim is reported below.
    if let deletion = after.deletion(of: key), deletion.cause == .request || deletion.through != nil
    {
      return .omission(.volumeIsTerminating(title))
    }
    // A reservation by name binds a pending claim, but not one that has been bound before.
    if isPending, volume.claimUID.isEmpty, volume.claimKey == step.key { return nil }
    guard volume.claimUID == step.object.metadata?.uid else {
      return .omission(.volumeHasOtherClaim(title))
    }

    if volume.isBound { return nil }
    return volume.isRetained
      ? .volumeIsUnbound(title, phase: volume.phase)
      : .omission(.volumeWillBeErased(title, phase: volume.phase))
  }
}

extension RecoveryStep {
  func lostVersions(because reason: ByteString) -> RecoveryNotice {
    .lostVersions(set: title, namespace: namespace ?? "", reason: reason)
  }
}
