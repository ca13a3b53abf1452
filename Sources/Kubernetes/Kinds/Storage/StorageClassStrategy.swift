internal import APIMachinery
internal import Documents
internal import Primitives

struct StorageClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/StorageClass"] }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.storageClassCells }
  var immutableFields: [ImmutableField<Value>] {
    [.init("provisioner"), .init("parameters"), .init("reclaimPolicy"), .init("volumeBindingMode")]
  }

  var defaults: DefaultValues {
    ["storage.v1.StorageClass": ["reclaimPolicy": "Delete", "volumeBindingMode": "Immediate"]]
  }

  var fieldRules: FieldRules {
    [
      "storage.v1.StorageClass": [
        "reclaimPolicy": .oneOf(["Delete", "Retain"]),
        "volumeBindingMode": .alwaysOneOf(["Immediate", "WaitForFirstConsumer"]),
      ],
      "core.v1.TopologySelectorLabelRequirement": ["key": .qualifiedName, "values": .nonEmptyList],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "storage.v1.StorageClass": { checker, object in
        checker.checkProvisioning(by: "provisioner", of: object)
        checker.checkAllowedTopologies(object)
      }
    ]
  }
}

extension RuleChecker {
  /// Validates the driver's name in `field`, and the parameters that a class passes to it.
  mutating func checkProvisioning(by field: ByteString, of object: Value) {
    let name = object.string(field).lowercased()
    if !name.isEmpty { check(.string(name), .qualifiedName, at: field) }
    let parameters = object["parameters"]?.object?.members ?? []
    if parameters.count > 512 { return tooLong("parameters", bytesMax: 512) }
    if object[path: "parameters", ""] != nil {
      invalid("parameters", "", ["field can not be empty."])
    }
    checkMapSize(object["parameters"], at: "parameters")
  }

  /// Limits the total size of a map that is passed to a storage driver.
  mutating func checkMapSize(_ map: Value?, at field: ByteString) {
    let bytes = (map?.object?.members ?? []).reduce(0) {
      $0 + $1.name.utf8.count + ($1.value.string?.utf8.count ?? 0)
    }
    if bytes > 256 * 1024 { tooLong(field, bytesMax: 256 * 1024) }
  }

  fileprivate mutating func checkAllowedTopologies(_ object: Value) {
    // kube-apiserver reports an empty term as a duplicate.
    var terms: Set<[Value?: Set<Value>]> = [[:]]
    each("allowedTopologies", of: object) { checker, _, term in
      var allowed: [Value?: Set<Value>] = [:]
      checker.each("matchLabelExpressions", of: term) { checker, _, requirement in
        var values: Set<Value> = []
        checker.each("values", in: requirement.list("values")) {
          if !values.insert($1).inserted { $0.duplicate("", $1) }
        }
        if allowed.updateValue(values, forKey: requirement["key"]) != nil {
          checker.duplicate("key", requirement["key"])
        }
      }
      if !terms.insert(allowed).inserted { checker.duplicate("matchLabelExpressions", "") }
    }
  }
}

extension Cells {
  fileprivate static let storageClassCells: [ByteString: Cell] = [
    "Name": { object, _ in withDefault(object, "storageclass") },
    "Provisioner": { object, _ in object.string("provisioner") },
    "ReclaimPolicy": { object, _ in object.string("reclaimPolicy", or: "Delete") },
    "VolumeBindingMode": { object, _ in object.string("volumeBindingMode", or: "Immediate") },
    "AllowVolumeExpansion": { object, _ in boolValue(object["allowVolumeExpansion"], or: false) },
  ]

  static func withDefault(_ object: Value, _ kind: ByteString) -> ByteString {
    let isDefault = ["", "beta."].contains { stage in
      object.string("metadata", "annotations", "\(kind).\(stage)kubernetes.io/is-default-class")
        == "true"
    }
    return object.string("metadata", "name") + (isDefault ? " (default)" : "")
  }
}
