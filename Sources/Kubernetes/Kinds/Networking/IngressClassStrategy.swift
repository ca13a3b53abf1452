internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct IngressClassStrategy: ResourceStrategy {
  typealias Object = IngressClass

  var kinds: [ByteString] { ["networking.k8s.io/IngressClass"] }
  var traits: KindTraits { KindTraits { $0.generation = .countsChanges } }
  var immutableFields: [ImmutableField<IngressClass>] { [.init(\.spec.controller)] }

  var typeRules: [TypeRule] {
    [
      .defaults(IngressClassParametersReference.self, values: [\.scope: "Cluster"]),
      .fields(IngressClassParametersReference.self, replacesSchema: true),
      .check(IngressClassSpec.self) { $0.checkIngressController($1.controller) },
      .check(IngressClassParametersReference.self) { $0.checkClassParameters($1) },
    ]
  }
}

extension RuleChecker {
  private static let pathCharacters = "/-._~%!$&'()*+,;=:"

  fileprivate mutating func checkIngressController(_ name: ByteString) {
    let field = \IngressClassSpec.controller
    if name.isEmpty { return required(field) }
    if name.utf8.count > 250 { tooLong(field, bytesMax: 250) }
    let parts = name.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, !parts.contains("") else {
      return invalid(
        field, .string(name), "must be a domain-prefixed path (such as \"acme.io/foo\")")
    }
    check(.string(ByteString(parts[0])), .subdomain, at: field)
    let isPath = parts[1].allSatisfy {
      $0.isASCIIAlphanumeric || Self.pathCharacters.contains($0)
    }
    if isPath { return }
    invalid(
      field, .string(ByteString(parts[1])),
      #"Invalid path (regex used for validation is '[A-Za-z0-9/\-._~%!$&'()*+,;=:]+')"#)
  }

  fileprivate mutating func checkClassParameters(_ parameters: IngressClassParametersReference) {
    checkIngressReference(parameters.as(TypedLocalObjectReference.self))
    check(\.scope, of: parameters, .alwaysOneOf(["Cluster", "Namespace"]))
    let field = \IngressClassParametersReference.namespace
    switch (parameters.scope, parameters.namespace) {
    case ("Namespace", nil): required(field, "`parameters.scope` is set to 'Namespace'")
    case ("Namespace", _): check(ifSet: field, of: parameters, .label)
    case ("Cluster", _?): forbidden(field, "`parameters.scope` is set to 'Cluster'")
    default: break
    }
  }
}

extension IngressClassStrategy: TableStrategy {
  var cells: [ByteString: CellOf<IngressClass>] {
    [
      "Controller": { type, _ in type.spec.controller },
      "Parameters": { type, _ in
        guard let parameters = type.spec.parameters else { return Cells.none }
        let group = parameters.apiGroup ?? ""
        return "\(parameters.kind)\(group.isEmpty ? "" : ".")\(group)/\(parameters.name)"
      },
    ]
  }
}
