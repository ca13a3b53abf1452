struct CSIStorageCapacityStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/CSIStorageCapacity"] }
  var allowsUnconditionalUpdate: Bool { false }

  var fieldRules: FieldRules {
    ["storage.v1.CSIStorageCapacity": ["storageClassName": .alwaysSubdomain]]
  }
}
