internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Applies one manifest under the `ApplyRule`s that concern its write.
extension ObjectImport {
  func execute(
    _ write: ObjectWrite, replacing current: WriteMachine.CurrentRecord,
    among others: [Bytes: StoredRecord]
  ) async throws(WriteFailure) -> ImportResult {
    var record: StoredRecord?
    if case .found(let found) = current {
      record = found
    }
    if let result = resultIfSuspended(record) { return result }
    if let result = try await resultWithoutWrite(write) { return result }

    if write.object.type.isA(.customResourceDefinitions), !options.isOffline {
      if let reason = try await reasonNotToRollBack(crd: record, write) {
        return ImportResult(action: .unchanged, former: record, reasonToSkip: reason)
      }
      var result = try await update(write, replacing: current, among: others)
      if result.action == .configured {
        result.warnings += try await warnings(aboutChangeOf: result.former, write)
      }
      return result
    }

    guard options.membership != nil, let record, let hook = write.body.flatMap(ReleaseHook.init)
    else { return try await update(write, replacing: current, among: others) }
    guard let reason = try reasonNotToReplace(hook, record, write) else {
      return try await replace(record, by: write, among: others)
    }
    var result = try await update(write, replacing: current, among: others)
    if result.action != .replaced {
      result.warnings.append(
        "\(write.object.title): the hook is not created anew, because \(reason)")
    }
    return result
  }

  /// Returns nil unless the stored object has a mark that forbids all changes.
  func resultIfSuspended(_ record: StoredRecord?) -> ImportResult? {
    // The search spares most objects a further decoding.
    guard let record, !options.isOffline, record.key != options.membership?.parent.key,
      ByteString(decoding: record.value).contains(ApplyRule.flux),
      let mark = StoredValue(record.value).object.flatMap(ApplyRule.suspend.mark)
    else { return nil }
    return ImportResult(action: .unchanged, former: record, reasonToSkip: "\(mark) protects it")
  }

  /// Returns why a hook is merged into its stored object, if it is.
  private func reasonNotToReplace(
    _ hook: ReleaseHook, _ record: StoredRecord, _ write: ObjectWrite
  ) throws(WriteFailure) -> ByteString? {
    guard let live = StoredValue(record.value).object else { throw .unreadable(record) }
    if let keep = [live, write.body ?? .emptyObject].lazy.compactMap(ApplyRule.keep.mark).first {
      return "\(keep) keeps it"
    }
    if write.object.type.holdsData { return "it holds data" }
    // The garbage collector would delete them.
    if linkedOwners.withLock({ $0.contains(record.key) }) { return "it owns objects of the input" }
    if !hook.isTask {
      if ReleaseHook(live) == nil { return "the stored object is no hook" }
      if !live.list("metadata", "finalizers").isEmpty { return "it has finalizers" }
      if let reason = dataOfOthers(in: live, write) { return reason }
    }
    do throws(APIError) {
      return try admission.allows("delete", write.object) ? nil : "you may not delete it"
    } catch { throw .rejected(error) }
  }

  /// Returns why a stored hook may hold data that its manifest would not bring back, if it may.
  private func dataOfOthers(in live: Value, _ write: ObjectWrite) -> ByteString? {
    guard let membership = options.membership, let manifest = write.body else { return nil }
    let key = write.request.key
    if membership.adopts(live, at: key) { return "it existed before it joined the apply set" }
    if let reason = membership.reasonNotToDelete(live, at: key) { return reason }
    if let mark = ApplyRule.ignoreFields.mark(on: manifest) {
      return "\(mark) leaves fields to another writer"
    }

    guard write.object.type.isA(.secrets) || write.object.type.isA(.configMaps) else { return nil }
    func dataKeys(_ object: Value?) -> Set<ByteString> {
      let fields: [ByteString] = ["data", "stringData", "binaryData"]
      return Set(fields.flatMap { object?[$0]?.object?.members.map(\.name) ?? [] })
    }
    let applied = dataKeys(manifest).union(dataKeys(membership.lastApplied(at: key)))
    return dataKeys(live).isSubset(of: applied) ? nil : "it holds keys of another writer"
  }

  /// Returns nil unless a rule forbids the update, or the second creation, of the object.
  private func resultWithoutWrite(_ write: ObjectWrite) async throws(WriteFailure) -> ImportResult?
  {
    let manifest = write.body ?? .emptyObject
    let key = write.request.key
    guard ApplyRule.preventsUpdates(of: manifest) else { return nil }
    let once = ApplyRule.createOnce.mark(on: manifest)
    var result = ImportResult(action: .unchanged, former: try await writer.record(key))
    if result.former != nil { return result }
    guard let once, options.membership?.previous[key] != nil else { return nil }
    result.warnings = ["\(write.object.title): not created again, because of \(once)"]
    return result
  }
}

extension WriteAdmission {
  /// Returns false for a denial, and throws if no decision could be made.
  func allows(_ verb: ByteString, _ object: ObjectReference) throws(APIError) -> Bool {
    do throws(APIError) { try authorize(verb, object) } catch {
      guard error.code == 403 else { throw error }
      return false
    }
    return true
  }
}
