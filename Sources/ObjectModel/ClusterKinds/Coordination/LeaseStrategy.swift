internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct LeaseStrategy: TableStrategy {
  typealias Object = Lease

  static let traits = KindTraits {
    $0.allowsCreateOnUpdate = true
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
  }

  static let cells: [ByteString: CellOf<Lease>] = [
    "Holder": { lease, _ in lease.spec.holderIdentity ?? "" }
  ]

  static let typeRules: [TypeRule] = [
    .check(LeaseSpec.self) { checker, spec in
      if let seconds = spec.leaseDurationSeconds, seconds <= 0 {
        checker.invalid(\.leaseDurationSeconds, of: spec, "must be greater than 0")
      }
      checker.check(\.leaseTransitions, of: spec, .nonNegative)
    }
  ]
}
