internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The garbage collector's graph of owners and dependents. It takes about 400 bytes per dependent.
struct DependentIndex: Sendable {
  struct Reference: Hashable, Sendable {
    /// The owner's storage key.
    var owner: Bytes
    var uid: ByteString
    var blocksOwnerDeletion: Bool
  }

  /// The dependents of one owner UID.
  private struct Group: Sendable {
    var uid: ByteString
    /// The owner's cached state; nil until the owner has been read.
    var state: OwnerState?
    /// Maps each dependent's key to its `blockOwnerDeletion`.
    var dependents: [Bytes: Bool] = [:]
    /// The number of dependents that block the owner's deletion.
    var blocking = 0
  }

  /// The dependents by owner key, grouped by owner UID. A key usually has a single group.
  private var groups: [Bytes: [Group]] = [:]
  private var references: [Bytes: [Reference]] = [:]

  /// Whether the key is an owner or a dependent.
  func names(_ key: Bytes) -> Bool { references[key] != nil || groups[key] != nil }

  func references(of dependent: Bytes) -> [Reference] { references[dependent] ?? [] }

  /// Whether an owner of the object is known to be terminating or gone.
  func hasDepartedOwner(_ dependent: Bytes) -> Bool {
    references(of: dependent).contains { reference in
      (groups[reference.owner]?.first { $0.uid == reference.uid }?.state ?? .present) != .present
    }
  }

  /// Replaces an object's owner references, and returns the keys to reconcile: owners that are unread or now unblocked,
  /// and the object itself if an owner is terminating or gone.
  mutating func set(_ new: [Reference], of dependent: Bytes) -> [Bytes] {
    let old = references[dependent] ?? []
    // Duplicate references to one owner count once.
    var owners: Set<[Bytes]> = []
    let new = new.filter { owners.insert([$0.owner, Bytes($0.uid.utf8)]).inserted }
    if old == new { return [] }
    var affected: [Bytes] = []
    let (before, after) = (Set(old), Set(new))
    for reference in old where !after.contains(reference) {
      if remove(dependent, from: reference) { affected.append(reference.owner) }
    }
    for reference in new where !before.contains(reference) {
      switch insert(dependent, into: reference) {
      case nil: affected.append(reference.owner)
      case .present?: break
      case .foregroundDeleting?, .orphaning?, .gone?: affected.append(dependent)
      }
    }
    references[dependent] = new.isEmpty ? nil : new.map(shared)
    return affected
  }

  /// Returns an equal reference that shares the index's key and UID storage.
  private func shared(_ reference: Reference) -> Reference {
    guard let index = groups.index(forKey: reference.owner),
      let group = groups[index].value.first(where: { $0.uid == reference.uid })
    else { return reference }
    return Reference(
      owner: groups[index].key, uid: group.uid, blocksOwnerDeletion: reference.blocksOwnerDeletion)
  }

  /// Removes a dependent from an owner, and returns whether that may unblock the owner's deletion.
  private mutating func remove(_ dependent: Bytes, from reference: Reference) -> Bool {
    guard let index = groups[reference.owner]?.firstIndex(where: { $0.uid == reference.uid }),
      let isBlocking = groups[reference.owner]?[index].dependents.removeValue(forKey: dependent)
    else { return false }
    if isBlocking { groups[reference.owner]?[index].blocking -= 1 }
    guard let group = groups[reference.owner]?[index] else { return false }
    if group.dependents.isEmpty {
      groups[reference.owner]?.remove(at: index)
      if groups[reference.owner]?.isEmpty ?? false { groups[reference.owner] = nil }
    }
    return group.state == .foregroundDeleting && group.blocking == 0
      || group.state == .orphaning && group.dependents.isEmpty
  }

  /// Adds a dependent to an owner, and returns the owner's cached state.
  private mutating func insert(_ dependent: Bytes, into reference: Reference) -> OwnerState? {
    var index = groups[reference.owner]?.firstIndex { $0.uid == reference.uid }
    if index == nil {
      groups[reference.owner, default: []].append(Group(uid: reference.uid))
      index = (groups[reference.owner]?.count ?? 1) - 1
    }
    guard let index else { return nil }
    groups[reference.owner]?[index].dependents[dependent] = reference.blocksOwnerDeletion
    if reference.blocksOwnerDeletion { groups[reference.owner]?[index].blocking += 1 }
    return groups[reference.owner]?[index].state
  }

  /// Whether the cached state of an owner differs from the state that `metadata` implies.
  func hasStaleState(of owner: Bytes, _ metadata: ObjectMetadata?) -> Bool {
    groups[owner]?.contains { $0.state != OwnerState(of: $0.uid, metadata) } ?? false
  }

  /// Updates an owner's cached state, and returns the dependents to reconcile in key order.
  mutating func update(_ owner: Bytes, _ metadata: ObjectMetadata?) -> [Bytes] {
    var affected: [Bytes] = []
    for index in groups[owner]?.indices ?? 0..<0 {
      guard let group = groups[owner]?[index] else { continue }
      let state = OwnerState(of: group.uid, metadata)
      if group.state == state { continue }
      groups[owner]?[index].state = state
      if state != .present { affected += group.dependents.keys }
    }
    return affected.sorted { isOrdered($0, before: $1) }
  }

  /// Returns the number of an owner's dependents, and how many of them block foreground deletion.
  func count(of owner: Bytes, uid: ByteString) -> (all: Int, blocking: Int) {
    let group = groups[owner]?.first { $0.uid == uid }
    return (group?.dependents.count ?? 0, group?.blocking ?? 0)
  }

  /// The maximum number of ancestors that the cycle search visits before it assumes that there is no cycle.
  private static let ancestorsMax = 1_000

  /// Whether an object owns itself through blocking references, which would deadlock foreground deletion.
  func isInCycle(_ object: Bytes) -> Bool {
    var ancestors = [object]
    var seen: Set<Bytes> = []
    var index = 0
    while index < ancestors.count, index < Self.ancestorsMax {
      for reference in references(of: ancestors[index]) where reference.blocksOwnerDeletion {
        if reference.owner == object { return true }
        if seen.insert(reference.owner).inserted { ancestors.append(reference.owner) }
      }
      index += 1
    }
    return false
  }
}

/// The state of an owner as its dependents see it.
enum OwnerState: Hashable, Sendable {
  case present
  /// The owner is terminating and waits for its dependents to be deleted.
  case foregroundDeleting
  /// The owner is terminating and its dependents are to be orphaned.
  case orphaning
  case gone

  /// Derives the state of the owner with `uid` from the metadata of the object now at its key, if any.
  init(of uid: ByteString, _ metadata: ObjectMetadata?) {
    guard let metadata, metadata.uid == uid else {
      self = .gone
      return
    }
    if !metadata.isDeleted {
      self = .present
    } else if metadata.finalizers.contains(GarbageCollector.orphan) {
      self = .orphaning
    } else {
      self =
        metadata.finalizers.contains(GarbageCollector.foreground) ? .foregroundDeleting : .present
    }
  }
}
