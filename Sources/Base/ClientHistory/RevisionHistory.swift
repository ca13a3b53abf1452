public import KeelsonPrimitives

/// The changes of each revision of a store, which must be the same on every member.
///
/// It is filled from members' stores or from a watch on all keys, and is the reference for all other checks.
public struct RevisionHistory: Sendable {
  public struct Change: Hashable, Sendable {
    public var key: Bytes
    /// The new value, or nil for a deletion.
    public var value: Bytes?

    public init(key: Bytes, value: Bytes?) {
      self.key = key
      self.value = value
    }
  }

  /// A key's value, and the revision that set it.
  public struct Version: Hashable, Sendable {
    public var value: Bytes
    public var modified: Revision

    public init(value: Bytes, modified: Revision) {
      self.value = value
      self.modified = modified
    }
  }

  /// The revision just before the first recorded one.
  public let base: Revision
  private var revisions: [[Change]] = []
  private var keys: [Bytes: [(revision: Revision, value: Bytes?)]] = [:]
  private var writers: [Bytes: Revision] = [:]
  private let valuesAreUnique: Bool

  /// Creates an empty history that starts after `base`. With `valuesAreUnique`, no two requests write the same value,
  /// so a value that appears at two revisions was applied twice.
  public init(after base: Revision = Revision(1), valuesAreUnique: Bool = true) {
    self.base = base
    self.valuesAreUnique = valuesAreUnique
  }

  /// The newest recorded revision.
  public var last: Revision { Revision(base.rawValue + Int64(revisions.count)) }

  /// Returns the changes of a revision in order, or nil if it is unknown.
  public func changes(_ revision: Revision) -> [Change]? {
    let index = Int(clamping: revision.rawValue - base.rawValue - 1)
    return revisions.indices.contains(index) ? revisions[index] : nil
  }

  /// Adds the changes that `source` reports for a revision, and returns a violation if they are inconsistent. Revisions
  /// after a gap are ignored.
  public mutating func add(
    _ changes: [Change], at revision: Revision, of source: @autoclosure () -> String
  ) -> Violation? {
    if let known = self.changes(revision) {
      return known == changes
        ? nil : Violation(.stateMachines, "\(source()) differs at revision \(revision)")
    }
    guard revision == last.next else { return nil }
    if changes.isEmpty {
      return Violation(.stateMachines, "\(source()) has nothing at revision \(revision)")
    }
    revisions.append(changes)
    for change in changes {
      keys[change.key, default: []].append((revision, change.value))
      guard valuesAreUnique, let value = change.value else { continue }
      if let earlier = writers.updateValue(revision, forKey: value) {
        return Violation(
          .stateMachines,
          "\(source()) applied one write twice, at \(earlier) and at \(revision)")
      }
    }
    return nil
  }

  /// Returns a key's version at a revision, or nil if the key did not exist then. Cost: O(log n) in the key's versions.
  public func version(of key: Bytes, at revision: Revision) -> Version? {
    guard let versions = keys[key] else { return nil }
    let later = versions.indices.partitioningIndex { versions[$0].revision > revision }
    guard later > 0, let value = versions[later - 1].value else { return nil }
    return Version(value: value, modified: versions[later - 1].revision)
  }

  /// Returns the revision that wrote a value, or nil if none did. Requires `valuesAreUnique`.
  public func revision(thatWrote value: Bytes) -> Revision? { writers[value] }
}
