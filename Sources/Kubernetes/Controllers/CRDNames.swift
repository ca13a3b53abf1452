internal import Primitives

/// Which definitions have which names: in each group a resource and a kind are called so once.
struct CRDNames: Sendable {
  /// A name that a definition has or wants.
  struct Name: Hashable, Sendable {
    var group: String
    var text: String
    /// Whether it is one of a kind and its lists, and not one of a resource.
    var isKind: Bool
  }

  /// By the keys of the definitions: the names that they were given, and their age.
  private var crds: [Bytes: (names: [Name], creation: String)] = [:]
  private var holders: [Name: [Bytes]] = [:]

  /// Notes which names a definition was given.
  /// - Returns: whether it has lost some, which others may now have.
  mutating func set(_ names: [Name], since creation: String, of key: Bytes) -> Bool {
    let old = crds[key]?.names ?? []
    for name in old {
      holders[name]?.removeAll { $0 == key }
      if holders[name]?.isEmpty ?? false { holders[name] = nil }
    }
    for name in names { holders[name, default: []].append(key) }
    crds[key] = names.isEmpty ? nil : (names, creation)
    return !Set(old).subtracting(names).isEmpty
  }

  /// Whether a definition cannot have a name. If two were given the same one, the older one keeps it.
  func isTaken(_ name: Name, for key: Bytes) -> Bool {
    let others = (holders[name] ?? []).filter { $0 != key }
    guard let own = crds[key], own.names.contains(name) else { return !others.isEmpty }
    return others.contains { other in
      guard let creation = crds[other]?.creation else { return false }
      return creation == own.creation ? isOrdered(other, before: key) : creation < own.creation
    }
  }
}
