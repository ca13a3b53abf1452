internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PersistentVolumeClaimStrategy: SubresourceStrategy {
  typealias Object = PersistentVolumeClaim

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.returnsDeletedObject = true
    $0.warnsOnEveryUpdate = true
  }

  /// A claim from before Kubernetes 1.24 has only `dataSource`.
  func prepareForRead(
    _ claim: inout PersistentVolumeClaim, stored: PersistentVolumeClaim, prefersIPv6: Bool
  ) {
    guard claim.spec.isPresent else { return }
    claim.spec = claim.spec.withBothDataSources
  }

  func prepareForCreate(_ claim: inout PersistentVolumeClaim, now: ByteString) {
    prepareForUpdate(&claim, from: Object(), now: now)
  }

  /// Drops the data sources that cannot be used, unless the stored claim has one.
  func prepareForUpdate(
    _ claim: inout PersistentVolumeClaim, from old: PersistentVolumeClaim, now: ByteString
  ) {
    var spec = claim.spec
    // References to other namespaces are behind the gate CrossNamespaceVolumeDataSource.
    if old.spec.dataSourceRef == nil, spec.dataSourceRef?.namespace?.isEmpty == false {
      spec.dataSourceRef = nil
    }
    if old.spec.dataSource == nil, old.spec.dataSourceRef == nil, spec.dataSourceRef == nil,
      let source = spec.dataSource.map({ [$0.apiGroup ?? "", $0.kind] }),
      source != ["", "PersistentVolumeClaim"],
      source != ["snapshot.storage.k8s.io", "VolumeSnapshot"]
    {
      spec.dataSource = nil
    }
    claim.spec = spec.withBothDataSources
  }

  static let classAnnotation = "volume.beta.kubernetes.io/storage-class"

  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {
    guard old.spec.isPresent, new.spec.isPresent else { return }
    let before = old.spec.withBothDataSources
    var spec = new.spec
    var changeable: [PartialKeyPath<PersistentVolumeClaimSpec>] =
      before.volumeName.isEmpty ? [\.volumeName] : []
    // A claim without a class can get one. If the legacy annotation names a class, the field can replace it.
    let legacy = old.metadata.annotations[Self.classAnnotation]
    let annotation = new.metadata.annotations[Self.classAnnotation]
    let getsClass =
      before.storageClassName == nil && (legacy == nil || legacy == spec.storageClassName)
    if getsClass { changeable.append(\.storageClassName) }
    // A write to the status may change any annotation.
    if legacy ?? "" != annotation ?? "", !(getsClass && annotation == nil), old.status == new.status
    {
      let field = "\(\Object.metadata.annotations).\(Self.classAnnotation)"
      checker.invalid(field, .string(annotation ?? ""), "field is immutable")
    }
    let (oldSize, size) = (before.resources.requests["storage"], spec.resources.requests["storage"])
    if old.status.phase == .bound {
      changeable.append(\.volumeAttributesClassName)
      spec[\.resources.requests] = spec[\.resources.requests]?.with("storage", oldSize)
    }
    let changed = before.changedFields(in: spec, except: changeable)
    if !changed.isEmpty {
      checker.forbidden(
        \Object.spec,
        "spec is immutable after creation except resources.requests and volumeAttributesClassName for "
          + "bound claims", changed: changed)
    }
    if isLess(size, than: oldSize), !isLess(old.status.capacity["storage"], than: size) {
      checker.forbidden(
        "\(\Object.spec.resources.requests).storage", "field can not be less than status.capacity")
    }
    checker.immutable(\.volumeMode, of: before, and: spec)
    let attributes = spec.volumeAttributesClassName
    if attributes ?? "" == "", attributes != before.volumeAttributesClassName,
      old.status.currentVolumeAttributesClassName != nil
    {
      checker.forbidden(
        \Object.spec.volumeAttributesClassName,
        "update to \(attributes == nil ? "nil" : "empty string") is forbidden when "
          + "status.currentVolumeAttributesClassName is not nil")
    }
  }

  /// Compares two sizes. Update rules also see them as integer billionths, which can exceed the range of a Quantity.
  private func isLess(_ size: Value?, than other: Value?) -> Bool {
    if let size = Int128(size?.string ?? "0"), let other = Int128(other?.string ?? "0") {
      return size < other
    }
    return size?.quantityValue ?? 0 < other?.quantityValue ?? 0
  }

  func validateStatus(of claim: PersistentVolumeClaim, _ checker: inout RuleChecker) {
    checker.ifSet(\.status, of: claim) { $0.checkClaimStatus($1) }
  }

  func warnings(for claim: PersistentVolumeClaim, replacing old: PersistentVolumeClaim?)
    -> [ByteString]
  {
    let lists = [\Object.spec.resources.requests, \.spec.resources.limits]
    let fractions = lists.compactMap { list -> ByteString? in
      guard let size = claim[keyPath: list]["storage"], size.quantityValue % 1_000_000_000 != 0
      else { return nil }
      return "\(list)[storage]: fractional byte value \(FieldError.text(size)) is "
        + "invalid, must be an integer"
    }
    return Self.classWarnings(for: claim.metadata) + fractions
  }

  static func classWarnings(for metadata: ObjectMeta) -> [ByteString] {
    guard metadata.annotations[classAnnotation] != nil else { return [] }
    return [
      "\(\Object.metadata.annotations)[\(classAnnotation)]: deprecated since v1.8; use \"storageClassName\" "
        + "attribute instead"
    ]
  }

  static let typeRules: [TypeRule] = [
    .defaults(PersistentVolumeClaimSpec.self, values: [\.volumeMode: "Filesystem"]),
    .defaults(
      PersistentVolumeClaimStatus.self, also: PersistentVolumeStatus.self,
      values: [\.phase: "Pending"]),
    .fields(
      PersistentVolumeClaimSpec.self,
      rules: [
        \.storageClassName: .subdomain, \.volumeAttributesClassName: .subdomain,
        \.volumeMode: .alwaysOneOf(["Block", "Filesystem"]),
      ]),
    .fields(
      TypedLocalObjectReference.self, also: TypedObjectReference.self, replacesSchema: true),
    .check(PersistentVolumeClaimSpec.self) { $0.checkClaim($1) },
  ]
}

