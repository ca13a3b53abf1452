internal import Documents
internal import Primitives

struct CSIStorageCapacityStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/CSIStorageCapacity"] }
  var allowsUnconditionalUpdate: Bool { false }
  var immutableFields: [ImmutableField<Value>] {
    [.init("nodeTopology"), .init("storageClassName")]
  }

  var fieldRules: FieldRules {
    ["storage.v1.CSIStorageCapacity": ["storageClassName": .alwaysSubdomain]]
  }

  var typeChecks: TypeChecks {
    [
      "storage.v1.CSIStorageCapacity": { checker, object in
        guard let capacity = object["capacity"], capacity.quantityValue < 0 else { return }
        checker.invalid("capacity", capacity, "must be greater than or equal to 0")
      }
    ]
  }
}
