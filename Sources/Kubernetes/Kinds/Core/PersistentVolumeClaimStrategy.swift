internal import APIMachinery
internal import Documents

struct PersistentVolumeClaimStrategy: ResourceStrategy {
  var kinds: [String] { ["/PersistentVolumeClaim"] }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.persistentVolumeClaimCells }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    addFinalizer(&object, "kubernetes.io/pvc-protection")
    syncDataSource(&object)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    syncDataSource(&object)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var changeable: Set = ["volumeAttributesClassName"]
    if old[path: "spec", "volumeName"] == nil { changeable.insert("volumeName") }
    if old[path: "spec", "storageClassName"] == nil { changeable.insert("storageClassName") }
    let size = { (claim: Value) in
      Quantity(claim[path: "spec", "resources", "requests", "storage"]?.string ?? "")?.billionths
        ?? 0
    }
    let isBound = old[path: "status", "phase"] == "Bound"
    if isBound { changeable.insert("resources") }
    if isBound, size(new) < size(old) {
      return forbiddenUpdate(
        "spec.resources.requests.storage", "field can not be less than status.capacity")
    }
    let changed = changedFields(old["spec"], new["spec"], except: changeable)
    if changed.isEmpty { return [] }
    return forbiddenUpdate(
      "spec",
      "spec is immutable after creation except resources.requests and volumeAttributesClassName for "
        + "bound claims", changed: changed)
  }

  var defaults: DefaultValues {
    [
      "core.v1.PersistentVolumeClaimSpec": ["volumeMode": "Filesystem"],
      "core.v1.PersistentVolumeClaimStatus core.v1.PersistentVolumeStatus core.v1.PodStatus": [
        "phase": "Pending"
      ],
    ]
  }

  var typeRules: TypeChecks { ["core.v1.PersistentVolumeClaimSpec": { $0.checkClaim($1) }] }

  /// Keeps `dataSource` and `dataSourceRef` in sync. The older `dataSource` allows only claims and snapshots.
  private func syncDataSource(_ object: inout Value.Object) {
    guard case .object(var spec)? = object["spec"] else { return }
    func isKnown(_ source: Value?) -> Bool {
      switch (source?["apiGroup"]?.string ?? "", source?["kind"]?.string) {
      case ("", "PersistentVolumeClaim"), ("snapshot.storage.k8s.io", "VolumeSnapshot"): true
      default: false
      }
    }
    if spec["dataSource"] != nil, !isKnown(spec["dataSource"]) { spec["dataSource"] = nil }
    if spec["dataSourceRef"] == nil, let source = spec["dataSource"] {
      spec["dataSourceRef"] = source
    } else if spec["dataSource"] == nil, let source = spec["dataSourceRef"],
      source["namespace"] == nil, isKnown(source)
    {
      spec["dataSource"] = source
    }
    object["spec"] = .object(spec)
  }
}

extension RuleChecker {
  mutating func checkClaim(_ spec: Value) {
    checkAccessModes(spec, "at least 1 access mode is required")
    let size = spec[path: "resources", "requests", "storage"]
    if size == nil {
      // kube-apiserver's error omits `requests` from the path.
      required("resources[storage]")
    } else if let size, let quantity = Quantity(size.string ?? ""), quantity.billionths <= 0 {
      invalid("resources[storage]", size, "must be greater than zero")
    }
    check(spec["storageClassName"], .subdomain, at: "storageClassName")
  }
}

extension Cells {
  fileprivate static let persistentVolumeClaimCells: [String: Cell] = [
    "Status": { object, _ in phase(object) },
    "Volume": { object, _ in object.string("spec", "volumeName") },
    // The bound volume's capacity, not the requested size.
    "Capacity": { object, _ in
      isBound(object) ? object.string("status", "capacity", "storage", or: "0") : ""
    },
    "Access Modes": { object, _ in
      isBound(object) ? modes(object.list("status", "accessModes")) : ""
    },
    "StorageClass": { object, _ in storageClass(object) },
    "VolumeAttributesClass": { object, _ in
      object.string("spec", "volumeAttributesClassName", or: unset)
    },
    "VolumeMode": { object, _ in object.string("spec", "volumeMode", or: unset) },
  ]

  private static func isBound(_ claim: Value) -> Bool {
    !claim.string("spec", "volumeName").isEmpty
  }
}
