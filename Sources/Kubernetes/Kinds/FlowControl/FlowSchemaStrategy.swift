internal import Documents

struct FlowSchemaStrategy: ResourceStrategy {
  var kinds: [String] { ["flowcontrol.apiserver.k8s.io/FlowSchema"] }
  var statusWritesMetadata: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.flowSchemaCells }

  var defaults: DefaultValues { ["flowcontrol.v1.FlowSchemaSpec": ["matchingPrecedence": 1000]] }
  var typeRules: TypeChecks { ["flowcontrol.v1.FlowSchemaSpec": { $0.checkFlowSchema($1) }] }
}

extension RuleChecker {
  mutating func checkFlowSchema(_ spec: Value) {
    let precedence = spec["matchingPrecedence"]?.integerValue ?? 0
    if precedence < 1 {
      invalid("matchingPrecedence", .integer(precedence), "must be a positive value")
    } else if precedence > 10_000 {
      invalid("matchingPrecedence", .integer(precedence), "must not be greater than 10000")
    }
  }
}

extension Cells {
  fileprivate static let flowSchemaCells: [String: Cell] = [
    "PriorityLevel": { object, _ in
      object.string("spec", "priorityLevelConfiguration", "name", or: none)
    },
    "MatchingPrecedence": { object, _ in String(object.number("spec", "matchingPrecedence")) },
    "DistinguisherMethod": { object, _ in
      object.string("spec", "distinguisherMethod", "type", or: none)
    },
    "MissingPL": { object, _ in
      object.list("status", "conditions").first { $0.string("type") == "Dangling" }?
        .string("status") ?? "?"
    },
  ]
}
