internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Kustomizations and HelmReleases that wait for each other, so that Flux applies none of them.
struct DependencyCycle {
  private struct Edge {
    var target: ObjectName
    /// The entry of `dependsOn`; nil if a Kustomization with `wait` waits for what it applies.
    var reference: Reference?
  }

  /// An entry of `dependsOn` in the input that is part of the cycle.
  let reference: Reference
  let message: ByteString

  static func all(in objects: [RenderedObject], concerning input: Input) -> [DependencyCycle] {
    let edges = blockedEdges(edges(among: objects))
    var cycles: [DependencyCycle] = []
    var visited: Set<ObjectName> = []

    // Each blocked object waits for another one, so any path ends in a cycle.
    for start in edges.keys.sorted(by: { $0.title < $1.title }) {
      var path: [(from: ObjectName, edge: Edge)] = []
      var current = start
      while visited.insert(current).inserted, let edge = edges[current]?.first {
        path.append((current, edge))
        current = edge.target
      }
      let cycle = Array(path.drop { $0.from != current })
      guard
        let first = cycle.firstIndex(where: {
          ($0.edge.reference?.owner).map(input.concerns) == true
        }),
        let reference = cycle[first].edge.reference
      else { continue }

      let steps: [ByteString] = (cycle[first...] + cycle[..<first]).map { _, edge in
        let verb = edge.reference == nil ? "has wait: true and applies" : "depends on"
        return "\(verb) \(edge.target.title)"
      }
      let chain = steps.joined(separator: ", which ")
      let message: ByteString =
        "\(reference.field): this is a dependency cycle: \(cycle[first].from.title) \(chain)"
      cycles.append(DependencyCycle(reference: reference, message: message))
    }
    return cycles
  }

  private static func edges(among objects: [RenderedObject]) -> [ObjectName: [Edge]] {
    var edges: [ObjectName: [Edge]] = [:]
    for object in objects {
      guard let name = ObjectName(of: object.value), name.isOfFlux else { continue }

      // These are the first references. With `readyExpr`, a dependency need not be ready.
      let dependencies = zip(
        object.value.list("spec", "dependsOn"), Reference.all(in: object))
      for (entry, reference) in dependencies
      where entry["readyExpr"] == nil && reference.target.kind == name.kind {
        edges[name, default: []].append(
          Edge(target: reference.target, reference: reference))
      }

      // Flux keeps a Kustomization that applies itself from waiting for itself.
      if let sync = object.appliedBy, sync.flux?.waits == true, sync.destination == nil,
        let parent = ObjectName(of: sync.object.value), parent != name
      {
        edges[parent, default: []].append(Edge(target: name))
      }
    }
    return edges
  }

  /// Returns the edges between the objects that can never become ready.
  private static func blockedEdges(_ edges: [ObjectName: [Edge]]) -> [ObjectName: [Edge]] {
    var remaining = edges.mapValues(\.count)
    var waiting: [ObjectName: [ObjectName]] = [:]
    for (name, own) in edges {
      for edge in own {
        waiting[edge.target, default: []].append(name)
      }
    }

    var ready = waiting.keys.filter { edges[$0] == nil }
    while let name = ready.popLast() {
      for other in waiting[name] ?? [] {
        remaining[other]? -= 1
        if remaining[other] == 0 { ready.append(other) }
      }
    }
    let blocked = Set(remaining.filter { $0.value > 0 }.keys)
    return edges.filter { blocked.contains($0.key) }
      .mapValues { $0.filter { blocked.contains($0.target) } }
  }
}
