internal import APIMachinery
internal import Documents
internal import Primitives

/// The `computedDefaults` of all strategies, indexed by schema type.
enum ComputedDefaults {
  typealias Computation = @Sendable (inout Value.Object, DefaultingRoot) -> Void

  /// The defaulting function of each schema type; nil for types without computed defaults.
  static let byTypeIndex: [Computation?] = {
    var computations: [ByteString: Computation] = [:]
    for (name, computation) in table { computations[KubernetesSchema.fullName(name)] = computation }
    return KubernetesSchema.shared.types.map { computations[$0.name] }
  }()

  /// The full names of the schema types that have computed defaults.
  static var names: [ByteString] { table.map { KubernetesSchema.fullName($0.key) } }

  private static let table = Strategies.all.flatMap { Array($0.computedDefaults) }
}
