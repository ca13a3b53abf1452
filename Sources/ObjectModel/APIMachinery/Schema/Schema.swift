public import KeelsonPrimitives

/// The schemas of all kinds: the built-in ones and those that CRDs add.
public struct Schema: Equatable, Sendable {
  private var custom: [GroupVersionKind: VersionSchema] = [:]

  public init() {}

  /// The schema of the built-in kinds. Cost: parsed once, about 2 ms.
  public static let kubernetes = Schema()

  /// The Kubernetes release of the built-in types, such as `1.36.2`.
  public static var release: ByteString { KubernetesSchema.shared.release }

  public func type(apiVersion: ByteString, kind: ByteString) -> SchemaType? {
    type(GroupVersionKind(apiVersion: apiVersion, kind: kind))
  }

  public func type(_ kind: GroupVersionKind) -> SchemaType? {
    custom[kind]?.type ?? KubernetesSchema.shared.kinds[kind]
  }

  /// Returns a built-in type by its full name, such as `io.k8s.api.core.v1.PodSpec`.
  public static func type(named name: ByteString) -> SchemaType? {
    KubernetesSchema.shared.names[name]
  }

  /// All built-in types, sorted by package and name.
  public static var types: [SchemaType] {
    KubernetesSchema.shared.types.indices.map(SchemaType.init(kubernetes:))
  }

  /// Adds or replaces the schema of each version of a custom resource. Built-in kinds cannot be redefined.
  mutating func define(_ versions: some Sequence<VersionSchema>) {
    for schema in versions {
      let kind = schema.definition.kind
      if KubernetesSchema.shared.kinds[kind] == nil {
        custom[kind] = schema
      }
    }
  }
}
