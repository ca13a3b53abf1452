internal import APIMachinery
internal import Documents

/// Defaults that depend on other fields, type by type, and fields that an API server drops since their features are off
/// unless somebody turns them on.
enum ComputedDefaults {
  typealias Computation = @Sendable (inout Value.Object, DefaultingRoot) -> Void

  /// In the order of the schema's types; nil where nothing is computed.
  static let byTypeIndex: [Computation?] = {
    var computations: [String: Computation] = [:]
    for (name, computation) in table { computations[KubernetesSchema.fullName(name)] = computation }
    return KubernetesSchema.shared.types.map { computations[$0.name] }
  }()

  /// The full names of the types that the table knows.
  static var names: [String] { table.map { KubernetesSchema.fullName($0.key) } }

  private static let table = Strategies.all.flatMap { Array($0.computedDefaults) }
}
