internal import APIMachinery
internal import Documents
internal import Primitives

struct PersistentVolumeClaimStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/PersistentVolumeClaim"] }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.persistentVolumeClaimCells }
  var warnsOnEveryUpdate: Bool { true }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    prepareDataSource(&object, replacing: nil)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    prepareDataSource(&object, replacing: old["spec"])
  }

  static let classAnnotation = "volume.beta.kubernetes.io/storage-class"

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    guard let before = old["spec"].map(withBothDataSources), var spec = new["spec"] else {
      return []
    }
    var errors: [FieldError] = []
    var changeable: Set<ByteString> = before["volumeName"] == nil ? ["volumeName"] : []
    // A claim without a class can get one. If the legacy annotation names a class, the field can replace it.
    let (legacy, annotation) = (
      old.annotation(named: Self.classAnnotation), new.annotation(named: Self.classAnnotation)
    )
    let getsClass =
      before["storageClassName"] == nil && (legacy == nil || legacy == spec["storageClassName"])
    if getsClass { changeable.insert("storageClassName") }
    // A write to the status may change any annotation.
    if legacy ?? "" != annotation ?? "", !(getsClass && annotation == nil),
      old["status"] == new["status"]
    {
      errors.append(
        .invalid(
          "metadata.annotations.\(Self.classAnnotation)", annotation ?? "", "field is immutable"))
    }
    let path = ["resources", "requests", "storage"]
    let (oldSize, size) = (before.value(at: path), spec.value(at: path))
    if old[path: "status", "phase"] == "Bound" {
      changeable.insert("volumeAttributesClassName")
      if spec[path: "resources", "requests"] != nil { spec = spec.with(path: path[...], oldSize) }
    }
    let changed = changedFields(before, spec, except: changeable)
    if !changed.isEmpty {
      errors += forbiddenUpdate(
        "spec",
        "spec is immutable after creation except resources.requests and volumeAttributesClassName for "
          + "bound claims", changed: changed)
    }
    if isLess(size, than: oldSize), !isLess(old[path: "status", "capacity", "storage"], than: size)
    {
      errors += forbiddenUpdate(
        "spec.resources.requests.storage", "field can not be less than status.capacity")
    }
    if before["volumeMode"] != spec["volumeMode"] {
      errors.append(.invalid("volumeMode", spec["volumeMode"], "field is immutable"))
    }
    let attributes = spec["volumeAttributesClassName"]
    if Value.isMissing(attributes), attributes != before["volumeAttributesClassName"],
      old[path: "status", "currentVolumeAttributesClassName"] != nil
    {
      errors += forbiddenUpdate(
        "spec.volumeAttributesClassName",
        "update to \(attributes == nil ? "nil" : "empty string") is forbidden when "
          + "status.currentVolumeAttributesClassName is not nil")
    }
    return errors
  }

  /// Compares two sizes. Update rules also see them as integer billionths, which can exceed the range of a Quantity.
  private func isLess(_ size: Value?, than other: Value?) -> Bool {
    if let size = Int128(size?.string ?? "0"), let other = Int128(other?.string ?? "0") {
      return size < other
    }
    return size?.quantityValue ?? 0 < other?.quantityValue ?? 0
  }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.inside(.field("status")) { $0.checkClaimStatus(object["status"] ?? .emptyObject) }
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    let fractions = ["requests", "limits"].compactMap { list -> ByteString? in
      guard let size = object.value(at: ["spec", "resources", list, "storage"]),
        size.quantityValue % 1_000_000_000 != 0
      else { return nil }
      return "spec.resources.\(list)[storage]: fractional byte value \(FieldError.text(size)) is "
        + "invalid, must be an integer"
    }
    return Self.classWarnings(for: object) + fractions
  }

  static func classWarnings(for object: Value) -> [ByteString] {
    guard object.annotation(named: classAnnotation) != nil else { return [] }
    return [
      "metadata.annotations[\(classAnnotation)]: deprecated since v1.8; use \"storageClassName\" "
        + "attribute instead"
    ]
  }

  var defaults: DefaultValues {
    [
      "core.v1.PersistentVolumeClaimSpec": ["volumeMode": "Filesystem"],
      "core.v1.PersistentVolumeClaimStatus core.v1.PersistentVolumeStatus": [
        "phase": "Pending"
      ],
    ]
  }

  var fieldRules: FieldRules {
    [
      "core.v1.PersistentVolumeClaimSpec": [
        "storageClassName": .subdomain, "volumeAttributesClassName": .subdomain,
        "volumeMode": .alwaysOneOf(["Block", "Filesystem"]),
      ],
      "core.v1.TypedLocalObjectReference core.v1.TypedObjectReference": ["*": .custom],
    ]
  }

  var typeChecks: TypeChecks { ["core.v1.PersistentVolumeClaimSpec": { $0.checkClaim($1) }] }

  /// Drops the data sources that cannot be used, unless the stored claim has one.
  private func prepareDataSource(_ object: inout Value.Object, replacing old: Value?) {
    guard var spec = object["spec"] else { return }
    // References to other namespaces are behind the gate CrossNamespaceVolumeDataSource.
    if old?["dataSourceRef"] == nil, !spec.string("dataSourceRef", "namespace").isEmpty {
      spec = spec.with("dataSourceRef", nil)
    }
    let source = [spec.string("dataSource", "apiGroup"), spec.string("dataSource", "kind")]
    if (old?["dataSource"] ?? old?["dataSourceRef"] ?? spec["dataSourceRef"]) == nil,
      source != ["", "PersistentVolumeClaim"],
      source != ["snapshot.storage.k8s.io", "VolumeSnapshot"]
    {
      spec = spec.with("dataSource", nil)
    }
    object["spec"] = withBothDataSources(spec)
  }

  /// Copies `dataSource` or `dataSourceRef` to the other field, if that is unset.
  private func withBothDataSources(_ spec: Value) -> Value {
    guard let reference = spec["dataSourceRef"] else {
      return spec.with("dataSourceRef", spec["dataSource"])
    }
    guard spec["dataSource"] == nil, Value.isMissing(reference["namespace"]) else { return spec }
    return spec.with("dataSource", reference.with("namespace", nil))
  }
}

