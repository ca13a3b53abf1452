internal import KeelsonPrimitives
internal import KeelsonRegistry

/// Tracks the accepted names of CRDs. Resource names and kind names must each be unique within an API group.
struct CRDNames: Sendable {
  /// Creation times have whole seconds, so the first revision that was seen decides between equal ones.
  typealias Age = (creation: ByteString, revision: Revision)

  /// The accepted names and the age, by CRD key.
  private var crds: [Bytes: (names: [CRDName], age: Age)] = [:]
  private var holders: [CRDName: [Bytes]] = [:]

  /// The CRDs that wait for each name, and the names that each CRD waits for.
  private var waiters: [CRDName: Set<Bytes>] = [:]
  private var awaited: [Bytes: [CRDName]] = [:]

  mutating func wait(for names: [CRDName], _ key: Bytes) {
    awaited[key, default: []] += names
    for name in names { waiters[name, default: []].insert(key) }
  }

  mutating func stopWaiting(_ key: Bytes) {
    for name in awaited.removeValue(forKey: key) ?? [] {
      waiters[name]?.remove(key)
      if waiters[name]?.isEmpty ?? false { waiters[name] = nil }
    }
  }

  /// Records a CRD's accepted names. Returns the CRDs that wait for a name which it released, or hold
  /// one which it gained, in key order.
  mutating func set(_ names: [CRDName], since age: Age, of key: Bytes) -> [Bytes] {
    let old = crds[key]?.names ?? []
    for name in old {
      holders[name]?.removeAll { $0 == key }
      if holders[name]?.isEmpty ?? false { holders[name] = nil }
    }
    let rivals = Set(names).subtracting(old).flatMap { holders[$0] ?? [] }
    for name in names { holders[name, default: []].append(key) }

    let known = crds[key].flatMap { $0.age.creation == age.creation ? $0.age : nil }
    crds[key] = names.isEmpty ? nil : (names, known ?? age)
    let unblocked = Set(old).subtracting(names).flatMap { waiters[$0] ?? [] }
    return (unblocked + rivals).sorted { isOrdered($0, before: $1) }
  }

  /// Whether another CRD holds the name. If two were granted the same name, the older one keeps it.
  func isTaken(_ name: CRDName, for key: Bytes) -> Bool {
    let others = (holders[name] ?? []).filter { $0 != key }
    guard let own = crds[key], own.names.contains(name) else { return !others.isEmpty }
    return others.contains { other in
      guard let age = crds[other]?.age else { return false }
      return age == own.age ? isOrdered(other, before: key) : age < own.age
    }
  }
}
