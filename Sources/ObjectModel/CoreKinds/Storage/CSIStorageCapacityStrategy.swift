internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct CSIStorageCapacityStrategy: ResourceStrategy {
  typealias Object = CSIStorageCapacity

  static let traits = KindTraits { $0.allowsUnconditionalUpdate = false }
  static let immutableFields: [Object.Field] = [\.nodeTopology, \.storageClassName]

  static let typeRules: [TypeRule] = [
    .fields(CSIStorageCapacity.self, rules: [\.storageClassName: .alwaysSubdomain]),
    .check(CSIStorageCapacity.self) { checker, storage in
      guard let capacity = storage.capacity, capacity.quantityValue < 0 else { return }
      checker.invalid(\.capacity, of: storage, "must be greater than or equal to 0")
    },
  ]
}
