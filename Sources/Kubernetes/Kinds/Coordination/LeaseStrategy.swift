internal import Documents

struct LeaseStrategy: ResourceStrategy {
  var kinds: [String] { ["coordination.k8s.io/Lease"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [String: Cell] { Cells.leaseCells }

  var computedDefaults: DefaultFunctions {
    [
      "coordination.v1.LeaseSpec": { lease, _ in
        for field in ["strategy", "preferredHolder"] { lease[field] = nil }
      }
    ]
  }
}

extension Cells {
  fileprivate static let leaseCells: [String: Cell] = [
    "Holder": { object, _ in object.string("spec", "holderIdentity") }
  ]
}
