internal import KeelsonPrimitives

/// Follows deletions through a graph, as the controllers do.
struct Cascade: Sendable {
  /// Whether every race and every value that cannot be decoded leads to a deletion.
  let assumesWorst: Bool
  private(set) var deletions: [Bytes: Deletion] = [:]
  /// The UIDs that each key has lost to a replacement. Nil stands for one that could not be read.
  private var replacedUIDs: [Bytes: Set<ByteString?>] = [:]
  /// For each object, how many of its first owners no longer hold it. Without this, the cost would
  /// be quadratic in the number of an object's owners.
  private var lostOwnerCounts: [Bytes: Int] = [:]

  /// What has become of one dependency.
  private enum Link {
    case holds
    /// The owner goes, but orphans its dependents.
    case released
    case lost(Deletion)
  }

  init(assumesWorst: Bool) { self.assumesWorst = assumesWorst }

  mutating func start(in graph: DependencyGraph) {
    // Each object is judged alone first, so that its own cause comes before an inherited one.
    var origins: [Bytes: Deletion] = [:]
    for (key, node) in graph.nodes {
      let mayBeTerminating = node.isTerminating || assumesWorst && node.uid == nil
      origins[key] =
        mayBeTerminating
        ? Deletion(cause: .request, origin: key, isPending: true) : deletion(of: node, in: graph)
    }

    deletions = origins
    settle(after: origins.keys.sorted { isOrdered($0, before: $1) }, in: graph)
  }

  mutating func noteDeletion(of key: Bytes) {
    deletions[key] = Deletion(cause: .request, origin: key, isPending: false)
  }

  mutating func noteWrite(of new: DependencyNode, over old: DependencyNode?) {
    let isSameObject = old?.uid != nil && old?.uid == new.uid
    if let old, !isSameObject {
      replacedUIDs[new.key, default: []].insert(old.uid)
    }

    if !new.isTerminating {
      deletions[new.key] = nil
    } else if !isSameObject || old?.isTerminating == false {
      noteDeletion(of: new.key)
    }
  }

  /// Deletes what has lost a dependency through the changes of some keys, and returns those objects.
  @discardableResult
  mutating func settle(after changed: [Bytes], in graph: DependencyGraph) -> [Bytes] {
    // A write can bring an owner back.
    lostOwnerCounts = [:]
    var deleted: [Bytes] = []
    var candidates = changed.compactMap { graph.nodes[$0] }
    for key in changed where deletions[key] != nil || replacedUIDs[key] != nil {
      candidates += graph.dependents(of: key)
    }

    while !candidates.isEmpty {
      var next: [DependencyNode] = []
      for node in candidates where deletions[node.key] == nil {
        guard let deletion = deletion(of: node, in: graph) else { continue }
        deletions[node.key] = deletion
        deleted.append(node.key)
        next += graph.dependents(of: node.key)
      }
      candidates = next
    }
    return deleted
  }

  private mutating func deletion(of node: DependencyNode, in graph: DependencyGraph) -> Deletion? {
    var links = node.requirements.map { link($0, of: node, in: graph) }
    if hasLostAllOwners(node, in: graph) {
      links = node.owners.map { link($0, of: node, in: graph) } + links
    }
    let reasons = links.compactMap { link -> Deletion? in
      if case .lost(let deletion) = link { deletion } else { nil }
    }

    // The most informative reason wins: a change, then another deletion, then an absence.
    return reasons.first { !$0.isPending } ?? reasons.first { $0.through != nil } ?? reasons.first
  }

  private mutating func hasLostAllOwners(_ node: DependencyNode, in graph: DependencyGraph) -> Bool
  {
    if node.owners.isEmpty { return false }
    let remaining = node.owners.dropFirst(lostOwnerCounts[node.key] ?? 0).drop { owner in
      switch link(owner, of: node, in: graph) {
      case .holds: false
      // The object survives only if its other references are removed before this one.
      case .released: assumesWorst
      case .lost: true
      }
    }
    lostOwnerCounts[node.key] = remaining.startIndex
    return remaining.isEmpty
  }

  private func link(_ dependency: Dependency, of node: DependencyNode, in graph: DependencyGraph)
    -> Link
  {
    guard let key = dependency.key else { return .holds }
    if isReplaced(dependency, at: key, in: graph) {
      return .lost(Deletion(cause: .follows(dependency), origin: key, isPending: false))
    }

    let parent = graph.nodes[key]
    if graph.absent.contains(key) || !dependency.accepts(uid: parent?.uid) {
      guard dependency.relation.requiresExistence else { return .holds }
      return .lost(Deletion(cause: .lacks(dependency), origin: node.key, isPending: true))
    }

    guard var deletion = deletions[key] else { return .holds }
    // A deletion that has not started yet may name another propagation policy than the finalizer.
    let isOrphaned =
      parent?.orphansDependents == true && (parent?.isTerminating == true || !assumesWorst)
    if dependency.relation == .owner, isOrphaned { return .released }
    deletion.cause = .follows(dependency)
    return .lost(deletion)
  }

  /// Whether a dependency was lost when another object took its key.
  private func isReplaced(_ dependency: Dependency, at key: Bytes, in graph: DependencyGraph)
    -> Bool
  {
    guard let formerUIDs = replacedUIDs[key] else { return false }
    // The endpoints controller may look up the Service between its deletion and its creation.
    guard let uid = dependency.uid else { return assumesWorst && dependency.relation == .service }
    return uid != graph.nodes[key]?.uid && (formerUIDs.contains(uid) || formerUIDs.contains(nil))
  }
}
