internal import KeelsonPrimitives

/// Tracks the accepted names of CRDs. Resource names and kind names must each be unique within an API group.
struct CRDNames: Sendable {
  struct Name: Hashable, Sendable {
    var group: ByteString
    var text: ByteString
    /// True for `kind` and `listKind`, false for resource names.
    var isKind: Bool
  }

  /// The accepted names and the creation timestamp, by CRD key.
  private var crds: [Bytes: (names: [Name], creation: ByteString)] = [:]
  /// The CRDs that have each name, in the order in which they were seen to get it.
  private var holders: [Name: [Bytes]] = [:]

  /// The CRDs that wait for each name, and the names that each CRD waits for.
  private var waiters: [Name: Set<Bytes>] = [:]
  private var awaited: [Bytes: [Name]] = [:]

  mutating func wait(for names: [Name], _ key: Bytes) {
    awaited[key, default: []] += names
    for name in names { waiters[name, default: []].insert(key) }
  }

  mutating func stopWaiting(_ key: Bytes) {
    for name in awaited.removeValue(forKey: key) ?? [] {
      waiters[name]?.remove(key)
      if waiters[name]?.isEmpty ?? false { waiters[name] = nil }
    }
  }

  /// Records a CRD's accepted names. Returns the CRDs that wait for a name which it released, in key order.
  mutating func set(_ names: [Name], since creation: ByteString, of key: Bytes) -> [Bytes] {
    let old = crds[key]?.names ?? []
    let released = Set(old).subtracting(names)
    for name in old where released.contains(name) {
      holders[name]?.removeAll { $0 == key }
      if holders[name]?.isEmpty ?? false { holders[name] = nil }
    }
    for name in names where holders[name]?.contains(key) != true {
      holders[name, default: []].append(key)
    }
    crds[key] = names.isEmpty ? nil : (names, creation)
    return released.flatMap { waiters[$0] ?? [] }.sorted { isOrdered($0, before: $1) }
  }

  /// Whether another CRD holds the name. If two were granted the same name, the older one keeps it.
  func isTaken(_ name: Name, for key: Bytes) -> Bool {
    let others = (holders[name] ?? []).filter { $0 != key }
    guard let own = crds[key], own.names.contains(name) else { return !others.isEmpty }
    // Timestamps have whole seconds, so they may not show which CRD came first.
    let earlier = (holders[name] ?? []).prefix { $0 != key }
    return others.contains { other in
      guard let creation = crds[other]?.creation else { return false }
      return creation == own.creation ? earlier.contains(other) : creation < own.creation
    }
  }
}
