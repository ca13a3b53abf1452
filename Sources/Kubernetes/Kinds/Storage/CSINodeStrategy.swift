internal import Documents

struct CSINodeStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/CSINode"] }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.csiNodeCells }
}

extension Cells {
  fileprivate static let csiNodeCells: [String: Cell] = [
    "Drivers": { object, _ in String(object.list("spec", "drivers").count) }
  ]
}
