package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// One write to an object, and whether it is the work of a controller (ADR 39).
///
/// Behind a kube-apiserver and in a mirror, no write has the name of its user. The object's
/// `managedFields` and its owners then decide. In doubt, a write counts as a person's.
package struct PastWrite: Sendable {
  package enum Kind: Sendable {
    /// Also the write that puts another object in the place of one, or that ends its termination.
    case creation
    case modification
    /// The write that removes an object, or that starts its termination.
    case deletion
    /// A write to an object that is terminating, or its removal.
    case finalization
  }

  /// The cases are in the order of their certainty that no person is behind a write.
  package enum Writer: Comparable, Sendable {
    /// A person, or a tool of theirs such as Helm or Flux.
    case person
    /// It is what a controller would do, but a person can leave the same traces.
    case presumedController
    case controller
  }

  package let type: ResourceType
  package let old: Value?
  package let new: Value?
  /// Nil if it is not recorded, or may be a kube-apiserver.
  private let author: ChangeAuthor?

  /// Nil stands for an object that does not exist.
  package init(_ type: ResourceType, from old: Value?, to new: Value?, by author: ChangeAuthor?) {
    self.type = type
    self.old = old
    self.new = new
    self.author = author?.isEtcdClient == true ? nil : author
  }

  package var kind: Kind {
    let before = old.flatMap(Self.living)
    guard let after = new.flatMap(Self.living) else {
      return before == nil ? .finalization : .deletion
    }
    let isSameObject = before?.string("metadata", "uid") == after.string("metadata", "uid")
    return isSameObject ? .modification : .creation
  }

  package var changesOnlyStatus: Bool {
    guard let old, let new else { return false }
    return Self.content(of: old) == Self.content(of: new)
  }

  package var isControllerWork: Bool { writer != .person }

  package var writer: Writer {
    guard let object = new ?? old, !type.isEvent, !type.isA(.leases) else { return .controller }
    if let author {
      if ClientName.isControlPlane(author) { return .controller }
      if ClientName.isHuman(author) { return isSideEffect ? .controller : .person }
    }

    switch kind {
    case .finalization: return .controller
    case .modification: return writer(ofChangeTo: object)
    // No controller brings these back, so their loss must not pass for routine.
    case .deletion where holdsDataOrIdentity(object): return .person
    case .creation, .deletion: return isMadeByController(object) ? .controller : .person
    }
  }

  /// Returns an object without its status, and without the metadata that changes with each write.
  package static func content(of object: Value) -> Value {
    object.with("status", nil).withMetadata { metadata in
      metadata["generation"] = nil
      metadata["managedFields"] = nil
      metadata["resourceVersion"] = nil
    }
  }

  /// Whether an entry of `managedFields` is that of the control plane, or of a program that writes
  /// the status or the scale.
  package static func isOfController(_ entry: Value) -> Bool {
    ClientName.isControlPlane(manager: entry.string("manager"))
      || !entry.string("subresource").isEmpty && !isInteractive(entry)
  }

  private static func isInteractive(_ entry: Value) -> Bool {
    ClientName.isInteractive(manager: entry.string("manager"))
  }

  private static func living(_ object: Value) -> Value? {
    Value.isMissing(object[path: "metadata", "deletionTimestamp"]) ? object : nil
  }

  // MARK: Modifications

  /// Whether the server makes the write in the name of a user who writes another object.
  private var isSideEffect: Bool {
    type.qualifiedName == "ipaddresses.networking.k8s.io"
      || type.isA(.resourceQuotas) && changesOnlyStatus
  }

  private func writer(ofChangeTo object: Value) -> Writer {
    guard let old, !changesOnlyStatus else { return .controller }
    let byFields = Self.writer(
      from: Self.content(of: old), to: Self.content(of: object), FieldOwners(of: old),
      FieldOwners(of: object))
    if byFields != .person { return byFields }

    if renewedEntries.contains(where: Self.isInteractive) { return .person }
    if changesOnlyLifetime { return .controller }
    let isOperated = hasController(object) && !changedEntries.contains(where: Self.isInteractive)
    return isOperated ? .presumedController : .person
  }

  /// Judges by the owners of the changed fields. Unlike the times in `managedFields`, that also holds
  /// for several writes that are seen as one.
  private static func writer(
    from old: Value?, to new: Value?, _ before: FieldOwners, _ after: FieldOwners
  ) -> Writer {
    if old == new { return .controller }
    let owners = new == nil ? before : after
    let names = Set([old, new].flatMap { $0?.object?.members.map(\.name) ?? [] })
    if names.isEmpty || owners.haveWholeValue {
      // Anyone can remove a field, and leaves no trace of it.
      return new == nil && owners.writer == .controller ? .presumedController : owners.writer
    }

    let writers = names.map { writer(from: old?[$0], to: new?[$0], before[$0], after[$0]) }
    return writers.min() ?? .person
  }

  /// Whether only finalizers and owner references change.
  private var changesOnlyLifetime: Bool {
    func rest(_ object: Value?) -> Value? {
      object.map(Self.content)?.withMetadata { metadata in
        metadata["finalizers"] = nil
        metadata["ownerReferences"] = nil
      }
    }
    return rest(old) == rest(new)
  }

  private var changedEntries: [Value] {
    let before = old?.list("metadata", "managedFields") ?? []
    return (new?.list("metadata", "managedFields") ?? []).filter { !before.contains($0) }
  }

  /// The entries of `managedFields` that are new, or have a new time.
  private var renewedEntries: [Value] {
    let stamps = (old?.list("metadata", "managedFields") ?? []).map { $0.with("fieldsV1", nil) }
    return changedEntries.filter { !stamps.contains($0.with("fieldsV1", nil)) }
  }

  // MARK: Creations and deletions

  private func hasController(_ object: Value) -> Bool {
    object.list("metadata", "ownerReferences").contains { $0["controller"] == true }
  }

  private func isMadeByController(_ object: Value) -> Bool {
    let creators = object.list("metadata", "managedFields").filter { $0["subresource"] == nil }
    let isProvisioned =
      object[path: "metadata", "annotations", "pv.kubernetes.io/provisioned-by"] != nil
    // Keelson installs the kinds of its jobs, and creates their default objects.
    let isKeelsons =
      object[path: "metadata", "annotations", "keelson.dev/manifest"] != nil
      || type.group == "keelson.dev" && creators.isEmpty
    return isKeelsons || hasController(object) || RuntimeState.isAutomatic(object, type)
      || type.isVolume && isProvisioned
      || !creators.isEmpty && creators.allSatisfy(Self.isOfController)
  }

  private func holdsDataOrIdentity(_ object: Value) -> Bool {
    // The reclaim policy of a volume acts by itself once the claim has gone.
    if type.isVolume {
      return object.string("status", "phase") != "Released"
        || object.string("spec", "persistentVolumeReclaimPolicy") == "Retain"
    }
    let others: [ResourceType] = [.secrets, .configMaps, .serviceAccounts, .services]
    return type.holdsData || others.contains(where: type.isA)
  }
}
