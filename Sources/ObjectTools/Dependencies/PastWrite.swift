package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// One write to an object, and whether it is the work of a controller (ADR 39).
///
/// In a mirror, and behind a kube-apiserver that is not observed, no write has the name of its user.
/// The object's `managedFields` and its owners then decide. A write counts as a person's only on
/// such evidence.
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
    /// Nothing tells, and no controller brings back what the write has deleted.
    case unknown
    /// An operator or another program. A person's script can leave the same traces.
    case program
    /// The control plane, or routine such as a status.
    case controller

    /// - Parameter entry: one of `managedFields`.
    init(ofEntry entry: Value) {
      let manager = entry.string("manager", or: "unknown")
      // A deploy tool writes the status of its own objects, and scales like an autoscaler.
      let isDeclared = entry["subresource"] == nil && ClientName.isDeployTool(manager: manager)
      if isDeclared || ClientName.isInteractive(manager: manager) {
        self = .person
      } else {
        self = ClientName.isControlPlane(manager: manager) ? .controller : .program
      }
    }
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

  package var isControllerWork: Bool { writer >= .program }

  package var writer: Writer {
    guard let object = new ?? old, !type.isEvent, !type.isA(.leases) else { return .controller }
    if let author {
      if ClientName.isControlPlane(author) { return .controller }
      if ClientName.isHuman(author), !(author.isObserved && isByStatusWriter) {
        return isSideEffect ? .controller : .person
      }
    }
    if kind == .finalization || changesOnlyStatus { return .controller }
    guard let author else { return writer(byTracesIn: object) }
    return author.isObserved
      ? writer(observed: author, of: object) : writer(withServiceAccount: author)
  }

  /// The field managers of people's tools whose entries a write has renewed.
  package var tools: [ByteString] {
    renewedEntries.filter { Writer(ofEntry: $0) == .person }.map { $0.string("manager") }
  }

  /// Returns an object without its status, and without the metadata that changes with each write.
  package static func content(of object: Value) -> Value {
    object.with("status", nil).withMetadata { metadata in
      metadata["generation"] = nil
      metadata["managedFields"] = nil
      metadata["resourceVersion"] = nil
    }
  }

  private static func isInteractive(_ entry: Value) -> Bool {
    ClientName.isInteractive(manager: entry.string("manager"))
  }

  private static func living(_ object: Value) -> Value? {
    Value.isMissing(object[path: "metadata", "deletionTimestamp"]) ? object : nil
  }

  // MARK: Authors and modifications

  /// Whether the server makes the write in the name of a user who writes another object.
  private var isSideEffect: Bool {
    type.qualifiedName == "ipaddresses.networking.k8s.io"
      || type.isA(.resourceQuotas) && changesOnlyStatus
  }

  private func writer(byTracesIn object: Value) -> Writer {
    switch kind {
    case .creation: maker(of: object)
    case .deletion: writer(ofDeletionOf: object)
    case .modification, .finalization: writer(ofChangeTo: object)
    }
  }

  /// Whether its field manager also writes the object's status, as an operator outside the cluster does.
  private var isByStatusWriter: Bool {
    let entries = new?.list("metadata", "managedFields") ?? []
    let managers = entries.filter { $0["subresource"] == "status" }.map { $0.string("manager") }
    // A log merges the later writes of a controller's status into a write.
    let own = changedEntries.filter { changesOnlyStatus || $0["subresource"] != "status" }
    return own.contains { managers.contains($0.string("manager")) }
  }

  /// A program counts as a person only if it is a person's tool. A deletion shows no tool, but Flux
  /// and Argo CD name their accounts like their field managers.
  private func writer(observed author: ChangeAuthor, of object: Value) -> Writer {
    guard kind == .deletion else { return writer(byTracesIn: object) }
    let account = author.user.utf8.reversed().prefix { $0 != UInt8(ascii: ":") }.reversed()
    let isDeployed = ClientName.isDeployTool(manager: ByteString(decoding: Bytes(account)))
    return isDeployed ? .person : .program
  }

  private func writer(withServiceAccount author: ChangeAuthor) -> Writer {
    if isSideEffect || changesOnlyLifetime { return .controller }
    let isDeployed = author.manager != "unknown" && ClientName.isDeployTool(manager: author.manager)
    return isDeployed ? .person : .program
  }

  private func writer(ofChangeTo object: Value) -> Writer {
    guard let old else { return .controller }
    if changesOnlyLifetime, !renewedEntries.contains(where: Self.isInteractive) {
      return .controller
    }
    let byFields = Self.writer(
      from: Self.content(of: old), to: Self.content(of: object), FieldOwners(of: old),
      FieldOwners(of: object))
    if byFields != .person { return byFields }

    let isOperated = hasController(object) && !changedEntries.contains(where: Self.isInteractive)
    return isOperated ? .program : .person
  }

  /// Judges by the owners of the changed fields. Unlike the times in `managedFields`, that also holds
  /// for several writes that are seen as one.
  private static func writer(
    from old: Value?, to new: Value?, _ before: FieldOwners, _ after: FieldOwners
  ) -> Writer {
    if old == new { return .controller }
    let owners = new == nil ? before : after
    let members = [old, new].flatMap { $0?.object?.members.map { "f:" + $0.name } ?? [] }
    let steps = owners.haveWholeValue ? [] : members + before.elementSteps + after.elementSteps

    let writers = Set(steps).compactMap { step -> Writer? in
      let former = FieldOwners.child(of: old, at: step)
      let latter = FieldOwners.child(of: new, at: step)
      return former == latter ? nil : writer(from: former, to: latter, before[step], after[step])
    }
    // Any client can remove a field, and leaves no trace of it.
    return writers.min() ?? (new == nil ? min(owners.writer, .program) : owners.writer)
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

  private func maker(of object: Value) -> Writer {
    let creators = object.list("metadata", "managedFields").filter { $0["subresource"] == nil }
    let isProvisioned =
      object[path: "metadata", "annotations", "pv.kubernetes.io/provisioned-by"] != nil
    // Keelson installs the kinds of its jobs, and creates their default objects.
    let isKeelsons =
      object[path: "metadata", "annotations", "keelson.dev/manifest"] != nil
      || type.group == "keelson.dev" && creators.isEmpty
    if isKeelsons || RuntimeState.isAutomatic(object, type) || type.isVolume && isProvisioned {
      return .controller
    }

    // Only a client of the etcd API writes an object without managers.
    let creator = creators.map(Writer.init(ofEntry:)).min() ?? .person
    return hasController(object) ? max(creator, .program) : creator
  }

  /// A deletion leaves no field manager, so it is taken to be the work of the object's maker.
  private func writer(ofDeletionOf object: Value) -> Writer {
    // The reclaim policy of a volume acts by itself once the claim has gone.
    let isReclaimed =
      type.isVolume && object.string("status", "phase") == "Released"
      && object.string("spec", "persistentVolumeReclaimPolicy") != "Retain"
    if type.holdsData, !isReclaimed { return .person }

    let identities: [ResourceType] = [
      .secrets, .configMaps, .serviceAccounts, .services, .nodes, .roles, .roleBindings,
      .clusterRoles, .clusterRoleBindings,
    ]
    return min(maker(of: object), identities.contains(where: type.isA) ? .unknown : .controller)
  }
}
