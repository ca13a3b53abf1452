internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct VolumeAttributesClassStrategy: ResourceStrategy {
  typealias Object = VolumeAttributesClass

  static let traits = KindTraits { $0.returnsDeletedObject = true }

  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {
    for field: Object.Field in [\.driverName, \.parameters] where old[field] != new[field] {
      checker.forbidden(field, "updates to \(field) are forbidden.")
    }
  }

  static let typeRules: [TypeRule] = [
    .check(VolumeAttributesClass.self) { checker, type in
      checker.checkProvisioning(by: \.driverName, of: type)
      if type.parameters.isEmpty {
        checker.required(\Object.parameters, "must contain at least one key/value pair")
      }
    }
  ]
}

extension VolumeAttributesClassStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<VolumeAttributesClass>] = [
    "Name": { type, _ in Cells.withDefault(type.metadata, "volumeattributesclass") },
    "DriverName": { type, _ in type.driverName },
  ]
}
