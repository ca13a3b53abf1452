public import APIMachinery
public import Primitives

/// What was read of the objects of some types, and is kept up to date by each of their changes.
public protocol ObjectIndex: Sendable {
  /// The types whose objects are followed.
  static var types: [ResourceType] { get }

  /// Knows of no objects.
  init()

  /// Takes note of what lies at a key; nil: nothing does any more. Keys of other objects are passed over.
  mutating func update(_ key: Bytes, _ value: Bytes?)
}

extension ObjectIndex {
  /// Whether the objects of a type are followed.
  public static func follows(_ type: ResourceType) -> Bool {
    types.contains { $0.plural == type.plural && $0.group == type.group }
  }
}