extension PersistentVolumeClaimSpec {
  /// The reference in `dataSourceRef`, unless it names a namespace.
  fileprivate var localReference: TypedLocalObjectReference? {
    guard let reference = dataSourceRef, reference.namespace ?? "" == "" else { return nil }
    return reference.changed { $0.namespace = nil }.as(TypedLocalObjectReference.self)
  }

  /// Copies `dataSource` or `dataSourceRef` to the other field, if that is unset.
  fileprivate var withBothDataSources: Self {
    changed {
      $0.dataSourceRef = dataSourceRef ?? dataSource?.as(TypedObjectReference.self)
      $0.dataSource = dataSource ?? localReference
    }
  }
}

extension RuleChecker {
  fileprivate mutating func checkClaim(_ spec: PersistentVolumeClaimSpec) {
    checkVolumeAccess(spec.accessModes, "at least 1 access mode is required")
    // kube-apiserver's errors omit `requests` from the path.
    let storage = "\(\PersistentVolumeClaimSpec.resources)[storage]"
    if let size = spec.resources.requests["storage"] {
      if size.quantityValue <= 0 { invalid(storage, size, "must be greater than zero") }
    } else {
      required(storage)
    }
    let before = PersistentVolumeClaim(old ?? .null).spec
    for field: PersistentVolumeClaimSpec.Field in [\.dataSource, \.dataSourceRef] {
      guard let source = spec[field].map(TypedObjectReference.init(raw:)) else { continue }
      inside(field) { checker in
        checker.require(\.name, \.kind, of: source)
        if source.apiGroup ?? "" == "", source.kind != "PersistentVolumeClaim" {
          checker.invalid(
            "", source[\.kind],
            "must be 'PersistentVolumeClaim' when referencing the default apiGroup")
        }
        if TypedObjectReference(before[field] ?? .null).apiGroup == nil {
          checker.check(\.apiGroup, of: source, .subdomain)
        }
        checker.check(\.namespace, of: source, .label)
      }
    }
    guard let source = spec.dataSource, spec.dataSourceRef != nil else { return }
    if spec.localReference == nil {
      invalid("", shown: "{}", "may not be specified when dataSourceRef.namespace is specified")
    } else if source != spec.localReference {
      invalid("", shown: "{}", "must match dataSourceRef")
    }
  }

