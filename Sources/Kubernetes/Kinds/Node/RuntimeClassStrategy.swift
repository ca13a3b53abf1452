internal import APIMachinery
internal import Documents

struct RuntimeClassStrategy: ResourceStrategy {
  var kinds: [String] { ["node.k8s.io/RuntimeClass"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [String: Cell] { Cells.runtimeClassCells }
  var immutableFields: [ImmutableField] { [.init("handler")] }

  var fieldRules: FieldRules { ["node.v1.RuntimeClass": ["handler": .label]] }
}

extension Cells {
  fileprivate static let runtimeClassCells: [String: Cell] = [
    "Handler": { object, _ in object.string("handler") }
  ]
}
