internal import APIMachinery
internal import Documents

struct VolumeAttributesClassStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/VolumeAttributesClass"] }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.volumeAttributesClassCells }
  var immutableFields: [ImmutableField] {
    [.init("driverName", .forbidden), .init("parameters", .forbidden)]
  }

  var typeRules: TypeChecks {
    [
      "storage.v1.VolumeAttributesClass": { checker, type in
        if type["parameters"] == nil {
          checker.required("parameters", "must contain at least one key/value pair")
        }
      }
    ]
  }
}

extension Cells {
  fileprivate static let volumeAttributesClassCells: [String: Cell] = [
    "Name": { object, _ in withDefault(object, "volumeattributesclass") },
    "DriverName": { object, _ in object.string("driverName") },
  ]
}
