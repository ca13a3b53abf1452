internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct VolumeAttachmentStrategy: SubresourceStrategy {
  typealias Object = VolumeAttachment

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.allowsUnconditionalUpdate = false
    $0.returnsDeletedObject = true
  }
  static let immutableFields: [Object.Field] = [\.spec]

  func validateStatus(of attachment: VolumeAttachment, _ checker: inout RuleChecker) {
    checker.checkMapSize(
      attachment.status.attachmentMetadata, at: \Object.status.attachmentMetadata)
    for field in [\Object.status.attachError, \.status.detachError] {
      checker.ifSet(field, of: attachment) { checker, error in
        // kube-apiserver's message names the limit of the metadata instead.
        if error.message.utf8.count > 1_024 {
          checker.tooLong(\VolumeError.message, bytesMax: 256 * 1024)
        }
        checker.check(\.errorCode, of: error, .within(0, Int64(Int32.max)))
      }
    }
  }

  static let typeRules: [TypeRule] = [
    .fields(
      VolumeAttachmentSpec.self, rules: [\.attacher: .custom, \.nodeName: .alwaysSubdomain]),
    .check(VolumeAttachmentSpec.self) {
      $0.checkDriverName($1.attacher, at: \VolumeAttachmentSpec.attacher)
    },
    .check(VolumeAttachmentSource.self) { $0.checkAttachmentSource($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkAttachmentSource(_ source: VolumeAttachmentSource) {
    let rule = "must specify exactly one of inlineVolumeSpec and persistentVolumeName"
    switch (source.inlineVolumeSpec, source.persistentVolumeName) {
    case (nil, nil): required("", rule)
    case (_?, _?): forbidden("", rule)
    case (_?, nil): ifSet(\.inlineVolumeSpec, of: source) { $0.checkInlineVolume($1) }
    case (nil, ""):
      require(\.persistentVolumeName, of: source, "must specify non empty persistentVolumeName")
    default: break
    }
    check(ifSet: \.persistentVolumeName, of: source, .alwaysSubdomain)
  }
}

extension VolumeAttachmentStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<VolumeAttachment>] = [
    "Attacher": { attachment, _ in attachment.spec.attacher },
    "PV": { attachment, _ in attachment.spec.source.persistentVolumeName ?? "" },
    "Node": { attachment, _ in attachment.spec.nodeName },
    "Attached": { attachment, _ in ByteString(attachment.status.attached) },
  ]
}
