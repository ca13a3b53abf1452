internal import APIMachinery
internal import Documents

struct VolumeAttachmentStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/VolumeAttachment"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.volumeAttachmentCells }
  var immutableFields: [ImmutableField] { [.init("spec")] }
}

extension Cells {
  fileprivate static let volumeAttachmentCells: [String: Cell] = [
    "Attacher": { object, _ in object.string("spec", "attacher") },
    "PV": { object, _ in object.string("spec", "source", "persistentVolumeName") },
    "Node": { object, _ in object.string("spec", "nodeName") },
    "Attached": { object, _ in boolValue(object[path: "status", "attached"], or: false) },
  ]
}
