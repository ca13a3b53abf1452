package import KeelsonPrimitives

/// What a user must know about a plan, apart from its conflicts. The values name objects.
package enum RecoveryNotice: Hashable, Sendable {
  /// What is lost or left out, so that the command fails.
  package enum Omission: Hashable, Sendable {
    case undecryptable(ByteString)
    case crdIsGone(resource: ByteString)
    case pendingDeletion(ByteString, origin: ByteString)
    case collectedBeforeOverwrite(ByteString)
    case deletionBeganEarlier(ByteString)
    case unmatchable([ByteString])
    case noSelectedWrite(ByteString)
    case unprovenEviction(ByteString)
    case deletionsGoOn
    case podKeepsVolume(ByteString)
    case gap(ByteString)
    case versionsNeedAdministrator(ByteString)
    case beyondRights
    case partOfHelmCommand(ByteString)

    case volumeMayBeErased(ByteString)
    case volumeIsGone(ByteString)
    case volumeIsEncrypted(ByteString)
    case volumeIsTerminating(ByteString)
    case volumeHasOtherClaim(ByteString)
    case volumeWillBeErased(ByteString, phase: ByteString)
  }

  case omission(Omission)

  case encryptedObjects
  case lostVersions(set: ByteString, namespace: ByteString, reason: ByteString)
  case unstoredVersion(resource: ByteString, version: ByteString)
  case finalizersMayHaveRun([ByteString])
  case runsFinalizers([ByteString])
  case skippedFinalizers([ByteString])
  case staysUncollected([ByteString])
  case unconfirmedHalt(ByteString)
  case ownerOfUnknownKind(ByteString, kind: ByteString)
  case eventsDoNotExpire

  case volumeIsRetained(ByteString, formerPolicy: ByteString, hasClaim: Bool)
  case volumeWithoutData(ByteString)
  case podsAreDeleted(using: ByteString)
  case claimStaysPending(volume: ByteString)
  case volumeIsUnbound(ByteString, phase: ByteString)

  case alsoDeletes([ByteString])
  case awaitsFinalizers(ByteString)
  case applySetKeepsVersions(ByteString)
  case unselectedObjects([ByteString])
  case writesWithoutAuthor([ByteString])
  case programWrites([ByteString])
  case irreversibleWrites([ByteString])
  case leftToControllers([ByteString])
  case derivedObjectsAreNew(of: [ByteString])
  case overruledFields([ByteString], of: ByteString)
  case interleavedWrites(ClosedRange<Revision>)
  case returnAsNewObjects
  case onlyVisibleObjects

  package var isOmission: Bool { if case .omission = self { true } else { false } }

  package var message: ByteString {
    switch self {
    case .omission(let omission): omission.message

    case .encryptedObjects:
      "without --encryption-provider-config, the owners and the deletionTimestamp of encrypted objects are not checked"
        + ", and apply sets among them return without their versions"
    case .lostVersions(let set, let namespace, let reason):
      """
      the versions of the apply set \(set) in \(namespace) are not recovered: \
      \(reason). Without them it has no rollback, and --prune does not delete its present members. \
      To try again, recover \(set) with --overwrite before the next apply
      """
    case .unstoredVersion(let resource, let version):
      "write the recovered \(resource) again before their CRD drops the version \(version)"
    case .finalizersMayHaveRun(let objects):
      "operators may have begun or finished the finalizers of \(objects.listed); check what those "
        + "objects manage outside the store"
    case .runsFinalizers(let objects):
      "operators first finalize the live \(objects.listed), which may delete data outside the store"
    case .skippedFinalizers(let objects):
      "--force skips the finalizers of the replaced \(objects.listed); clean up outside the store yourself"
    case .staysUncollected(let objects):
      "until its next start, kube-controller-manager does not delete \(objects.listed) with their owners"
    case .unconfirmedHalt(let namespace):
      "no namespace controller has responded for \(namespace), so none seems to be running"
    case .ownerOfUnknownKind(let object, let kind):
      "\(object) has an owner of the unknown kind \(kind), and may be collected when that kind is installed"
    case .eventsDoNotExpire: "a kube-apiserver does not let recovered Events expire"

    case .volumeIsRetained(let volume, let policy, hasClaim: true):
      "\(volume) gets the reclaim policy Retain; set \(policy) again once a pod uses it"
    case .volumeIsRetained(let volume, _, hasClaim: false):
      "\(volume) gets the reclaim policy Retain; keep that, because it has no lasting claim"
    case .volumeWithoutData(let volume):
      "only the object of \(volume) is recovered; check that its data still exists"
    case .podsAreDeleted(let claim):
      "the pods that use \(claim) are deleted, so that their controllers start them on its old volume"
    case .claimStaysPending(let volume): "\(volume) does not exist, so the claim stays Pending"
    case .volumeIsUnbound(let volume, let phase):
      "\(volume) is \(phase); check that it is bound again"

    case .alsoDeletes(let objects): "Kubernetes will also delete \(objects.listed)"
    case .awaitsFinalizers(let object): "\(object) is terminating until its controllers are done"
    case .applySetKeepsVersions(let set):
      "the apply set \(set) keeps its last version, and prunes only what that lists. To undo an "
        + "apply together with its version, use rollback"
    case .unselectedObjects(let objects):
      "the selection leaves out other changes of this period: \(objects.listed)"
    case .programWrites(let objects):
      "changes of \(objects.listed) look like a program's, and are left. To undo them, name "
        + "their objects, as in configmap/NAME"
    case .irreversibleWrites(let objects):
      "changes of \(objects.listed) are left, because they wrote a status or ended an earlier deletion"
    case .leftToControllers(let objects): "these are left to their controllers: \(objects.listed)"
    case .derivedObjectsAreNew(let owners):
      "controllers create new pods, ReplicaSets or endpoints for \(owners.listed)"
    case .overruledFields(let fields, let object):
      "\(fields.listed) of \(object) stays as a controller has set it since"
    case .interleavedWrites(let revisions):
      "this took several transactions, from revision \(revisions.lowerBound) to "
        + "\(revisions.upperBound), and others wrote in between. To reverse it, undo that period "
        + "for its objects only"
    case .returnAsNewObjects:
      "with your own rights, deleted objects return as new ones, with new UIDs and without their status"
    case .onlyVisibleObjects:
      "this undo covers only the objects in one namespace that you may list"
    case .writesWithoutAuthor(let objects):
      "--author cannot select the changes of \(objects.listed), because their user is not recorded"
    }
  }
}