extension RuleChecker {
  fileprivate mutating func checkClaim(_ spec: Value) {
    checkVolumeAccess(spec, "at least 1 access mode is required")
    // kube-apiserver's errors omit `requests` from the path.
    if let size = spec[path: "resources", "requests", "storage"] {
      if size.quantityValue <= 0 {
        invalid("resources[storage]", size, "must be greater than zero")
      }
    } else {
      required("resources[storage]")
    }
    for field in ["dataSource", "dataSourceRef"] {
      guard let source = spec[field] else { continue }
      inside(.field(field)) { checker in
        checker.require(strings: "name", "kind", of: source)
        if Value.isMissing(source["apiGroup"]), source["kind"] != "PersistentVolumeClaim" {
          checker.invalid(
            "", source["kind"],
            "must be 'PersistentVolumeClaim' when referencing the default apiGroup")
        }
        if checker.old?[path: "spec", field, "apiGroup"] == nil {
          checker.check(source["apiGroup"], .subdomain, at: "apiGroup")
        }
        checker.check(source["namespace"], .label, at: "namespace")
      }
    }
    guard let source = spec["dataSource"], let reference = spec["dataSourceRef"] else { return }
    if !Value.isMissing(reference["namespace"]) {
      invalid("", shown: "{}", "may not be specified when dataSourceRef.namespace is specified")
    } else if source != reference.with("namespace", nil) {
      invalid("", shown: "{}", "must match dataSourceRef")
    }
  }

  /// Validates the access modes of a claim or a volume. `detail` explains that one is required.
  mutating func checkVolumeAccess(_ spec: Value, _ detail: ByteString = "") {
    let shared = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce"]
    let modes = spec.list("accessModes")
    if modes.isEmpty { required("accessModes", detail) }
    check(spec["accessModes"], .listOf(shared + ["ReadWriteOncePod"]), at: "accessModes")
    if modes.contains("ReadWriteOncePod"), shared.contains(where: { modes.contains(.string($0)) }) {
      forbidden("accessModes", "may not use ReadWriteOncePod with other access modes")
    }
  }

  private static let resizeStatuses = [
    "ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress",
    "NodeResizeInfeasible", "NodeResizePending",
  ]

  fileprivate mutating func checkClaimStatus(_ status: Value) {
    for member in status["capacity"]?.object?.members ?? [] {
      checkVolumeSize(member.value, at: "capacity[\(member.name)]")
    }
    for member in status["allocatedResourceStatuses"]?.object?.members ?? [] {
      _ = checkClaimResource(member.name, at: "allocatedResourceStatuses")
      if !Self.resizeStatuses.contains(member.value.string ?? "") {
        unsupported("allocatedResourceStatuses", .string(member.name), Self.resizeStatuses)
      }
    }
    for member in status["allocatedResources"]?.object?.members ?? []
    where checkClaimResource(member.name, at: "allocatedResources") {
      checkVolumeSize(member.value, at: "allocatedResources[\(member.name)]")
    }
  }

  mutating func checkVolumeSize(_ size: Value, at field: ByteString) {
    guard size.quantityValue < 0 else { return }
    invalid(
      field, shown: "\((size.quantityValue - 999_999_999) / 1_000_000_000)",
      "must be a valid resource quantity")
  }

  /// Checks that a resource is `storage` or one of a third party. Returns whether it is.
  private mutating func checkClaimResource(_ name: ByteString, at field: ByteString) -> Bool {
    if !NameRules.isQualifiedName(name) {
      check(.string(name), .qualifiedName, at: field)
    } else if name == "storage" || name.contains("/") && !name.contains("kubernetes.io/") {
      return true
    } else {
      unsupported(field, .string(name), ["storage"])
    }
    return false
  }
}

extension Cells {
  fileprivate static let persistentVolumeClaimCells: [ByteString: Cell] = [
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
