public import APIMachinery
public import Documents

/// A checked object from a file, without the fields that only the server sets.
public struct Manifest: Hashable, Sendable {
  public var file: String
  public var position: Position
  public var type: ResourceType
  /// The kind's schema; nil if it is unknown.
  public var schema: SchemaType?
  /// The object's namespace; nil for cluster-scoped kinds.
  public var namespace: String?
  /// The position of `metadata.namespace`, or of the object if that field is absent.
  var namespacePosition: Position
  public var name: String
  /// The object's contents, including nulls, which remove fields on apply.
  public var object: Value

  /// The last-applied configuration, if it differs from `object`. kubectl includes server-set fields in it.
  public var applied: Value?
  /// The parsed document with source positions.
  public var root: Node?

  /// The name for messages, such as `deployment.apps/web`.
  public var title: String { type.title(of: name) }

  /// Whether other objects may depend on this one being imported first.
  var isPrerequisite: Bool { isNamespace || isCRD }

  public var isNamespace: Bool { type.isA(.namespaces) }

  var isCRD: Bool {
    type.isA(.customResourceDefinitions)
  }
}
