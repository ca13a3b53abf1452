internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// Accepts the names of CRDs and establishes them, and deletes the custom resources of terminating CRDs.
struct CRDController: ObjectController {
  static let names = ["customresourcedefinitions"]
  static let isPartOfAPIServer = true

  private typealias Names = CustomResourceDefinitionNames

  private static let type = ResourceType.builtIn("customresourcedefinitions")

  private var givenNames = CRDNames()
  /// The deletion progress of each terminating CRD.
  private var removals: [Bytes: ContentDeleter] = [:]

  func watches(_ type: ResourceType) -> Bool {
    type.isCustom || type.storagePath == Self.type.storagePath
  }

  func isAffected(by object: ObservedObject) -> Bool {
    !object.type.isCustom || object.record == nil && !removals.isEmpty
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.isCustom {
      if object.record != nil || removals.isEmpty { return }
      let key = Self.type.key(namespace: nil, name: object.type.qualifiedName)
      if removals[key]?.objectWasDeleted() ?? false { queue.add(key) }
      return
    }
    queue.add(object.key)
    let crd = object.record.flatMap { StoredValue($0.value).object } ?? .emptyObject
    // Ignore an invalid CRD, so that it cannot claim the names of a valid one.
    let isValid = StoredCRDs.problem(with: crd, at: object.key) == nil
    let names = isValid ? CRDName.accepted(for: crd) : []
    let age = (crd.metadata.text(\.creationTimestamp), object.record?.modRevision ?? .zero)
    for key in givenNames.set(names, since: age, of: object.key) { queue.add(key) }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    givenNames.stopWaiting(key)
    // Wait until the initial scan has seen all CRDs, because a name in use could otherwise appear free.
    guard pass.scan.hasSeen(Self.type) else { return pass.requeue(after: 0) }
    guard let record = try view.record(key),
      let crd = try? record.object(Self.type, in: Self.type.apiVersion("v1")),
      // Skip a CRD whose key does not match its name: updates would be rejected, or applied to another CRD.
      StoredCRDs.isAtOwnKey(crd, key)
    else {
      removals[key] = nil
      return
    }
    if crd.metadata[\.deletionTimestamp] != nil {
      return try remove(crd, record, in: view, &pass)
    }
    let accepted = accepted(crd, key, pass.time)
    if CustomResourceDefinition(accepted)[\.status] != CustomResourceDefinition(crd)[\.status] {
      pass.replace("status", Self.type, accepted)
    }
  }

  /// Returns the CRD with its `acceptedNames` and conditions updated.
  private mutating func accepted(_ crd: Value, _ key: Bytes, _ time: Value) -> Value {
    if let problem = StoredCRDs.problem(with: crd, at: key) {
      var conditions = StatusConditions(of: crd, time: time)
      conditions.set("NamesAccepted", false, "InvalidNames", problem)
      conditions.set("Established", false, "NotAccepted", "not all names are accepted")
      return conditions.applied(to: crd)
    }
    let wanted = CustomResourceDefinition(crd).spec.names
    let given = CustomResourceDefinition(crd).status.acceptedNames
    var names = Names()
    names[\.categories] = wanted[\.categories]
    var conflict: (reason: ByteString, message: ByteString)?
    // Whether an older CRD has one of this CRD's accepted names, which this CRD then loses.
    var isContested = false
    for (field, reason) in [
      (\.plural, "PluralConflict"), (\.singular, "SingularConflict"),
      (\.shortNames, "ShortNamesConflict"), (\.kind, "KindConflict"),
      (\.listKind, "ListKindConflict"),
    ] as [(Names.Field, ByteString)] {
      let fields = Names { $0[field] = wanted[field] }
      let taken = CRDName.all(in: fields.raw, of: crd).filter { givenNames.isTaken($0, for: key) }
      if taken.isEmpty {
        names[field] = wanted[field]
        continue
      }
      givenNames.wait(for: taken, key)
      let texts = taken.map { "\"\($0.text)\" is already in use" }
      conflict = (reason, texts.aggregated)
      let isOwn = given[field] == wanted[field]
      isContested = isContested || isOwn
      names[field] = isOwn ? nil : given[field]
    }
    names.setDefaults([\.plural: "", \.kind: ""])
    var conditions = StatusConditions(of: crd, time: time)
    if let conflict {
      conditions.set("NamesAccepted", false, conflict.reason, conflict.message)
      if isContested || !conditions.isTrue("Established") {
        conditions.set("Established", false, "NotAccepted", "not all names are accepted")
      }
    } else {
      conditions.set("NamesAccepted", true, "NoConflicts", "no conflicts found")
      if !conditions.isTrue("Established") {
        conditions.set(
          "Established", true, "InitialNamesAccepted", "the initial names have been accepted")
      }
    }
    if let approval = APIApproval(of: crd) {
      conditions.set(
        "KubernetesAPIApprovalPolicyConformant", approval.state == .approved,
        approval.state.rawValue,
        approval.message)
    }
    let errors = StoredCRDs.structureErrors(in: crd).map(\.description)
    if errors.isEmpty {
      conditions.remove("NonStructuralSchema")
    } else {
      conditions.set("NonStructuralSchema", true, "Violations", errors.aggregated)
    }
    return CustomResourceDefinition(conditions.applied(to: crd))
      .changed { $0.status.acceptedNames = names }.raw
  }

  private mutating func remove(
    _ crd: Value, _ record: StoredRecord, in view: some StoreView,
    _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard crd.metadata.finalizers.contains(CRDFinalizer.finalizer) else { return }
    var conditions = StatusConditions(of: crd, time: pass.time)
    if GenericObject(crd).hasCondition("Terminating", "False") {
      return pass.release(record, Self.type, from: CRDFinalizer.finalizer)
    }
    let isAtEnd = try removals[record.key, default: ContentDeleter()].advance(
      Self.types(of: crd, at: record.key), in: nil, of: view, &pass)
    if isAtEnd, removals[record.key]?.isEmpty ?? true {
      conditions.set("Terminating", false, "InstanceDeletionCompleted", "removed all instances")
    } else if let failure = removals[record.key]?.failures.first {
      conditions.set(
        "Terminating", true, "InstanceDeletionFailed", "could not issue all deletes: \(failure)")
    } else {
      conditions.set(
        "Terminating", true, "InstanceDeletionInProgress", "CustomResource deletion is in progress")
    }
    let described = conditions.applied(to: crd)
    if described != crd { pass.replace("status", Self.type, described) }
  }

  /// Returns the type whose objects are deleted with a CRD; none if its keys could belong to another resource.
  private static func types(of crd: Value, at key: Bytes) -> [ResourceType] {
    guard StoredCRDs.problem(with: crd, at: key) == nil else { return [] }
    return StoredKinds.type(of: crd).map { [$0] } ?? []
  }
}
