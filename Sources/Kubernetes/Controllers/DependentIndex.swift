internal import Primitives
internal import Serialization

/// Which objects belong to which, so that nobody has to search for them. Memory: about 400 bytes for each object that
/// belongs to another.
struct DependentIndex: Sendable {
  /// What an object says of one of its owners.
  struct Reference: Hashable, Sendable {
    /// Where the owner lies.
    var owner: Bytes
    /// Which of the objects there it is.
    var uid: String
    /// Whether the owner, if it is deleted in the foreground, waits for the object.
    var blocksOwnerDeletion: Bool
  }

  /// The objects that name one owner.
  private struct Group: Sendable {
    var uid: String
    /// What was last known of the owner; nil as long as nobody has looked.
    var state: OwnerState?
    /// Their keys, and whether the owner waits for them.
    var dependents: [Bytes: Bool] = [:]
    /// How many of them the owner waits for.
    var blocking = 0
  }

  /// By the keys of the owners. Usually all objects that name an owner mean the same one.
  private var groups: [Bytes: [Group]] = [:]
  private var references: [Bytes: [Reference]] = [:]

  /// Whether an object belongs to another, or another to it.
  func names(_ key: Bytes) -> Bool { references[key] != nil || groups[key] != nil }

  /// What an object says of its owners.
  func references(of dependent: Bytes) -> [Reference] { references[dependent] ?? [] }

  /// Notes what an object says of its owners.
  /// - Returns: the objects that have to be looked at for that: owners that nobody knows yet or that may have waited for
  ///   it, and the object itself if an owner of it is about to go.
  mutating func set(_ new: [Reference], of dependent: Bytes) -> [Bytes] {
    let old = references[dependent] ?? []
    // Whoever names an owner twice is one dependent nevertheless.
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

  /// The same reference without memory of its own.
  private func shared(_ reference: Reference) -> Reference {
    guard let index = groups.index(forKey: reference.owner),
      let group = groups[index].value.first(where: { $0.uid == reference.uid })
    else { return reference }
    return Reference(
      owner: groups[index].key, uid: group.uid, blocksOwnerDeletion: reference.blocksOwnerDeletion)
  }

  /// - Returns: whether the owner may have waited for that.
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

  /// - Returns: what is known of the owner.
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

  // MARK: Owners

  /// Whether something else is known of an owner than is the case now.
  func hasStaleState(of owner: Bytes, _ metadata: ObjectMetadata?) -> Bool {
    groups[owner]?.contains { $0.state != OwnerState(of: $0.uid, metadata) } ?? false
  }

  /// Notes what is the case with an owner.
  /// - Returns: the objects for which that makes a difference, in the order of their keys.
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

  /// How many objects belong to one, and for how many of them it waits if it is deleted in the foreground.
  func count(of owner: Bytes, uid: String) -> (all: Int, blocking: Int) {
    let group = groups[owner]?.first { $0.uid == uid }
    return (group?.dependents.count ?? 0, group?.blocking ?? 0)
  }

  /// Owners that are followed upwards from one object. Beyond: it counts as one without a circle.
  private static let ancestorsMax = 1_000

  /// Whether an object belongs to itself, perhaps by way of others, so that all of them would wait for one another.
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

/// What those who belong to an object have to know of it.
enum OwnerState: Hashable, Sendable {
  /// It is there, and they stay.
  case present
  /// It is about to go, and waits for them.
  case foregroundDeleting
  /// It is about to go, and leaves them behind.
  case orphaning
  /// It is not there.
  case gone

  /// - Parameter uid: the identity that they name.
  /// - Parameter metadata: those of the object that lies where they say; nil if there is none.
  init(of uid: String, _ metadata: ObjectMetadata?) {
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
