internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

struct ImportResult: Sendable {
  var action: ImportAction
  /// The object's record before the write.
  var former: StoredRecord?
  /// Whether the object has the last-applied annotation, by which a later apply removes fields.
  var isTracked = true
  var isTerminating = false
  /// The object after and before a change. They are set only for a diff.
  var after: Value?
  var before: Value?
  var warnings: [(reason: Harmless, text: ByteString)] = []
  var harms: [FoundHarm] = []
  /// In an apply set, the fields that people's tools have added, and that the object keeps.
  var additions: [OwnedField] = []
  var kept: [KeptValue] = []
  /// In an apply set, the manifest's entry in `VersionContents.restricted`.
  var restriction: ByteString?
  /// The error, if the write must not count as done.
  var refusal: ManifestError?
  /// The update of a stored object, for the writers to inspect.
  var merge: CompletedMerge?
  /// Why the manifest is neither applied, nor recorded in the apply set.
  var reasonToSkip: ByteString?
  /// The revision of the write, if there was one.
  var revision: Revision?

  mutating func warn(_ texts: [ByteString], as reason: Harmless) {
    warnings += texts.map { (reason, $0) }
  }
}

struct ImportFailure: Error {
  var cause: WriteFailure
  /// Whether it is known to be due to the store's state, and not to the manifest.
  var isBlocked = false

  init(_ cause: WriteFailure) { self.cause = cause }
}

/// Applies and prunes single objects, doing the work of both `kubectl apply` and the API server.
final class ObjectImport: Sendable {
  let store: any WritableObjectStore
  let admission: any WriteAdmission
  let options: ImportOptions
  /// Returns seconds since 1970.
  let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64
  /// Caches decoded Namespaces and other objects that admission reads for most manifests.
  private let cache = ObjectCache()
  let writer: ObjectWriter
  let checksCRDs: Bool
  let isStaged: Bool
  /// Nil if all writes are judged together, or not at all.
  let gate: (any WriteGate)?

  /// kubectl knows this field manager as its own, and migrates its fields to server-side apply.
  static let fieldManager = "kubectl-client-side-apply"

  /// - Parameter checksCRDs: whether a custom resource is written only under its stored CRD.
  init(
    _ store: any WritableObjectStore, _ admission: any WriteAdmission, _ options: ImportOptions,
    gate: (any WriteGate)? = nil, checksCRDs: Bool = true, now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    self.store = store
    self.admission = admission
    self.options = options
    self.gate = gate
    self.checksCRDs = checksCRDs
    self.now = now
    self.random = random
    isStaged = store is StagedStore
    writer = ObjectWriter(store, admission: admission, checksCRDs: checksCRDs, now: now)
  }

  var stamp: RequestStamp {
    let high = random()
    return RequestStamp(seconds: now(), random: UInt128(high) << 64 | UInt128(random()))
  }

  var writeOptions: WriteOptions {
    var result = WriteOptions()
    (result.isPreview, result.requester) = (options.isDryRun, admission.user)
    // Manifests are decoded earlier, so this concerns only the fields that an older release lacks.
    result.fieldValidation = options.validation
    return result
  }

  // MARK: Applying

  func write(applying manifest: Manifest, _ kinds: ResourceTable) throws(WriteFailure)
    -> ObjectWrite
  {
    var writeOptions = writeOptions
    writeOptions.fieldManager = Self.fieldManager
    if let unknown = manifest.unknownValues, let root = manifest.root {
      writeOptions.excusesError = { unknown.mayCause($0, in: root) }
    }
    let reference = manifest.reference
    do throws(APIError) {
      // Even "unchanged" tells what an object holds.
      try admission.authorize("get", reference)
      var request = try WriteRequest(
        applying: manifest, options: writeOptions, kinds: kinds, at: stamp)
      request.read = { [cache] in cache.object(of: $0) }
      if let ignored = try IgnoredFields(of: manifest) {
        request.amendMerge = { ignored.restored(in: $0, from: $1) }
      }

      var write = ObjectWrite(request: request, object: reference, body: manifest.object)
      if manifest.applied != nil || manifest.purpose != .input {
        write.confirm = { plan, current, request throws(APIError) in
          try self.confirm(plan, of: manifest, request, replacing: current)
        }
      }
      return write
    } catch { throw .rejected(error) }
  }

  private func confirm(
    _ plan: WritePlan, of manifest: Manifest, _ request: WriteRequest,
    replacing current: StoredRecord
  ) throws(APIError) -> Bool {
    if manifest.purpose == .placeholder { return false }
    let live = StoredValue(current.value).object?["metadata"] ?? .emptyObject
    let written = manifest.applied?["metadata"] ?? .emptyObject
    let version = written.string("resourceVersion")
    if !version.isEmpty, version != "\(current.modRevision.rawValue)", written["uid"] == live["uid"]
    {
      throw .conflict(
        manifest.type, manifest.name,
        "the object has been modified since resourceVersion \(version); get it again, or remove "
          + "metadata.resourceVersion to overwrite the change")
    }

    guard manifest.purpose == .export, options.prune == nil else { return true }
    let states = [try? request.shown(current, after: nil), plan.response(at: .zero)].map { object in
      object.map { ObjectDifference.content(of: $0).withMetadata { $0["generation"] = nil } }
    }
    return states[0] != states[1]
  }

