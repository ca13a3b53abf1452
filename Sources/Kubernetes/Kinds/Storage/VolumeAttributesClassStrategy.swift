internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct VolumeAttributesClassStrategy: ResourceStrategy {
  typealias Object = VolumeAttributesClass

  var kinds: [ByteString] { ["storage.k8s.io/VolumeAttributesClass"] }
  var traits: KindTraits { KindTraits { $0.returnsDeletedObject = true } }

  func validateUpdate(from old: VolumeAttributesClass, to new: VolumeAttributesClass)
    -> [FieldError]
  {
    let fields: [PartialKeyPath<Object>] = [\.driverName, \.parameters]
    return fields.filter { old[$0] != new[$0] }.map {
      .forbidden($0, "updates to \($0) are forbidden.")
    }
  }

  var typeRules: [TypeRule] {
    [
      .check(VolumeAttributesClass.self) { checker, type in
        checker.checkProvisioning(by: \.driverName, of: type)
        if type.parameters.isEmpty {
          checker.required(\Object.parameters, "must contain at least one key/value pair")
        }
      }
    ]
  }
}

extension VolumeAttributesClassStrategy: TableStrategy {
  var cells: [ByteString: CellOf<VolumeAttributesClass>] {
    [
      "Name": { type, _ in Cells.withDefault(type.metadata, "volumeattributesclass") },
      "DriverName": { type, _ in type.driverName },
    ]
  }
}