  /// Validates the access modes of a claim or a volume. `detail` explains that one is required.
  mutating func checkVolumeAccess(_ modes: ListView<ByteString>, _ detail: ByteString = "") {
    let shared = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce"]
    let field = \PersistentVolumeSpec.accessModes
    if modes.isEmpty { required(field, detail) }
    check(modes.raw, .listOf(shared + ["ReadWriteOncePod"]), at: field)
    if modes.contains("ReadWriteOncePod"), shared.contains(where: { modes.contains($0) }) {
      forbidden(field, "may not use ReadWriteOncePod with other access modes")
    }
  }

  private static let resizeStatuses = [
    "ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress",
    "NodeResizeInfeasible", "NodeResizePending",
  ]

  fileprivate mutating func checkClaimStatus(_ status: PersistentVolumeClaimStatus) {
    typealias Status = PersistentVolumeClaimStatus
    for (name, size) in status.capacity { checkVolumeSize(size, at: \Status.capacity[name]) }
    for (name, state) in status.allocatedResourceStatuses {
      _ = checkClaimResource(name, at: \Status.allocatedResourceStatuses)
      if !Self.resizeStatuses.contains(state) {
        unsupported(\Status.allocatedResourceStatuses, name.raw, Self.resizeStatuses)
      }
    }
    for (name, size) in status.allocatedResources
    where checkClaimResource(name, at: \Status.allocatedResources) {
      checkVolumeSize(size, at: \Status.allocatedResources[name])
    }
  }

  mutating func checkVolumeSize(_ size: Value, at field: @autoclosure () -> any FieldName) {
    guard size.quantityValue < 0 else { return }
    invalid(
      field(), shown: "\((size.quantityValue - 999_999_999) / 1_000_000_000)",
      "must be a valid resource quantity")
  }

  /// Checks that a resource is `storage` or one of a third party. Returns whether it is.
  private mutating func checkClaimResource(_ name: ByteString, at field: AnyKeyPath) -> Bool {
    if !NameRules.isQualifiedName(name) {
      check(.string(name), .qualifiedName, at: field)
    } else if name == "storage" || !Self.isNative(name) {
      return true
    } else {
      unsupported(field, .string(name), ["storage"])
    }
    return false
  }
}

extension PersistentVolumeClaimStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<PersistentVolumeClaim>] = [
    "Status": { claim, _ in Cells.phase(claim.status.phase.rawValue, claim.metadata) },
    "Volume": { claim, _ in claim.spec.volumeName },
    // The bound volume's capacity, not the requested size.
    "Capacity": { claim, _ in
      claim.spec.volumeName.isEmpty ? "" : claim.status.capacity.raw.string("storage", or: "0")
    },
    "Access Modes": { claim, _ in
      claim.spec.volumeName.isEmpty ? "" : Cells.modes(claim.status.accessModes)
    },
    "StorageClass": { claim, _ in Cells.storageClass(claim.spec.storageClassName, claim.metadata)
    },
    "VolumeAttributesClass": { claim, _ in
      Cells.text(claim.spec.volumeAttributesClassName, or: Cells.unset)
    },
    "VolumeMode": { claim, _ in Cells.text(claim.spec.volumeMode?.rawValue, or: Cells.unset) },
  ]
}