  func result(of done: WriteMachine.Completion, _ write: ObjectWrite) -> ImportResult {
    var result = ImportResult(
      action: done.former == nil ? .created : done.plan.change == .none ? .unchanged : .configured,
      former: done.former, isTracked: done.plan.annotations?[LastApplied.annotation] != nil,
      isTerminating: done.plan.isTerminating)
    result.warn(done.plan.warnings, as: .advice)
    result.revision = result.action == .unchanged ? nil : done.revision
    if options.showsDifferences, result.action != .unchanged {
      result.after = done.plan.response(at: done.revision)
      result.before = Self.formerObject(of: done, write.request)
    }
    return result
  }

  /// Returns the old object in the request's version, or as it is stored if the write did not convert it.
  static func formerObject(of done: WriteMachine.Completion, _ request: WriteRequest)
    -> Value?
  {
    done.former.flatMap { (try? request.shown($0, after: done)) ?? StoredValue($0.value).object }
  }

  // MARK: Pruning

  func deletion(
    of object: ObjectReference, _ kinds: ResourceTable, _ policies: AdmissionPolicies?
  ) throws(WriteFailure) -> ObjectWrite {
    var request: WriteRequest
    do throws(APIError) {
      try admission.authorize("get", object)
      request = try WriteRequest(deleting: object, options: writeOptions, kinds: kinds, at: stamp)
    } catch { throw .rejected(error) }
    if let policies { request.policies = policies }
    return ObjectWrite(request: request, object: object)
  }

  /// Deletes an object, and returns its last state; nil if it has gone or is no longer prunable.
  func prune(
    _ object: ObjectReference, _ kinds: ResourceTable, _ policies: AdmissionPolicies?,
    _ rules: any PruneRules
  ) async throws(WriteFailure) -> Value? {
    var write = try deletion(of: object, kinds, policies)
    write.confirm = { _, current, _ in
      StoredValue(current.value).object.map { rules.isPrunable($0, at: current.key) } ?? false
    }

    do throws(WriteFailure) {
      let done = try await ObjectWriter(store, admission: admission, checksCRDs: false, now: now)
        .execute(write, replacing: .found(try await writer.record(object.key)))
      return done.plan.change == .none ? nil : Self.formerObject(of: done, write.request)
    } catch {
      if error.code == 404 { return nil }
      throw error
    }
  }

  /// Takes an object out of its apply set, by removing the set's label.
  func release(
    _ object: ObjectReference, _ kinds: ResourceTable, _ policies: AdmissionPolicies?
  ) async throws(WriteFailure) {
    let patch = Value.emptyObject.with(path: ["metadata", "labels", ApplySetLabel.member], .null)
    do throws(APIError) { try admission.authorize("get", object) } catch { throw .rejected(error) }
    var request = try metadataPatch(patch, of: object, kinds)
    if let policies { request.policies = policies }
    _ = try await writer.execute(
      ObjectWrite(request: request, object: object, body: patch),
      replacing: .found(try await writer.record(object.key)))
  }

  /// Returns a merge patch that leaves the object in its stored version.
  func metadataPatch(_ patch: Value, of object: ObjectReference, _ kinds: ResourceTable)
    throws(WriteFailure) -> WriteRequest
  {
    do throws(APIError) {
      var request = try WriteRequest(
        .patch, type: object.type, version: object.version, namespace: object.namespace,
        name: object.name, patch: ObjectPatch(.merge, patch), options: writeOptions, kinds: kinds,
        at: stamp)
      request.keepsVersion = true
      return request
    } catch { throw .rejected(error) }
  }

  // MARK: Reading

  /// Returns the UID of a stored object; nil if there is none.
  /// - Parameter asOwner: whether one that is about to take its dependents along counts as missing.
  func uid(of object: ObjectReference, asOwner: Bool = false) async throws(WriteFailure) -> Value? {
    do throws(APIError) { try admission.authorize("get", object) } catch { throw .rejected(error) }
    guard let record = try await writer.record(object.key) else { return nil }
    guard let stored = cache.object(of: record) else { throw .unreadable(record) }
    if asOwner, stored.isDeletingDependents { return nil }
    return stored[path: "metadata", "uid"]
  }

  /// Whether the store is known not to hold an object with this UID.
  func lacks(_ object: ObjectReference, uid: Value?, asOwner: Bool = false) async -> Bool {
    do { return try await self.uid(of: object, asOwner: asOwner) != uid } catch { return false }
  }
}
