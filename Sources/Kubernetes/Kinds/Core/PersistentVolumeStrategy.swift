internal import APIMachinery
internal import Documents

struct PersistentVolumeStrategy: ResourceStrategy {
  var kinds: [String] { ["/PersistentVolume"] }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.persistentVolumeCells }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    addFinalizer(&object, "kubernetes.io/pv-protection")
    setStatus(&object, "lastPhaseTransitionTime", now)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    let settings: Set = [
      "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
      "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName",
      "volumeMode",
    ]
    var errors: [FieldError] = []
    if !changedFields(old["spec"], new["spec"], except: settings).isEmpty {
      errors += forbiddenUpdate(
        "spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation")
    }
    errors += [
      ImmutableField("spec.volumeMode"), ImmutableField("spec.nodeAffinity", canBeSet: true),
    ].compactMap { $0.validate(from: old, to: new) }
    return errors
  }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    PodTemplates.warnings(forVolume: object["spec"] ?? .emptyObject, "spec")
  }

  var defaults: DefaultValues {
    [
      "core.v1.HostPathVolumeSource": ["type": ""],
      "core.v1.AzureDiskVolumeSource": [
        "cachingMode": "ReadWrite", "fsType": "ext4", "kind": "Shared", "readOnly": false,
      ],
      "core.v1.PersistentVolumeSpec": [
        "volumeMode": "Filesystem", "persistentVolumeReclaimPolicy": "Retain",
      ],
    ]
  }

  var fieldRules: FieldRules {
    [
      "core.v1.HostPathVolumeSource": ["path": .noBacksteps],
      "core.v1.LocalVolumeSource": ["path": .noBacksteps],
      "core.v1.NFSVolumeSource": ["path": .absolutePath],
      "core.v1.AzureDiskVolumeSource": ["diskURI": .custom],
    ]
  }

  var typeRules: TypeChecks {
    [
      "core.v1.AzureDiskVolumeSource": { $0.checkAzureDisk($1) },
      "core.v1.PersistentVolumeSpec": { $0.checkVolume($1) },
    ]
  }
}

extension RuleChecker {
  mutating func checkAzureDisk(_ disk: Value) {
    guard let address = disk["diskURI"]?.string, !address.isEmpty else {
      return required("diskURI")
    }
    let isManaged = disk["kind"] == "Managed"
    if address.hasPrefix(isManaged ? "/subscriptions/" : "https://") { return }
    let form =
      isManaged
      ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
      : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"
    unsupported("diskURI", .string(address), [form])
  }

  mutating func checkVolume(_ spec: Value) {
    checkAccessModes(spec, "")
    checkVolumeSource(spec)
    let capacity = spec["capacity"]?.object ?? Value.Object()
    if capacity.isEmpty { required("capacity") }
    if !capacity.isEmpty, capacity.members.map(\.name) != ["storage"] {
      unsupported("capacity", spec["capacity"], ["storage"])
    }
    for member in capacity.members {
      if let quantity = Quantity(member.value.string ?? ""), quantity.billionths <= 0 {
        invalid("capacity[\(member.name)]", member.value, "must be greater than zero")
      }
    }
    if spec["local"] != nil, spec["nodeAffinity"] == nil {
      required("nodeAffinity", "Local volume requires node affinity")
    }
    if spec["nodeAffinity"] != nil, spec[path: "nodeAffinity", "required"] == nil {
      required("nodeAffinity.required", "must specify required node constraints")
    }
    if spec[path: "hostPath", "path"] == "/", spec["persistentVolumeReclaimPolicy"] == "Recycle" {
      forbidden(
        "persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'")
    }
    check(spec["storageClassName"], .subdomain, at: "storageClassName")
  }
}

extension Cells {
  fileprivate static let persistentVolumeCells: [String: Cell] = [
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

  static func phase(_ object: Value) -> String {
    isDeleted(object) ? "Terminating" : object.string("status", "phase", or: "Pending")
  }

  /// Returns the storage class. The legacy beta annotation takes precedence over the field.
  static func storageClass(_ object: Value) -> String {
    object.string(
      "metadata", "annotations", "volume.beta.kubernetes.io/storage-class",
      or: object.string("spec", "storageClassName"))
  }

  /// Abbreviates access modes, without duplicates and in kube-apiserver's order.
  static func modes(_ modes: [Value]) -> String {
    let given = modes.compactMap(\.string)
    return [
      ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
      ("ReadWriteOncePod", "RWOP"),
    ].filter { given.contains($0.0) }.map(\.1).joined(separator: ",")
  }
}
