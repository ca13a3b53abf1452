internal import Documents
internal import Primitives

struct LeaseStrategy: ResourceStrategy {
  var kinds: [ByteString] { ["coordination.k8s.io/Lease"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [ByteString: Cell] { Cells.leaseCells }
  var finalizerDomains: FinalizerDomains { .optional }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    prepareForUpdate(&object, from: .emptyObject, now: now)
  }

  /// Drops the fields behind the gate CoordinatedLeaderElection.
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    drop(disabled: "strategy", in: "spec", of: &object, old)
    drop(disabled: "preferredHolder", in: "spec", of: &object, old)
  }

  var typeRules: TypeChecks {
    [
      "coordination.v1.LeaseSpec": { checker, spec in
        if let seconds = spec["leaseDurationSeconds"]?.integerValue, seconds <= 0 {
          checker.invalid("leaseDurationSeconds", .integer(seconds), "must be greater than 0")
        }
        if let count = spec["leaseTransitions"]?.integerValue, count < 0 {
          checker.check(.integer(count), .nonNegative, at: "leaseTransitions")
        }
      }
    ]
  }
}

extension Cells {
  fileprivate static let leaseCells: [ByteString: Cell] = [
    "Holder": { object, _ in object.string("spec", "holderIdentity") }
  ]
}