extension RecoveryNotice.Omission {
  fileprivate var message: ByteString {
    switch self {
    case .undecryptable(let object):
      "\(object) is gone too and may belong here, but cannot be decrypted; give an "
        + "--encryption-provider-config that has its key"
    case .crdIsGone(let resource):
      "the \(resource) are left out, because their CRD is gone; name crd/\(resource) too"
    case .pendingDeletion(let object, let origin):
      "\(object) will be deleted with \(origin), whose deletion is pending; recover that too"
    case .collectedBeforeOverwrite(let object):
      "\(object) was deleted with its replaced owner before it could be overwritten; check its dependents and its data"
    case .deletionBeganEarlier(let object):
      "the deletion of \(object) began before the period; choose an earlier start"
    case .gap(let reason):
      "some writes of the period are known only by their result, because \(reason)"
    case .versionsNeedAdministrator(let parent):
      "the apply set of \(parent) returns without its versions, so it has no rollback; an "
        + "administrator can recover it with them"
    case .beyondRights:
      "the same command has also changed objects that you may not list; ask an administrator"
    case .partOfHelmCommand(let release):
      "this is only a part of a Helm command; 'history --release \(release)' shows the rest, which "
        + "you can undo by its ID"
    case .noSelectedWrite(let object): "\(object) has no change that matches"
    case .unprovenEviction(let reason):
      "kube-controller-manager may still take the recovered objects for deleted, and delete their "
        + "dependents, because \(reason). Restart it"
    case .podKeepsVolume(let pod):
      "\(pod) still uses the volume of the replaced claim, which may be erased; create that pod again"
    case .deletionsGoOn:
      "controllers are still deleting objects that depend on the recovered ones; repeat the command"
    case .unmatchable(let objects):
      "the selection may include \(objects.listed), which cannot be decrypted; give an "
        + "--encryption-provider-config that has the key"

    case .volumeMayBeErased(let volume): "the reclaim policy of \(volume) may have erased its data"
    case .volumeIsGone(let volume): "\(volume) has been deleted, and probably its data too"
    case .volumeIsEncrypted(let volume):
      "\(volume) cannot be checked without --encryption-provider-config"
    case .volumeIsTerminating(let volume):
      "\(volume) is being deleted; recover that too"
    case .volumeHasOtherClaim(let volume): "\(volume) is not bound to this claim"
    case .volumeWillBeErased(let volume, let phase):
      "\(volume) is \(phase), and its reclaim policy deletes its data"
    }
  }
}
