internal import APITypes
internal import Documents
internal import Primitives

struct CSIStorageCapacityStrategy: ResourceStrategy {
  typealias Object = CSIStorageCapacity

  var kinds: [ByteString] { ["storage.k8s.io/CSIStorageCapacity"] }
  var traits: KindTraits { KindTraits { $0.allowsUnconditionalUpdate = false } }
  var immutableFields: [ImmutableField<Object>] {
    [.init(\.nodeTopology), .init(\.storageClassName)]
  }

  var typeRules: [TypeRule] {
    [
      .fields(CSIStorageCapacity.self, rules: [\.storageClassName: .alwaysSubdomain]),
      .check(CSIStorageCapacity.self) { checker, storage in
        guard let capacity = storage.capacity, capacity.quantityValue < 0 else { return }
        checker.invalid(\.capacity, of: storage, "must be greater than or equal to 0")
      },
    ]
  }
}
