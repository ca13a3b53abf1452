internal import APIMachinery
internal import Documents

struct StorageClassStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/StorageClass"] }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.storageClassCells }
  var immutableFields: [ImmutableField] {
    [.init("provisioner"), .init("parameters"), .init("reclaimPolicy"), .init("volumeBindingMode")]
  }

  var defaults: DefaultValues {
    ["storage.v1.StorageClass": ["reclaimPolicy": "Delete", "volumeBindingMode": "Immediate"]]
  }

  var fieldRules: FieldRules {
    ["storage.v1.StorageClass": ["reclaimPolicy": .oneOf(["Delete", "Retain"])]]
  }
}

extension Cells {
  fileprivate static let storageClassCells: [String: Cell] = [
    "Name": { object, _ in withDefault(object, "storageclass") },
    "Provisioner": { object, _ in object.string("provisioner") },
    "ReclaimPolicy": { object, _ in object.string("reclaimPolicy", or: "Delete") },
    "VolumeBindingMode": { object, _ in object.string("volumeBindingMode", or: "Immediate") },
    "AllowVolumeExpansion": { object, _ in boolValue(object["allowVolumeExpansion"], or: false) },
  ]

  static func withDefault(_ object: Value, _ kind: String) -> String {
    let isDefault = ["", "beta."].contains { stage in
      object.string("metadata", "annotations", "\(kind).\(stage)kubernetes.io/is-default-class")
        == "true"
    }
    return object.string("metadata", "name") + (isDefault ? " (default)" : "")
  }
}
