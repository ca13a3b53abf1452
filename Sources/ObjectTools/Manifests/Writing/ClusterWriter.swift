internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Applies manifests to objects that other clients write too, under the objects' `ApplyRule`s.
struct ClusterWriter: ManifestWriter {
  let objects: ObjectImport
  var replacement = ReplacementRule.ofManifests
  private let crds: CRDCheck

  init(_ objects: ObjectImport) {
    self.objects = objects
    crds = CRDCheck(objects.admission)
  }

  func write(applying manifest: Manifest, _ kinds: ResourceTable) throws(WriteFailure)
    -> ObjectWrite
  {
    try objects.write(applying: manifest, kinds)
  }

  func link(_ manifest: inout Manifest, to input: AppliedSet, _ table: ResourceTable)
    async throws(WriteFailure) -> OwnerLinks
  {
    var links = try await OwnerLinks(&manifest, to: input, table, objects)
    try await links.addStoredOwners(to: &manifest, objects) { _ in false }
    return links
  }

  func execute(_ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord)
    async throws(ImportFailure) -> ImportResult
  {
    do throws(WriteFailure) {
      if let result = try await resultWithoutWrite(item, current) { return result }
      return try await update(item, replacing: current)
    } catch { throw ImportFailure(error) }
  }

  /// Returns nil unless a rule forbids the update of the stored object.
  func resultWithoutWrite(_ item: ManifestWrite, _ current: WriteMachine.CurrentRecord)
    async throws(WriteFailure) -> ImportResult?
  {
    if let result = Self.resultIfSuspended(current.record, item.manifest) { return result }
    guard ApplyRule.preventsUpdates(of: item.manifest.object),
      let record = try await objects.writer.record(item.write.request.key)
    else { return nil }
    return ImportResult(action: .unchanged, former: record)
  }

  /// Creates, updates or replaces the object.
  func update(_ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord)
    async throws(WriteFailure) -> ImportResult
  {
    let manifest = item.manifest
    let controlled = try await ControllerFields(of: item, over: current.record, in: objects.store)
    var item = item
    if let controlled {
      item.write = item.write.amending { controlled.restored(in: $0, from: $1) }
    }

    let admitted =
      manifest.isCRD ? try await objects.gate?.admit(crd: manifest, in: objects.store) : nil
    let rules = UpdateRules(replacement: replacement) {
      $0.harms(of: manifest, unrecorded: controlled?.unrecorded ?? [])
    }
    var result = try await updateUnlessSuspended(item, replacing: current, rules)
    result.harms += admitted ?? []
    guard let merge = result.merge else { return result }

    let writers = item.write.otherWriters
    result.kept = controlled?.kept(by: merge) ?? []
    result.warn(writers.warnings(aboutKept: result.kept.map(\.field)), as: .unchanged)
    if merge.way == .resolvedConflict {
      let lost = merge.overwritten { !$0.isController && $0.manager != ObjectImport.fieldManager }
      result.warn(writers.warnings(aboutOverwritten: lost.map(\.field)), as: .overwrittenEdit)
    }
    if manifest.isCRD, result.action == .configured {
      let texts = await crds.warnings(
        aboutApplying: manifest, over: result.former, in: objects.store)
      result.warn(texts, as: .invalidated)
    }
    return result
  }

  private func updateUnlessSuspended(
    _ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord, _ rules: UpdateRules
  ) async throws(WriteFailure) -> ImportResult {
    let manifest = item.manifest
    var write = item.write
    if objects.isStaged {
      return try await objects.update(write, replacing: current, among: item.others, rules)
    }

    // Without a stage, the object may be read only after a conflict.
    write.confirm = { [confirm = write.confirm] plan, record, request throws(APIError) in
      if Self.resultIfSuspended(record, manifest) != nil { return false }
      return try confirm?(plan, record, request) ?? true
    }
    do throws(WriteFailure) {
      let result = try await objects.update(
        write, replacing: current, among: item.others, rules)
      return Self.resultIfSuspended(result.former, manifest) ?? result
    } catch {
      guard case .rejected = error,
        let result = Self.resultIfSuspended(try await objects.writer.record(manifest.key), manifest)
      else { throw error }
      return result
    }
  }

  /// Returns nil unless the stored object has a mark that forbids all changes.
  private static func resultIfSuspended(_ record: StoredRecord?, _ manifest: Manifest)
    -> ImportResult?
  {
    // The search spares most objects a further decoding.
    guard let record, manifest.purpose != .applySetParent,
      ByteString(decoding: record.value).contains(ApplyRule.flux),
      let mark = StoredValue(record.value).object.flatMap(ApplyRule.suspend.mark)
    else { return nil }
    return ImportResult(action: .unchanged, former: record, reasonToSkip: "\(mark) protects it")
  }

  /// Returns why a manifest is left out, if it is the runtime state in another cluster's dump.
  func noticeIfForeign(_ manifest: Manifest) async -> ManifestError? {
    let uid = manifest.applied?[path: "metadata", "uid"]
    guard uid != nil || RuntimeState.isAPIServerLease(manifest.object, manifest.type),
      let reason = RuntimeState.reason(manifest.object, manifest.type)
    else { return nil }
    if uid != nil, await !objects.lacks(manifest.reference, uid: uid) { return nil }
    return manifest.errorMessage("skipped, because it is \(reason) from another cluster")
  }
}
