internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Lets operators finalize the objects that a recovery ends (ADR 54).
extension LiveCluster {
  /// Starts the deletion of an object, and halts it in the same write. So its finalizers run, but it
  /// keeps its name and its dependents until the recovery replaces it.
  /// - Returns: the revision of that write; nil if none was needed or possible.
  func terminateInPlace(_ object: PastObject) async throws -> Revision? {
    for _ in 0..<Self.attemptsMax {
      let staged = StagedStore(over: store)
      guard let live = try await staged.record(object.key), live.uid == object.metadata?.uid,
        !live.isHalted, try await delete(object, in: staged),
        let terminating = try await staged.record(object.key)?.object
      else { return nil }

      let finalizers =
        terminating.list("metadata", "finalizers") + [.string(PastObject.haltFinalizer)]
      let halted = terminating.withMetadata { $0["finalizers"] = .array(finalizers) }
      let value = try ObjectCodec.encodeForStorage(halted, object.type).bytes
      let transaction = RecordTransaction(live.key, changedAt: live.modRevision, value: value)
      if case .written(let revision) = try await store.commit(oversized: transaction) {
        return revision
      }
    }
    throw SourceFailure("others keep changing \(object.title); repeat the command")
  }

  /// Returns the objects that still have an operator's finalizer at the end of the wait.
  func waitForFinalizers(of objects: [PastObject]) async throws -> [PastObject] {
    var waiting = objects
    _ = try await wait { _ in
      true
    } until: {
      let records = try await store.recordsByKey(at: waiting.map(\.key))
      waiting.removeAll { object in
        guard let live = records[object.key], live.uid == object.metadata?.uid else { return true }
        return PastObject(live, of: object.type).operatorFinalizers.isEmpty
      }
      return waiting.isEmpty
    }
    return waiting
  }
}
