public import KeelsonPrimitives

/// An operation on keys. etcd permissions distinguish only reads and writes; an external authorizer needs more detail.
public enum KeyUse: Hashable, Sendable {
  case read
  case watch
  /// Compares a key's revision as a precondition for writing the same key.
  case condition
  /// Writes one key.
  /// - Parameter isThere: whether the key already exists, or nil if unknown.
  /// - Parameter value: the new value, or nil if the value is unchanged.
  case write(isThere: Bool?, value: Bytes?)
  /// Deletes keys, directly or through a lease.
  case delete

  var isReading: Bool {
    switch self {
    case .read, .watch, .condition: true
    case .write, .delete: false
    }
  }
}

/// An external authorizer, such as Kubernetes RBAC, that replaces etcd permissions for one caller in one key range.
public protocol KeyAuthorizer: Sendable {
  /// The key range that this authorizer governs.
  var keys: KeyRange { get }

  /// Returns whether the caller may perform `use` on `keys`, or nil if that cannot be decided yet. May be called with
  /// the store lock held.
  func allows(_ use: KeyUse, of keys: KeyRange) -> Bool?
}

/// Creates a `KeyAuthorizer` for each caller from cached authorization rules, such as RBAC roles and bindings.
public protocol KeyAuthorizerSource: Sendable {
  /// The key range that the authorizers govern.
  var keys: KeyRange { get }

  /// Returns whether the cached authorization rules include all changes up to `revision`. Returns false if a refresh
  /// may be slow. Cheap enough for an event loop.
  func isUpToDate(through revision: Revision) -> Bool

  /// Loads rule changes up to `revision`. May be slow and block on the engine.
  /// - Returns: false if the changes could not be read.
  func refresh(through revision: Revision) -> Bool

  /// Returns an authorizer for a caller, based on the cached rules.
  /// - Parameter user: empty for an unauthenticated caller.
  func authority(over user: ByteString, in groups: [ByteString]) -> any KeyAuthorizer
}

extension KeyRange {
  /// Splits this range into the part inside another range and the parts outside it. An inverted range is treated as its
  /// first key.
  package func divided(by other: KeyRange) -> (inside: KeyRange?, outside: [KeyRange]) {
    if isSingleKey || !isOpen && !isOrdered(key, before: end) {
      return other.contains(key) ? (self, []) : (nil, [self])
    }
    let (last, otherLast) = (isOpen ? nil : end, other.upperBound)
    let isBefore = last.map { !isOrdered(other.key, before: $0) } ?? false
    let isBehind = otherLast.map { !isOrdered(key, before: $0) } ?? false
    if isBefore || isBehind { return (nil, [self]) }
    var inside = self
    var outside: [KeyRange] = []
    if isOrdered(key, before: other.key) {
      outside.append(KeyRange(key, end: other.key))
      inside.key = other.key
    }
    if let otherLast, last.map({ isOrdered(otherLast, before: $0) }) ?? true {
      outside.append(KeyRange(otherLast, end: end))
      inside.end = otherLast
    }
    return (inside, outside)
  }
}
