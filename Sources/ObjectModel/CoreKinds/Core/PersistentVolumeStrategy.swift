internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PersistentVolumeStrategy: ResourceStrategy {
  typealias Object = PersistentVolume

  static let traits = KindTraits {
    $0.returnsDeletedObject = true
    $0.warnsOnEveryUpdate = true
  }

  func prepareForCreate(_ volume: inout PersistentVolume, now: ByteString) {
    volume.status.lastPhaseTransitionTime = now
  }

  /// Records when the phase changes, unless the client does.
  func prepareForUpdate(
    _ volume: inout PersistentVolume, from old: PersistentVolume, now: ByteString
  ) {
    let (before, time) = (old.status.lastPhaseTransitionTime, volume.status.lastPhaseTransitionTime)
    guard time == nil || time == before else { return }
    volume.status.lastPhaseTransitionTime = volume.status.phase == old.status.phase ? before : now
  }

  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {
    guard old.spec.isPresent, new.spec.isPresent else { return }
    let before = old.spec
    var spec = new.spec
    // The secret for expansion can be added to an existing volume.
    if before.csi?.controllerExpandSecretRef == nil { spec.csi?.controllerExpandSecretRef = nil }
    if RuleChecker.persistentSources.contains(where: { before[$0] != spec[$0] }) {
      let field = "\(\Object.spec).persistentvolumesource"
      checker.forbidden(field, "\(field) is immutable after creation")
    }
    checker.immutable(\.volumeMode, of: before, and: spec)
    if let affinity = before.nodeAffinity, !isSameAffinity(affinity.raw, spec.nodeAffinity?.raw) {
      checker.invalid(
        \.nodeAffinity, of: spec, "field is immutable, except for updating from beta label to GA")
    }
    if before.volumeAttributesClassName != nil, spec.volumeAttributesClassName == nil {
      checker.forbidden(
        \Object.spec.volumeAttributesClassName, "update from non-nil value to nil is forbidden")
    }
  }

  private static let stableLabels: [Value: Value] = [
    "failure-domain.beta.kubernetes.io/zone": "topology.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/region": "topology.kubernetes.io/region",
    "beta.kubernetes.io/os": "kubernetes.io/os", "beta.kubernetes.io/arch": "kubernetes.io/arch",
    "beta.kubernetes.io/instance-type": "node.kubernetes.io/instance-type",
  ]

  /// Compares node affinities or their parts. A beta label in a `key` may be replaced by its successor.
  private func isSameAffinity(_ old: Value, _ new: Value?) -> Bool {
    switch (old, new) {
    case (.array(let old), .array(let new)?):
      old.count == new.count && zip(old, new).allSatisfy(isSameAffinity)
    case (.object(let old), .object(let new)?):
      old.count == new.count
        && old.members.allSatisfy {
          isSameAffinity($0.value, new[$0.name])
            || $0.name == (\NodeSelectorRequirement.key).fieldPath
              && Self.stableLabels[$0.value] ?? .null == new[$0.name]
        }
    default: old == new
    }
  }

  func warnings(for volume: PersistentVolume, replacing old: PersistentVolume?) -> [ByteString] {
    var warnings = PersistentVolumeClaimStrategy.classWarnings(for: volume.metadata)
    if volume.metadata.annotations[Self.optionsAnnotation] != nil {
      warnings.append(
        "\(\Object.metadata.annotations)[\(Self.optionsAnnotation)]: deprecated since v1.31; use \"mountOptions\" "
          + "attribute instead")
    }
    if volume.spec.persistentVolumeReclaimPolicy == .recycle {
      warnings.append(
        "\(\Object.spec.persistentVolumeReclaimPolicy): The Recycle reclaim policy is deprecated. "
          + "Instead, the recommended approach is to use dynamic provisioning.")
    }
    // kube-apiserver warns about these two plugins only in Pods.
    let sources = volume.spec.changed { ($0.flocker, $0.quobyte) = (nil, nil) }
    return warnings + PodTemplates.warnings(forVolume: sources.raw, "\(\Object.spec)")
  }

  private static let optionsAnnotation = "volume.beta.kubernetes.io/mount-options"

  static let typeRules: [TypeRule] = [
    .defaults(HostPathVolumeSource.self, values: [\.type: ""]),
    .defaults(
      AzureDiskVolumeSource.self,
      values: [\.cachingMode: "ReadWrite", \.fsType: "ext4", \.kind: "Shared", \.readOnly: false]),
    // These defaults do not apply to the same `spec` inside a VolumeAttachment.
    .computedDefaults(PersistentVolume.self, inputs: [\.spec]) { volume, _ in
      guard volume.spec.isPresent else { return }
      volume.spec.setDefaults([
        \.volumeMode: "Filesystem", \.persistentVolumeReclaimPolicy: "Retain",
      ])
    },
    .fields(
      PersistentVolumeSpec.self, also: LocalVolumeSource.self,
      AzureFilePersistentVolumeSource.self, CSIPersistentVolumeSource.self,
      CinderPersistentVolumeSource.self, FlexPersistentVolumeSource.self,
      GlusterfsPersistentVolumeSource.self, ISCSIPersistentVolumeSource.self,
      RBDPersistentVolumeSource.self, ScaleIOPersistentVolumeSource.self, replacesSchema: true),
    .check(PersistentVolume.self) { checker, volume in
      checker.inside(\Object.spec) { $0.checkPersistentVolume(volume.spec) }
    },
  ]
}

extension PersistentVolumeStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<PersistentVolume>] = [
    "Capacity": { volume, _ in volume.spec.capacity.raw.string("storage") },
    "Access Modes": { volume, _ in Cells.modes(volume.spec.accessModes) },
    "Reclaim Policy": { volume, _ in
      Cells.text(volume.spec.persistentVolumeReclaimPolicy.rawValue, or: "Retain")
    },
    "Status": { volume, _ in Cells.phase(volume.status.phase.rawValue, volume.metadata) },
    "Claim": { volume, _ in volume.spec.claimRef.map { "\($0.namespace)/\($0.name)" } ?? "" },
    "StorageClass": { volume, _ in
      Cells.storageClass(volume.spec.storageClassName, volume.metadata)
    },
    "VolumeAttributesClass": { volume, _ in
      Cells.text(volume.spec.volumeAttributesClassName, or: Cells.unset)
    },
    "Reason": { volume, _ in volume.status.reason },
    "VolumeMode": { volume, _ in Cells.text(volume.spec.volumeMode?.rawValue, or: Cells.unset) },
  ]
}

extension Cells {
  static func phase(_ phase: ByteString, _ metadata: ObjectMeta) -> ByteString {
    metadata.deletionTimestamp != nil ? "Terminating" : text(phase, or: "Pending")
  }

  /// Returns the storage class. The legacy beta annotation takes precedence over the field.
  static func storageClass(_ name: ByteString?, _ metadata: ObjectMeta) -> ByteString {
    text(metadata.annotations[PersistentVolumeClaimStrategy.classAnnotation], or: name ?? "")
  }

  /// Abbreviates access modes, without duplicates and in kube-apiserver's order.
  static func modes(_ modes: ListView<ByteString>) -> ByteString {
    [
      ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
      ("ReadWriteOncePod", "RWOP"),
    ].filter { modes.contains($0.0) }.map(\.1).joined(separator: ",")
  }
}
