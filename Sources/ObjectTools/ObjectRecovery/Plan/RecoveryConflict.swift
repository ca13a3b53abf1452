package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Why an object is left as it is.
package enum RecoveryConflict: Hashable, Sendable {
  /// What no request to the API can do.
  package enum Privilege: Hashable, Sendable {
    case boundClaim, finishedWork, termination, replacement, unknownFields
  }

  case needsAdministrator(Privilege)

  // The live object.
  case hasChanged
  case isTerminating
  /// Another Namespace or CRD of its name is being emptied.
  case isEmptying
  case nameIsTaken
  /// A write outside the selection has followed the selected ones.
  case changedAgain(by: ChangeAuthor?, isDeletion: Bool)
  /// The same, in a field that a selected write has changed.
  case changedField(ByteString, by: ChangeAuthor?)
  case holdsData
  case scalesClaimsAway
  case oldVolumeIsErased(ByteString)
  case replacesNamespace
  /// Its finalizers cannot run before it is replaced.
  case skipsFinalizers([ByteString])
  case unfinishedFinalizers([ByteString])

  // The value.
  case undecodableVolume
  case undecodable
  case unknownFields(Revision)
  case turnsStatusBack
  case forbiddenUpdate([ByteString])
  case revivesCredential
  case unknownKey(ByteString)
  case refusedByStore(ByteString)

  // Its containers.
  case namespaceIsGone(ByteString)
  case namespaceIsTerminating(ByteString)
  case belongsToOtherNamespace
  case namespaceIsEncrypted
  case crdIsGone
  case crdIsTerminating
  case crdHasOtherShape
  case crdLacksVersion(ByteString)

  // A CRD.
  case liveCRDHasOtherShape
  case lacksStoredVersion(ByteString)
  case dropsStoredVersion(ByteString)
  case crdNameIsTaken(ByteString, by: ByteString)

  // What controllers would do.
  case ownerIsGone(ByteString)
  case accountIsGone(ByteString)
  case followsPendingDeletion(of: ByteString)
  case takesAlong([ByteString], includesData: Bool)
  case allocationIsTaken(ByteString)
  case finishesDeletion(of: [ByteString])
  case awaitsFinalizers(of: [ByteString])

  // What others have done during the writes.
  case justCreated
  case justReplaced
  case justGotFinalizer
  case contended(attempts: Int)
  case deletedAfterwards
  case changedAfterwards

  /// - Parameter isUndo: whether the command selects writes, and cannot name further objects.
  package func message(isUndo: Bool) -> ByteString {
    func remedy(_ ofRecover: ByteString) -> ByteString {
      isUndo ? "widen the period or the selection to include its deletion" : ofRecover
    }
    func writer(_ author: ChangeAuthor?) -> ByteString {
      author.map { ByteString($0.description) } ?? "a write outside the selection"
    }

    switch self {
    case .needsAdministrator(let privilege): return privilege.message

    case .hasChanged: return "it exists and has changed; --overwrite replaces it"
    case .isTerminating:
      return "another object has its name, and is being deleted; --overwrite replaces it"
    case .isEmptying:
      return "another one has its name, and is being deleted. To save that one, recover it by its "
        + "name; otherwise repeat the command when it is gone"
    case .nameIsTaken: return "another object has its name; --overwrite replaces it"
    case .changedAgain(let author, let isDeletion):
      return
        "\(writer(author)) has \(isDeletion ? "deleted" : "changed") it since; --overwrite undoes that too"
    case .changedField(let field, let author):
      return "\(writer(author)) has changed \(field) since; --overwrite undoes that too"
    case .holdsData: return "the live object may hold data; --delete-volumes deletes it"
    case .oldVolumeIsErased(let volume):
      return "its old volume \(volume) has been reclaimed, so the live claim has the only data"
    case .replacesNamespace:
      return "the live namespace may be another tenant's; \(Harm.otherNamespace.flag) replaces it"
    case .skipsFinalizers(let names):
      return "the live object would be replaced without running its finalizer \(names.listed). "
        + "Clean up in its operator's place, and add --force"
    case .unfinishedFinalizers(let names):
      return "the live object is terminating, and its finalizer \(names.listed) has not finished. "
        + "Check its operator, and repeat the command; until then \(PastObject.haltFinalizer) "
        + "keeps the object. --force skips the finalizer"
    case .scalesClaimsAway:
      return
        "it would delete the claims of the replicas that it loses; --delete-volumes allows that"

    case .undecodableVolume:
      return
        "it cannot be decoded, and its reclaim policy could erase its data; give --encryption-provider-config"
    case .undecodable:
      return "it cannot be decoded, so its finalizers are unknown; delete it through the API server"
    case .unknownFields(let revision):
      return "it has fields that this release does not know, and would lose them; recover it with "
        + "--revision \(revision) --overwrite"
    case .turnsStatusBack:
      return
        "it has fields that this release does not know, so it can only be written with its old "
        + "status; --force allows that"
    case .forbiddenUpdate(let errors): return "the API forbids that update: \(errors.listed)"
    case .revivesCredential:
      return "tokens that its deletion has revoked would be valid again; "
        + "\(Harm.revivedCredential.flag) allows that"
    case .unknownKey(let key):
      return
        "it cannot be decrypted (\(key)); give an --encryption-provider-config that has its key"
    case .refusedByStore(let reason), .allocationIsTaken(let reason): return reason

    case .namespaceIsGone(let name):
      return "its namespace is gone; " + remedy("recover namespace/\(name)")
    case .namespaceIsTerminating(let name):
      return "its namespace is being deleted; recover namespace/\(name) cancels that"
    case .belongsToOtherNamespace:
      return "it belonged to another namespace of that name, and this one may be another tenant's; "
        + "\(Harm.otherNamespace.flag) allows that"
    case .namespaceIsEncrypted:
      return
        "its encrypted namespace may be another one of that name; give --encryption-provider-config"
    case .crdIsGone: return "its CRD cannot be recovered"
    case .crdIsTerminating: return "its CRD is being deleted; recover the CRD to cancel that"
    case .crdHasOtherShape: return "its CRD now has another kind or scope"
    case .crdLacksVersion(let version):
      return
        "its CRD has dropped the version \(version); add that version with its conversion first"

    case .liveCRDHasOtherShape:
      return "the live CRD has another kind or scope, which its objects need"
    case .lacksStoredVersion(let version):
      return "its status lacks the version \(version), in which objects are stored"
    case .dropsStoredVersion(let version):
      return "it would lose the version \(version), in which objects may be stored"
    case .crdNameIsTaken(let name, let holder): return "crd/\(holder) has its name \"\(name)\""

    case .ownerIsGone(let owner):
      return
        "its owner \(owner) is gone, so it would be collected; a new one of that name counts only in an undo of both"
    case .accountIsGone(let account):
      return "its ServiceAccount is gone, so it would be deleted; "
        + remedy("recover \(account) too")
    case .followsPendingDeletion(let parent):
      return "it would be deleted with \(parent), whose deletion is pending"
    case .takesAlong(let objects, let includesData):
      let flag: ByteString = includesData ? "--delete-volumes" : "--force"
      return "Kubernetes would also delete \(objects.listed); \(flag) allows that"
    case .awaitsFinalizers(let objects):
      return
        "an operator may need it to finalize \(objects.listed); repeat the command when that is gone, or add --force"
    case .finishesDeletion(let objects):
      return "as an operator, it could finish the deletion of \(objects.listed). Recover those "
        + "first, or add --force"

    case .justCreated:
      return "another object with its name was just created; --overwrite replaces it"
    case .justReplaced: return "it was just deleted or replaced; try again"
    case .justGotFinalizer: return "the live object has just got a finalizer; try again"
    case .contended(let attempts): return "others changed it \(attempts) times meanwhile; try again"
    case .deletedAfterwards:
      return
        "it was written, and a controller has deleted it again; stop that controller, and repeat the command"
    case .changedAfterwards:
      return "it was undone, and another client has changed it again; stop that client first"
    }
  }
}

extension RecoveryConflict.Privilege {
  fileprivate var message: ByteString {
    switch self {
    case .boundClaim:
      "a new claim would not get its volume back. Ask an administrator to recover it at once, "
        + "before the volume is erased"
    case .finishedWork:
      "it has finished, and as a new object it would run again; an administrator can recover it"
    case .termination: "only an administrator's undo can stop its deletion"
    case .replacement:
      "the live object would not go at once; delete it, and repeat the command when it is gone"
    case .unknownFields:
      "it has fields that this release does not know; an administrator can recover it"
    }
  }
}

extension [ByteString] {
  private static let listedMax = 10

  /// The first elements, and the number of the others.
  var listed: ByteString {
    let rest: ByteString = count > Self.listedMax ? " and \(count - Self.listedMax) more" : ""
    return prefix(Self.listedMax).joined(separator: ", ") + rest
  }
}
