internal import APIMachinery
internal import Documents
internal import Primitives

struct VolumeAttachmentStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/VolumeAttachment"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.volumeAttachmentCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec")] }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.checkMapSize(
        object[path: "status", "attachmentMetadata"], at: "status.attachmentMetadata")
      for field in ["attachError", "detachError"] {
        guard let error = object[path: "status", field] else { continue }
        // kube-apiserver's message names the limit of the metadata instead.
        if error.string("message").utf8.count > 1_024 {
          checker.tooLong("status.\(field).message", bytesMax: 256 * 1024)
        }
        checker.check(
          error["errorCode"], .within(0, Int64(Int32.max)), at: "status.\(field).errorCode")
      }
    }
  }

  var fieldRules: FieldRules {
    ["storage.v1.VolumeAttachmentSpec": ["attacher": .custom, "nodeName": .alwaysSubdomain]]
  }

  var typeChecks: TypeChecks {
    [
      "storage.v1.VolumeAttachmentSpec": { $0.checkDriverName($1["attacher"], at: "attacher") },
      "storage.v1.VolumeAttachmentSource": { $0.checkAttachmentSource($1) },
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkAttachmentSource(_ source: Value) {
    let rule = "must specify exactly one of inlineVolumeSpec and persistentVolumeName"
    switch (source["inlineVolumeSpec"], source["persistentVolumeName"]) {
    case (nil, nil): required("", rule)
    case (_?, _?): forbidden("", rule)
    case (let spec?, nil): inside(.field("inlineVolumeSpec")) { $0.checkInlineVolume(spec) }
    case (nil, ""): required("persistentVolumeName", "must specify non empty persistentVolumeName")
    default: break
    }
    check(ifSet: "persistentVolumeName", of: source, .alwaysSubdomain)
  }
}

extension Cells {
  fileprivate static let volumeAttachmentCells: [ByteString: Cell] = [
    "Attacher": { object, _ in object.string("spec", "attacher") },
    "PV": { object, _ in object.string("spec", "source", "persistentVolumeName") },
    "Node": { object, _ in object.string("spec", "nodeName") },
    "Attached": { object, _ in boolValue(object[path: "status", "attached"], or: false) },
  ]
}
