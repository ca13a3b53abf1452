internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct StorageClassStrategy: ResourceStrategy {
  typealias Object = StorageClass

  static let traits = KindTraits { $0.returnsDeletedObject = true }
  static let immutableFields: [Object.Field] = [
    \.provisioner, \.parameters, \.reclaimPolicy, \.volumeBindingMode,
  ]

  static let typeRules: [TypeRule] = [
    .defaults(
      StorageClass.self, values: [\.reclaimPolicy: "Delete", \.volumeBindingMode: "Immediate"]),
    .fields(
      StorageClass.self,
      rules: [
        \.reclaimPolicy: .oneOf(["Delete", "Retain"]),
        \.volumeBindingMode: .alwaysOneOf(["Immediate", "WaitForFirstConsumer"]),
      ]),
    .fields(
      TopologySelectorLabelRequirement.self,
      rules: [\.key: .qualifiedName, \.values: .nonEmptyList]),
    .check(StorageClass.self) { checker, type in
      checker.checkProvisioning(by: \.provisioner, of: type)
      checker.checkAllowedTopologies(type)
    },
  ]
}

extension RuleChecker {
  /// Validates the driver's name in `field`, and the parameters that a class passes to it.
  mutating func checkProvisioning<Class: ObjectView>(
    by field: PartialKeyPath<Class>, of type: Class
  ) {
    let name = type.string(field).lowercased()
    if !name.isEmpty { check(name.raw, .qualifiedName, at: field) }
    let parameters = type.as(StorageClass.self).parameters
    if parameters.count > 512 { return tooLong(\StorageClass.parameters, bytesMax: 512) }
    if parameters[""] != nil { invalid(\StorageClass.parameters, "", ["field can not be empty."]) }
    checkMapSize(parameters, at: \StorageClass.parameters)
  }

  /// Limits the total size of a map that is passed to a storage driver.
  mutating func checkMapSize(_ map: MapView<ByteString>, at field: AnyKeyPath) {
    let bytes = map.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count }
    if bytes > 256 * 1024 { tooLong(field, bytesMax: 256 * 1024) }
  }

  fileprivate mutating func checkAllowedTopologies(_ type: StorageClass) {
    typealias Requirement = TopologySelectorLabelRequirement
    // kube-apiserver reports an empty term as a duplicate.
    var terms: Set<[ByteString: Set<ByteString>]> = [[:]]
    each(\.allowedTopologies, of: type) { checker, _, term in
      var allowed: [ByteString: Set<ByteString>] = [:]
      checker.each(\.matchLabelExpressions, of: term) { checker, _, requirement in
        checker.rejectRepeats(requirement.values.map(\.raw), in: \Requirement.values)
        if allowed.updateValue(Set(requirement.values), forKey: requirement.key) != nil {
          checker.duplicate(\Requirement.key, requirement.key.raw)
        }
      }
      if !terms.insert(allowed).inserted {
        checker.duplicate(\TopologySelectorTerm.matchLabelExpressions, "")
      }
    }
  }
}

extension StorageClassStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<StorageClass>] = [
    "Name": { type, _ in Cells.withDefault(type.metadata, "storageclass") },
    "Provisioner": { type, _ in type.provisioner },
    "ReclaimPolicy": { type, _ in Cells.text(type.reclaimPolicy?.rawValue, or: "Delete") },
    "VolumeBindingMode": { type, _ in
      Cells.text(type.volumeBindingMode?.rawValue, or: "Immediate")
    },
    "AllowVolumeExpansion": { type, _ in ByteString(type.allowVolumeExpansion ?? false) },
  ]
}

extension Cells {
  static func withDefault(_ metadata: ObjectMeta, _ kind: ByteString) -> ByteString {
    let isDefault = ["", "beta."].contains { stage in
      metadata.annotations["\(kind).\(stage)kubernetes.io/is-default-class"] == "true"
    }
    return metadata.name + (isDefault ? " (default)" : "")
  }
}
