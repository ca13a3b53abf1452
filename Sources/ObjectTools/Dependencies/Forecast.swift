package import KeelsonPrimitives
package import KeelsonSerialization

/// What becomes of each object of a graph, once all controllers and finalizers have finished.
package struct Forecast: Sendable {
  package enum Change: Sendable {
    /// A deletion through the API, with background propagation.
    case delete(Bytes)
    /// A creation or an update. With another UID, controllers take it for the old object's deletion.
    case write(StoredRecord)
  }

  package enum Fate: Hashable, Sendable {
    case stays
    case deleted(Deletion)
    /// It depends on a value that cannot be decoded, or on a race between controllers.
    case unknown(Deletion)
  }

  /// The objects after the changes, with those that are deleted.
  package private(set) var graph: DependencyGraph
  private var certain = Cascade(assumesWorst: false)
  private var possible = Cascade(assumesWorst: true)

  /// Finds the deletions that are already under way. Cost: O(size of the graph).
  init(_ graph: DependencyGraph) {
    self.graph = graph
    certain.start(in: graph)
    possible.start(in: graph)
  }

  package func fate(of key: Bytes) -> Fate {
    if let deletion = certain.deletions[key] { return .deleted(deletion) }
    return possible.deletions[key].map(Fate.unknown) ?? .stays
  }

  /// Returns how an object is deleted, if that is certain.
  package func deletion(of key: Bytes) -> Deletion? { certain.deletions[key] }

  /// The objects that controllers delete, or may delete, because of the changes. They are in key order.
  package var consequences: [DependencyNode] {
    let keys = Set(certain.deletions.keys).union(possible.deletions.keys).filter { key in
      (certain.deletions[key] ?? possible.deletions[key])?.isConsequence == true
    }
    return keys.sorted { isOrdered($0, before: $1) }.compactMap { graph.nodes[$0] }
  }

  /// Makes the changes of one transaction, and lets the controllers finish.
  ///
  /// Cost: O(objects that depend on the changed ones).
  /// - Returns: the keys of the objects that controllers are certain to delete because of it.
  @discardableResult
  package mutating func apply(_ changes: [Change]) -> [Bytes] {
    var keys: [Bytes] = []
    for change in changes {
      switch change {
      case .delete(let key):
        graph.nodes[key]?.orphansDependents = false
        certain.noteDeletion(of: key)
        possible.noteDeletion(of: key)
        keys.append(key)

      case .write(let record):
        let old = graph.nodes[record.key]
        graph.insert(record)
        guard let new = graph.nodes[record.key] else { continue }
        certain.noteWrite(of: new, over: old)
        possible.noteWrite(of: new, over: old)
        keys.append(record.key)
      }
    }

    possible.settle(after: keys, in: graph)
    return certain.settle(after: keys, in: graph).filter {
      certain.deletions[$0]?.isConsequence == true
    }
  }
}

/// How an object comes to be deleted.
package struct Deletion: Hashable, Sendable {
  package enum Cause: Hashable, Sendable {
    /// A client has deleted the object itself.
    case request
    /// What it depends on does not exist.
    case lacks(Dependency)
    /// What it depends on is deleted or replaced.
    case follows(Dependency)
  }

  package var cause: Cause
  /// The key of the object with which the chain of deletions starts.
  package var origin: Bytes
  /// Whether it happens even if the changes delete and replace nothing.
  package var isPending: Bool

  /// The dependency through which another object's deletion reaches this one.
  package var through: Dependency? {
    if case .follows(let dependency) = cause { dependency } else { nil }
  }

  var isConsequence: Bool { !isPending && cause != .request }
}
