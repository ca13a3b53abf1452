internal import APIMachinery
internal import Documents
internal import Primitives

struct PersistentVolumeStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/PersistentVolume"] }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.persistentVolumeCells }
  var warnsOnEveryUpdate: Bool { true }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    setStatus(&object, "lastPhaseTransitionTime", now)
  }

  /// Records when the phase changes, unless the client does.
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    let field = "lastPhaseTransitionTime"
    let (before, time) = (old[path: "status", field], object["status"]?[field])
    if object["status"]?["phase"] != old[path: "status", "phase"] {
      if time == nil || time == before { setStatus(&object, field, now) }
    } else if time == nil, let before {
      setStatus(&object, field, before)
    }
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    guard let before = old["spec"], var spec = new["spec"] else { return [] }
    // The secret for expansion can be added to an existing volume.
    if before[path: "csi", "controllerExpandSecretRef"] == nil {
      spec = spec.with("csi", spec["csi"]?.with("controllerExpandSecretRef", nil))
    }
    return RuleChecker.collect(new) { checker in
      if RuleChecker.persistentSources.contains(where: { before[$0] != spec[$0] }) {
        checker.forbidden(
          "spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation")
      }
      checker.immutable("volumeMode", from: before["volumeMode"], to: spec["volumeMode"])
      if let affinity = before["nodeAffinity"], !isSameAffinity(affinity, spec["nodeAffinity"]) {
        checker.invalid(
          "nodeAffinity", spec["nodeAffinity"],
          "field is immutable, except for updating from beta label to GA")
      }
      if before["volumeAttributesClassName"] != nil, spec["volumeAttributesClassName"] == nil {
        checker.forbidden(
          "spec.volumeAttributesClassName", "update from non-nil value to nil is forbidden")
      }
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
            || $0.name == "key" && Self.stableLabels[$0.value] ?? .null == new["key"]
        }
    default: old == new
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    var warnings = PersistentVolumeClaimStrategy.classWarnings(for: object)
    if object.annotation(named: Self.optionsAnnotation) != nil {
      warnings.append(
        "metadata.annotations[\(Self.optionsAnnotation)]: deprecated since v1.31; use \"mountOptions\" "
          + "attribute instead")
    }
    let spec = object["spec"] ?? .emptyObject
    if spec["persistentVolumeReclaimPolicy"] == "Recycle" {
      warnings.append(
        "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the "
          + "recommended approach is to use dynamic provisioning.")
    }
    // kube-apiserver warns about these two plugins only in Pods.
    let sources = spec.with("flocker", nil).with("quobyte", nil)
    return warnings + PodTemplates.warnings(forVolume: sources, "spec")
  }

  private static let optionsAnnotation = "volume.beta.kubernetes.io/mount-options"

  var defaults: DefaultValues {
    [
      "core.v1.HostPathVolumeSource": ["type": ""],
      "core.v1.AzureDiskVolumeSource": [
        "cachingMode": "ReadWrite", "fsType": "ext4", "kind": "Shared", "readOnly": false,
      ],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      // These defaults do not apply to the same `spec` inside a VolumeAttachment.
      "core.v1.PersistentVolume": { volume, _ in
        guard case .object(var spec)? = volume["spec"] else { return }
        spec["volumeMode"] = spec["volumeMode"] ?? "Filesystem"
        spec["persistentVolumeReclaimPolicy"] = spec["persistentVolumeReclaimPolicy"] ?? "Retain"
        volume["spec"] = .object(spec)
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "core.v1.PersistentVolumeSpec core.v1.LocalVolumeSource": ["*": .custom],
      "core.v1.AzureFilePersistentVolumeSource core.v1.CSIPersistentVolumeSource": ["*": .custom],
      "core.v1.CinderPersistentVolumeSource core.v1.FlexPersistentVolumeSource": ["*": .custom],
      "core.v1.GlusterfsPersistentVolumeSource core.v1.ISCSIPersistentVolumeSource": ["*": .custom],
      "core.v1.RBDPersistentVolumeSource core.v1.ScaleIOPersistentVolumeSource": ["*": .custom],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "core.v1.PersistentVolume": { checker, volume in
        checker.inside(.field("spec")) { $0.checkPersistentVolume(volume["spec"] ?? .emptyObject) }
      }
    ]
  }
}

extension Cells {
  fileprivate static let persistentVolumeCells: [ByteString: Cell] = [
    "Capacity": { object, _ in object.string("spec", "capacity", "storage") },
    "Access Modes": { object, _ in modes(object.list("spec", "accessModes")) },
    "Reclaim Policy": { object, _ in
      object.string("spec", "persistentVolumeReclaimPolicy", or: "Retain")
    },
    "Status": { object, _ in phase(object) },
    "Claim": { object, _ in
      guard let claim = object[path: "spec", "claimRef"] else { return "" }
      return claim.string("namespace") + "/" + claim.string("name")
    },
    "StorageClass": { object, _ in storageClass(object) },
    "VolumeAttributesClass": { object, _ in
      object.string("spec", "volumeAttributesClassName", or: unset)
    },
    "Reason": { object, _ in object.string("status", "reason") },
    "VolumeMode": { object, _ in object.string("spec", "volumeMode", or: unset) },
  ]

  static func phase(_ object: Value) -> ByteString {
    isDeleted(object) ? "Terminating" : object.string("status", "phase", or: "Pending")
  }

  /// Returns the storage class. The legacy beta annotation takes precedence over the field.
  static func storageClass(_ object: Value) -> ByteString {
    object.string(
      "metadata", "annotations", "volume.beta.kubernetes.io/storage-class",
      or: object.string("spec", "storageClassName"))
  }

  /// Abbreviates access modes, without duplicates and in kube-apiserver's order.
  static func modes(_ modes: [Value]) -> ByteString {
    let given = modes.compactMap(\.string)
    return [
      ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
      ("ReadWriteOncePod", "RWOP"),
    ].filter { given.contains($0.0) }.map(\.1).joined(separator: ",")
  }
}
