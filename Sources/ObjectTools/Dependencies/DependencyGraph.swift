package import KeelsonAPIMachinery
package import KeelsonPrimitives
package import KeelsonSerialization

/// Some stored objects, and what each depends on (ADR 38). It does no I/O.
///
/// A key that has not been read counts as an object that stays. So a partial graph can miss a
/// deletion, but never predicts one that does not happen.
package struct DependencyGraph: Sendable {
  package let table: ResourceTable
  package internal(set) var nodes: [Bytes: DependencyNode] = [:]
  /// The keys that are known to hold no object.
  private(set) var absent: Set<Bytes> = []
  /// The keys of the objects that depend on each key.
  private var dependentKeys: [Bytes: Set<Bytes>] = [:]

  package init(_ table: ResourceTable) { self.table = table }

  /// Creates a graph from objects and all that they depend on. What the records lack is absent.
  package init(complete records: some Sequence<StoredRecord>, _ table: ResourceTable) {
    self.init(table)
    for record in records {
      insert(record)
    }
    absent = Set(dependentKeys.keys.filter { nodes[$0] == nil })
  }

  // MARK: Building

  /// Adds an object, in place of any other at its key.
  package mutating func insert(_ record: StoredRecord) {
    guard let node = DependencyNode(record, table) else { return }
    remove(record.key)
    nodes[record.key] = node
    for key in node.dependencies.compactMap(\.key) {
      dependentKeys[key, default: []].insert(record.key)
    }
  }

  /// Notes that a key holds no object.
  package mutating func insertAbsence(at key: Bytes) {
    remove(key)
    absent.insert(key)
  }

  /// Forgets what is known about a key.
  package mutating func remove(_ key: Bytes) {
    absent.remove(key)
    for parent in nodes.removeValue(forKey: key)?.dependencies.compactMap(\.key) ?? [] {
      dependentKeys[parent]?.remove(key)
      if dependentKeys[parent]?.isEmpty == true {
        dependentKeys[parent] = nil
      }
    }
  }

  package func hasRead(_ key: Bytes) -> Bool { nodes[key] != nil || absent.contains(key) }

  // MARK: Queries

  /// Returns what controllers delete, if these changes are made in one transaction.
  package func forecast(after changes: [Forecast.Change] = []) -> Forecast {
    var forecast = Forecast(self)
    forecast.apply(changes)
    return forecast
  }

  /// Returns the objects that name a key in one of their dependencies, in key order.
  package func dependents(of key: Bytes) -> [DependencyNode] {
    (dependentKeys[key] ?? []).sorted { isOrdered($0, before: $1) }.compactMap { nodes[$0] }
  }

  /// Selects the dependencies that a search follows. `parent` is the object that is depended on.
  package typealias Filter = (_ dependency: Dependency, _ parent: DependencyNode) -> Bool

  /// Returns the keys of the objects that depend on the roots, at any depth.
  ///
  /// They need not go with the roots, because they may have other owners. A root need not be in the
  /// graph, and is in the result only if it depends on a root.
  package func descendants(of roots: [DependencyNode], following isFollowed: Filter) -> Set<Bytes> {
    var found: Set<Bytes> = []
    var pending = roots
    while let parent = pending.popLast() {
      for node in dependents(of: parent.key) where !found.contains(node.key) {
        guard node.dependencies.contains(where: { $0.key == parent.key && isFollowed($0, parent) })
        else { continue }
        found.insert(node.key)
        pending.append(node)
      }
    }
    return found
  }

  /// Returns the objects that some others depend on, at any depth. Each value is one of those others.
  package func ancestors(of keys: [Bytes], following isFollowed: Filter) -> [Bytes: DependencyNode]
  {
    var found: [Bytes: DependencyNode] = [:]
    var pending = keys.compactMap { nodes[$0] }.map { (node: $0, root: $0) }
    while let (node, root) = pending.popLast() {
      for dependency in node.dependencies {
        guard let parent = dependency.key.flatMap({ nodes[$0] }), found[parent.key] == nil,
          dependency.accepts(uid: parent.uid), isFollowed(dependency, parent)
        else { continue }
        found[parent.key] = root
        pending.append((parent, root))
      }
    }
    return found
  }
}
