internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Stops the controllers that empty Namespaces and CRDs (ADR 54).
///
/// They look at the deletionTimestamp only at the start of a pass. A running pass would delete the
/// recovered contents too, and then finalize the recovered Namespace.
extension LiveCluster {
  static let attemptsMax = 16
  /// The finalizer of a CRD gives no sign of its end, but deletes without a pause.
  private static let crdSilence = Duration.seconds(2)

  /// Returns once nothing more is deleted from these terminating containers. They stay terminating.
  /// - Returns: the Namespaces for which no controller has confirmed that.
  func halt(_ containers: [PastObject]) async throws -> [PastObject] {
    var namespaces: [PastObject] = []
    var crdPrefixes: [Bytes] = []
    for container in containers {
      guard let halted = try await takeOverFinalization(of: container) else { continue }
      if container.type.isA(.namespaces) {
        namespaces.append(container)
      } else {
        crdPrefixes.append(CRDChange.objectPrefix(of: halted))
      }
    }

    // Only a new pass writes the phase, passes never overlap, and this one finds nothing to finalize.
    let folders = namespaces.map { "/\($0.name)/" as ByteString }
    _ = try await wait { key in
      folders.contains { ByteString(decoding: key).contains($0) }
    } until: {
      let live = try await store.recordsByKey(at: namespaces.map(\.key))
      namespaces.removeAll { live[$0.key]?.object?.string("status", "phase") != "Active" }
      return namespaces.isEmpty
    }

    if !crdPrefixes.isEmpty {
      _ = try await wait(Self.crdSilence) { key in
        crdPrefixes.contains { key.starts(with: $0) }
      } until: {
        false
      }
    }
    return namespaces
  }

  /// Replaces the finalizer that empties a container. Returns nil if that is no longer terminating.
  private func takeOverFinalization(of container: PastObject) async throws -> Value? {
    for _ in 0..<Self.attemptsMax {
      guard let live = try await store.record(container.key, revision: .zero), live.isTerminating,
        live.uid == container.metadata?.uid, let object = live.object
      else { return nil }

      let replaced: [Value] = [.string(CRDFinalizer.finalizer), .string(PastObject.haltFinalizer)]
      let others = object.list("metadata", "finalizers").filter { !replaced.contains($0) }
      var halted = object.withMetadata {
        $0["finalizers"] = .array(others + [.string(PastObject.haltFinalizer)])
      }
      if container.type.isA(.namespaces) {
        halted = halted.with(path: ["spec", "finalizers"], nil)
          .with(path: ["status", "phase"], "Active")
      }

      let value = try ObjectCodec.encodeForStorage(halted, container.type).bytes
      let transaction = RecordTransaction(live.key, changedAt: live.modRevision, value: value)
      if case .written = try await store.commit(oversized: transaction) { return halted }
    }
    throw SourceFailure("others keep changing \(container.title); repeat the command")
  }
}
