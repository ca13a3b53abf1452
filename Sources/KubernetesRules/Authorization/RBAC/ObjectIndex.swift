public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// An in-memory index of the objects of some types, updated on each change.
public protocol ObjectIndex: Sendable {
  static var types: [ResourceType] { get }

  init()

  /// Applies a change; a nil value is a deletion. Keys of other types are ignored.
  mutating func update(_ key: Bytes, _ value: Bytes?)

  /// Announces the revision of the next `update`.
  mutating func willUpdate(at revision: Revision)

  /// Announces that all objects were loaded at a revision, so earlier deletions are unknown.
  mutating func didLoad(at revision: Revision)
}

extension ObjectIndex {
  public mutating func willUpdate(at revision: Revision) {}

  public mutating func didLoad(at revision: Revision) {}

  public static func follows(_ type: ResourceType) -> Bool {
    types.contains { $0.builtInIndex == type.builtInIndex }
  }
}
