internal import APIMachinery
internal import Documents
internal import Primitives

struct RuntimeClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["node.k8s.io/RuntimeClass"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [ByteString: Cell] { Cells.runtimeClassCells }
  var immutableFields: [ImmutableField<Value>] { [.init("handler")] }
  var finalizerDomains: FinalizerDomains { .optional }

  var fieldRules: FieldRules {
    ["node.v1.RuntimeClass": ["handler": .label], "node.v1.Scheduling": ["nodeSelector": .labels]]
  }

  var typeChecks: TypeChecks {
    [
      // The overhead follows the rules for a container's limits, and errors name it so.
      "node.v1.Overhead": { $0.checkResources(Value.emptyObject.with("limits", $1["podFixed"])) },
      "node.v1.Scheduling": { checker, scheduling in
        var seen: Set<Value> = []
        checker.each("tolerations", in: scheduling.list("tolerations")) {
          if !seen.insert($1.with("tolerationSeconds", nil)).inserted { $0.duplicate("", $1) }
        }
      },
    ]
  }
}

extension Cells {
  fileprivate static let runtimeClassCells: [ByteString: Cell] = [
    "Handler": { object, _ in object.string("handler") }
  ]
}
