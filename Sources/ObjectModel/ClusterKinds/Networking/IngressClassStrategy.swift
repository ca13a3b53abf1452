internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct IngressClassStrategy: ResourceStrategy {
  typealias Object = IngressClass

  static let traits = KindTraits { $0.generation = .countsChanges }
  static let immutableFields: [Object.Field] = [\.spec.controller]

  static let typeRules: [TypeRule] = [
    .defaults(IngressClassParametersReference.self, values: [\.scope: "Cluster"]),
    .fields(IngressClassParametersReference.self, replacesSchema: true),
    .check(IngressClassSpec.self) { checker, spec in
      checker.limit(\.controller, of: spec, bytes: 250)
      checker.checkDomainPrefixedPath(spec.controller, at: \IngressClassSpec.controller)
    },
    .check(IngressClassParametersReference.self) { $0.checkClassParameters($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkClassParameters(_ parameters: IngressClassParametersReference) {
    checkIngressReference(parameters.as(TypedLocalObjectReference.self))
    check(\.scope, of: parameters, .alwaysOneOf(["Cluster", "Namespace"]))
    let field = \IngressClassParametersReference.namespace
    switch (parameters.scope, parameters.namespace) {
    case ("Namespace", nil): required(field, "`parameters.scope` is set to 'Namespace'")
    case ("Namespace", _): check(ifSet: field, of: parameters, .alwaysLabel)
    case ("Cluster", _?): forbidden(field, "`parameters.scope` is set to 'Cluster'")
    default: break
    }
  }
}

extension IngressClassStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<IngressClass>] = [
    "Controller": { type, _ in type.spec.controller },
    "Parameters": { type, _ in
      guard let parameters = type.spec.parameters else { return Cells.none }
      let group = parameters.apiGroup ?? ""
      return "\(parameters.kind)\(group.isEmpty ? "" : ".")\(group)/\(parameters.name)"
    },
  ]
}
