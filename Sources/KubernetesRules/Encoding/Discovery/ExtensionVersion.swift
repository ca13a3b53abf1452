internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRequests

/// A group version that an extension API server serves, as discovery shows it.
package struct ExtensionVersion: Hashable, Sendable {
  package let group: ByteString
  package let version: ByteString
  let groupPriority: Int64
  let versionPriority: Int64
  /// The entries of its `APIResourceList`; nil while it is unavailable.
  package var resources: [Value]?
  /// The `hash` in the URL of its OpenAPI v3 document, if it has one.
  package var openAPIHash: ByteString?

  package init(apiServiceSpec spec: Value) {
    (group, version) = (spec.string("group"), spec.string("version"))
    groupPriority = spec.number("groupPriorityMinimum")
    versionPriority = spec.number("versionPriority")
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(group) }

  /// The entry of aggregated discovery, in which subresources are part of their resource.
  var discovery: OrderedValue {
    func names(_ resource: Value) -> [ByteString] {
      resource.string("name").utf8.split(separator: UInt8(ascii: "/"), maxSplits: 1)
        .map { ByteString(decoding: $0) }
    }
    let families = Dictionary(grouping: resources ?? []) { names($0).first ?? "" }
    let entries = families.sorted { $0.key < $1.key }.map { name, family in
      // The custom metrics API has subresources without a resource.
      let main = family.first { names($0).count == 1 } ?? .emptyObject
      let parts = family.filter { names($0).count == 2 }.map {
        OrderedValue.members([("subresource", Self.text(names($0)[1]))] + kindAndVerbs(of: $0))
      }
      let members: [(name: ByteString, value: OrderedValue?)] = [
        ("resource", Self.text(name)),
        ("scope", family[0]["namespaced"] == true ? "Namespaced" : "Cluster"),
        ("singularResource", Self.text(main.string("singularName"))),
        ("shortNames", Self.texts("shortNames", of: main)),
        ("categories", Self.texts("categories", of: main)),
        ("subresources", parts.isEmpty ? nil : .array(parts)),
      ]
      return OrderedValue.members(members + kindAndVerbs(of: main))
    }
    return .members([
      ("version", Self.text(version)), ("resources", entries.isEmpty ? nil : .array(entries)),
      ("freshness", resources == nil ? "Stale" : "Current"),
    ])
  }

  private func kindAndVerbs(of resource: Value) -> [(name: ByteString, value: OrderedValue?)] {
    let kind = ["group", "version", "kind"].map { ($0, Optional(Self.text(resource.string($0)))) }
    return [
      ("responseKind", .members(kind)), ("verbs", Self.texts("verbs", of: resource) ?? .array([])),
    ]
  }

  private static func text(_ text: ByteString) -> OrderedValue { .scalar(.string(text)) }

  /// Drops values of other types, which would make clients reject the discovery of all groups.
  private static func texts(_ field: ByteString, of resource: Value) -> OrderedValue? {
    .texts(resource.list(field).compactMap(\.string))
  }
}

extension ResourceTable {
  /// Returns the served groups together with those of extensions, by descending priority.
  func servedGroups(with extensions: [ExtensionVersion]) -> [(
    name: ByteString, versions: [ByteString]
  )] {
    var groups = servedGroups
    var priorities = Self.groupPriorities
    priorities["apiregistration.k8s.io"] = .max

    for (name, added) in Dictionary(grouping: extensions, by: \.group).sorted(by: {
      $0.key < $1.key
    }) {
      let local = groups.first { $0.name == name }?.versions ?? []
      let versions = (added.map { ($0.versionPriority, $0.version) } + local.map { (100, $0) })
        .sorted { $0.0 == $1.0 ? Self.isPreferred($0.1, $1.1) : $0.0 > $1.0 }
      let priority = added.map(\.groupPriority).reduce(local.isEmpty ? 0 : 1_000, max)
      priorities[name] = priority

      groups.removeAll { $0.name == name }
      let next = groups.firstIndex { (priorities[$0.name] ?? 1_000, name) < (priority, $0.name) }
      groups.insert((name, versions.map(\.1)), at: next ?? groups.endIndex)
    }
    return groups
  }
}
