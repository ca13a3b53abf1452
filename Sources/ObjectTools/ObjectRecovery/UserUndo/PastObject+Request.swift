internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A past object as the body of a client's request.
extension PastObject {
  private static let jobs = ResourceType.builtIn("jobs")
  private static let serverFields: [ByteString] = [
    "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation",
    "managedFields", "resourceVersion", "selfLink", "uid",
  ]

  /// Returns the object without what an API server gives to a new one. Nil if it cannot be decoded.
  /// - Parameter successors: the new UIDs of the objects that have returned, by their old ones.
  func bodyOfCreation(successors: [ByteString: ByteString]) -> Value? {
    guard let stored = record.object, record.isWhollyKnown else { return nil }
    var object = stored.renamingOwners(successors).with("status", nil).withMetadata { metadata in
      for field in Self.serverFields {
        metadata[field] = nil
      }
    }
    guard type.isA(Self.jobs), object[path: "spec", "manualSelector"] != true else { return object }

    // The server derives these from the Job's UID.
    object = object.with(path: ["spec", "selector"], nil)
    for label: ByteString in ["controller-uid", "batch.kubernetes.io/controller-uid"] {
      object = object.with(path: ["metadata", "labels", label], nil)
        .with(path: ["spec", "template", "metadata", "labels", label], nil)
    }
    return object
  }

  /// Whether a live object is what a creation from this one would store, and as good.
  func isRecreated(as live: PastObject) -> Bool {
    func content(_ object: PastObject) -> Value? {
      let uids = (object.metadata?.owners ?? []).map { ($0.uid, "" as ByteString) }
      return object.bodyOfCreation(successors: Dictionary(uids) { $1 })
    }
    return !live.record.isTerminating && live.metadata?.uid != metadata?.uid
      && needForIdentity == nil && content(self) != nil && content(self) == content(live)
  }

  /// Returns why it can only come back with its UID or its status, which no client can set.
  var needForIdentity: RecoveryConflict? {
    if volumeKey != nil { return .needsAdministrator(.boundClaim) }

    let status = record.object?["status"] ?? .null
    let hasEnded =
      type.isA(.pods) && ["Succeeded", "Failed"].contains(status.string("phase"))
      || type.isA(Self.jobs)
        && status.list("conditions").contains {
          ["Complete", "Failed"].contains($0.string("type")) && $0["status"] == "True"
        }
    return hasEnded ? .needsAdministrator(.finishedWork) : nil
  }
}

extension Value {
  /// - Parameter successors: the new UIDs, by the old ones.
  func renamingOwners(_ successors: [ByteString: ByteString]) -> Value {
    let owners = list("metadata", "ownerReferences").map { owner in
      successors[owner.string("uid")].map { owner.with("uid", .string($0)) } ?? owner
    }
    return owners.isEmpty ? self : withMetadata { $0["ownerReferences"] = .array(owners) }
  }
}
