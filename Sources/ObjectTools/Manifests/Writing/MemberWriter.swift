internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Applies manifests as the members of an apply set.
struct MemberWriter: ManifestWriter {
  let membership: Membership
  let cluster: ClusterWriter

  init(_ membership: Membership, _ cluster: ClusterWriter) {
    self.membership = membership
    self.cluster = cluster
  }

  var objects: ObjectImport { cluster.objects }

  func write(applying manifest: Manifest, _ kinds: ResourceTable) throws(WriteFailure)
    -> ObjectWrite
  {
    var member = manifest
    // The annotation records the manifest as it was written, without the label.
    member.applied = manifest.applied ?? manifest.object
    member.object = membership.labeled(manifest.object)
    // An exported object is written even if it only gets the label.
    if member.purpose == .export {
      member.purpose = .input
    }

    var write = try objects.write(applying: member, kinds)
    guard manifest.key != membership.parent.key else {
      throw .rejected(.badRequest("it is the parent of the apply set; give the set another name"))
    }
    write.request.previouslyApplied = membership.lastApplied(at: manifest.key)
    return write
  }

  func link(_ manifest: inout Manifest, to input: AppliedSet, _ table: ResourceTable)
    async throws(WriteFailure) -> OwnerLinks
  {
    var links = try await OwnerLinks(&manifest, to: input, table, objects)
    try await links.addStoredOwners(to: &manifest, objects) { membership.previous[$0] != nil }
    return links
  }

  func execute(_ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord)
    async throws(ImportFailure) -> ImportResult
  {
    try await execute(item, replacing: current) { nil }
  }

  /// - Parameter reasonToSkip: returns why a write that no rule forbids is not made, if it is not.
  func execute(
    _ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord,
    unless reasonToSkip: () async throws(WriteFailure) -> ByteString?
  ) async throws(ImportFailure) -> ImportResult {
    do throws(WriteFailure) {
      if let result = try await cluster.resultWithoutWrite(item, current) { return result }
      if let result = resultIfCreatedOnce(item) { return result }
      if let reason = try await reasonToSkip() {
        return ImportResult(action: .unchanged, former: current.record, reasonToSkip: reason)
      }

      return try await update(item, replacing: current)
    } catch {
      var failure = ImportFailure(error)
      failure.isBlocked = ObjectImport.isValid(item.write, over: nil, among: item.others)
      throw failure
    }
  }

  /// Returns nil unless a rule forbids the second creation of a missing object.
  private func resultIfCreatedOnce(_ item: ManifestWrite) -> ImportResult? {
    guard let once = ApplyRule.createOnce.mark(on: item.manifest.object),
      membership.previous[item.write.request.key] != nil
    else { return nil }
    var result = ImportResult(action: .unchanged)
    result.warn(["\(item.manifest.title): not created again, because of \(once)"], as: .unchanged)
    return result
  }

  // MARK: Drift

  func update(_ item: ManifestWrite, replacing current: WriteMachine.CurrentRecord)
    async throws(WriteFailure) -> ImportResult
  {
    var item = item
    let removesDrift = objects.options.removesDrift
    if removesDrift, let record = current.record, let live = try? item.write.request.shown(record) {
      let drift = try await drift(in: live, item.write)
      item.write = objects.removing(drift, of: live, record, from: item.write, among: item.others)
    }
    var result = try await cluster.update(item, replacing: current)
    guard let merge = result.merge else { return result }

    let writers = item.write.otherWriters
    // The cluster's writer has named the fields that a conflict has cost.
    let edits =
      merge.way == .resolvedConflict ? [] : merge.overwritten { $0.isPerson || $0.isScript }
    let removed = edits.filter { removesDrift && $0.isRemoved }.map(\.field)
    let replaced = edits.filter { !removesDrift || !$0.isRemoved }.map(\.field)
    result.warn(writers.warnings(aboutOverwritten: replaced), as: .overwrittenEdit)
    result.warn(writers.warnings(aboutOverwritten: removed, verb: "removes"), as: .overwrittenEdit)

    let hasEdits = merge.plan.managedFields.contains { OwnedField.Writer($0).isEdit }
    if hasEdits || writers.replicasLeftOpen != nil {
      result.additions = try await drift(in: merge.object, item.write)
      result.warn(
        writers.warnings(aboutDrift: result.additions, advice: adviceOnDrift), as: .unchanged)
    }
    return result
  }

  /// Returns the fields that people have added. Without an autoscaler, they have done all scaling.
  private func drift(in state: Value, _ write: ObjectWrite) async throws(WriteFailure)
    -> [OwnedField]
  {
    let added = write.otherWriters.drift(in: state)
    let scale = write.otherWriters.unrecordedScale(in: state)
    if scale.isEmpty { return added }

    do throws(StoreFailure) {
      let autoscalers = try await Autoscalers(of: write.object, in: objects.store)
      let replicas = scale.first?.value(in: state, write.request.schema)
      return autoscalers.mayHaveSet(replicas) ? added : added + scale
    } catch { throw .store(error) }
  }

  private var adviceOnDrift: ByteString {
    if objects.options.removesDrift { return "it cannot be removed, so add it to the manifest" }
    let isFolder = membership.parent == ApplySet.ofFolder.parent
    return (isFolder ? "--manifests-remove-drift" : "--remove-drift") + " removes such fields"
  }
}
