internal import APIMachinery
internal import Documents
internal import Primitives

struct IngressClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["networking.k8s.io/IngressClass"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.ingressClassCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec.controller")] }

  var defaults: DefaultValues {
    ["networking.v1.IngressClassParametersReference": ["scope": "Cluster"]]
  }

  var fieldRules: FieldRules { ["networking.v1.IngressClassParametersReference": ["*": .custom]] }

  var typeChecks: TypeChecks {
    [
      "networking.v1.IngressClassSpec": { $0.checkIngressController($1.string("controller")) },
      "networking.v1.IngressClassParametersReference": { $0.checkClassParameters($1) },
    ]
  }
}

extension RuleChecker {
  private static let pathCharacters = "/-._~%!$&'()*+,;=:"

  fileprivate mutating func checkIngressController(_ name: ByteString) {
    let field = "controller"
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

  fileprivate mutating func checkClassParameters(_ parameters: Value) {
    checkIngressReference(parameters)
    check(parameters["scope"], .alwaysOneOf(["Cluster", "Namespace"]), at: "scope")
    switch (parameters["scope"], parameters["namespace"]) {
    case ("Namespace", nil): required("namespace", "`parameters.scope` is set to 'Namespace'")
    case ("Namespace", _): check(ifSet: "namespace", of: parameters, .label)
    case ("Cluster", _?): forbidden("namespace", "`parameters.scope` is set to 'Cluster'")
    default: break
    }
  }
}

extension Cells {
  fileprivate static let ingressClassCells: [ByteString: Cell] = [
    "Controller": { object, _ in object.string("spec", "controller") },
    "Parameters": { object, _ in
      guard let parameters = object[path: "spec", "parameters"] else { return none }
      let group = parameters.string("apiGroup")
      return parameters.string("kind") + (group.isEmpty ? "" : ".\(group)") + "/"
        + parameters.string("name")
    },
  ]
}
