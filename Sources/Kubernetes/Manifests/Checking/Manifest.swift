public import APIMachinery
public import Documents

/// An object from a file, checked, with everything left out that only a server may set.
public struct Manifest: Hashable, Sendable {
  /// The file that it stands in.
  public var file: String
  /// Where in the file it begins.
  public var position: Position
  /// What it is.
  public var type: ResourceType
  /// What its kind is made of; nil if that is not known.
  public var schema: SchemaType?
  /// Its namespace; nil for kinds of the cluster.
  public var namespace: String?
  /// Where its namespace is named, or else the object itself.
  var namespacePosition: Position
  /// Its name.
  public var name: String
  /// The object itself. Nulls are kept: they say that a field must not be there.
  public var object: Value

  /// What is kept as applied last, where that is more than the object: kubectl keeps what a server sets as well.
  public var applied: Value?
  /// The object with its places in the file.
  public var root: Node?

  /// How messages call it: `deployment.apps/web`.
  public var title: String { type.title(of: name) }

  /// Whether others may need it before they can be imported: namespaces and definitions of kinds.
  var isPrerequisite: Bool { isNamespace || isCRD }

  /// Whether it is a Namespace.
  public var isNamespace: Bool { type.isA(.namespaces) }

  /// Whether it is a CustomResourceDefinition.
  var isCRD: Bool {
    type.isA(.customResourceDefinitions)
  }
}
