// Other modules import only this one. Its parts are separate so that they compile in parallel.
@_exported public import KeelsonClusterKinds
@_exported public import KeelsonKindRules
@_exported public import KeelsonCoreKinds
@_exported public import KeelsonWorkloadKinds
package import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

enum Strategies {
  static let all: [any ResourceStrategy] =
    ClusterStrategies.all + CoreStrategies.all + WorkloadStrategies.all + [DefaultStrategy()]

  private static let named = all.map { (kinds: type(of: $0).kinds, strategy: $0) }

  /// The strategy of each built-in kind, by `ResourceType.builtInIndex`.
  fileprivate static let byIndex = ResourceType.builtInKinds.map { kind in
    let strategy = named.first { $0.kinds.contains(kind) }?.strategy ?? DefaultStrategy()
    return AnyStrategy(strategy)
  }

  fileprivate static let custom = AnyStrategy(CustomResourceStrategy())

  /// The defaults and validation rules of each schema type, by `SchemaType.builtInIndex`.
  static let typeRules: [[TypeRule.Content]] = {
    var byName: [ByteString: [TypeRule.Content]] = [:]
    for rule in all.flatMap({ type(of: $0).typeRules }) {
      for name in rule.types { byName[name, default: []].append(rule.content) }
    }
    return KubernetesSchema.shared.types.map { byName[$0.name] ?? [] }
  }()

  static let validation = TypeRules.table(typeRules)

  /// The strategy of each schema type, by `SchemaType.builtInIndex`.
  fileprivate static let bySchemaIndex = KubernetesSchema.shared.types.map { type in
    type.kind.flatMap {
      ResourceTable.kubernetes.type(apiVersion: $0.apiVersion, kind: $0.kind)?.strategy
    }
  }
}

extension SchemaType {
  /// The strategy of the built-in resource whose objects have this type.
  package var strategy: AnyStrategy? {
    builtInIndex.flatMap { Strategies.bySchemaIndex[$0] }
  }
}

extension ResourceType {
  /// The behaviour that is specific to this kind. Cost: O(1).
  package var strategy: AnyStrategy {
    builtInIndex.map { Strategies.byIndex[$0] } ?? Strategies.custom
  }
}

/// The strategy for kinds without specific behaviour. It also holds the rules of the `meta.v1` types.
private struct DefaultStrategy: ResourceStrategy {
  typealias Object = GenericObject

  static let kinds: [ByteString] = []

  static let typeRules: [TypeRule] = [
    .fields(
      LabelSelectorRequirement.self, also: NodeSelectorRequirement.self,
      rules: [\.key: .custom, \.operator: .custom]),
    .check(MetaV1LabelSelector.self) { $0.checkLabelSelector($1) },
  ]
}

/// The strategy for all custom resources, whose defaults, validation, selectors and columns come from their CRD.
private struct CustomResourceStrategy: ResourceStrategy {
  typealias Object = GenericObject

  static let kinds: [ByteString] = []

  static let traits = KindTraits {
    $0.generation = .countsChanges
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
  }
}
