internal import APIMachinery
internal import Documents

struct IngressClassStrategy: ResourceStrategy {
  var kinds: [String] { ["networking.k8s.io/IngressClass"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.ingressClassCells }
  var immutableFields: [ImmutableField] { [.init("spec.controller")] }

  var defaults: DefaultValues {
    ["networking.v1.IngressClassParametersReference": ["scope": "Cluster"]]
  }

  var fieldRules: FieldRules {
    [
      "networking.v1.IngressClassSpec": ["controller": .present],
      "networking.v1.IngressClassParametersReference": ["scope": .oneOf(["Cluster", "Namespace"])],
    ]
  }

  var typeRules: TypeChecks {
    ["networking.v1.IngressClassParametersReference": { $0.checkClassParameters($1) }]
  }
}

extension RuleChecker {
  mutating func checkClassParameters(_ parameters: Value) {
    let namespace = parameters["namespace"]
    if parameters["scope"] == "Namespace", Value.isMissing(namespace) {
      required("namespace", "`parameters.scope` is set to 'Namespace'")
    } else if parameters["scope"] == "Cluster", namespace != nil {
      forbidden("namespace", "`parameters.scope` is set to 'Cluster'")
    }
  }
}

extension Cells {
  fileprivate static let ingressClassCells: [String: Cell] = [
    "Controller": { object, _ in object.string("spec", "controller") },
    "Parameters": { object, _ in
      guard let parameters = object[path: "spec", "parameters"] else { return none }
      let group = parameters.string("apiGroup")
      return parameters.string("kind") + (group.isEmpty ? "" : ".\(group)") + "/"
        + parameters.string("name")
    },
  ]
}
