internal import APIMachinery
internal import Documents
internal import Primitives

struct VolumeAttributesClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/VolumeAttributesClass"] }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.volumeAttributesClassCells }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    ["driverName", "parameters"].filter { old[$0] != new[$0] }.map {
      .forbidden($0, "updates to \($0) are forbidden.")
    }
  }

  var typeChecks: TypeChecks {
    [
      "storage.v1.VolumeAttributesClass": { checker, type in
        checker.checkProvisioning(by: "driverName", of: type)
        if type["parameters"] == nil {
          checker.required("parameters", "must contain at least one key/value pair")
        }
      }
    ]
  }
}

extension Cells {
  fileprivate static let volumeAttributesClassCells: [ByteString: Cell] = [
    "Name": { object, _ in withDefault(object, "volumeattributesclass") },
    "DriverName": { object, _ in object.string("driverName") },
  ]
}
