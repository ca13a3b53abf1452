package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonManifests
package import KeelsonObjectClient
package import KeelsonPrimitives
internal import KeelsonSerialization

/// Follows applied objects until all are ready, or one has failed.
package struct ReadinessWait {
  package struct Pending {
    package var object: ObjectReference
    /// Why it is not ready.
    package var reason: ByteString = ""
    /// Whether it may have gone for good, as a finished Job with a TTL does.
    fileprivate var mayBeAbsent: Bool
    fileprivate var hasStatus = false
  }

  private let source: any ObjectSource
  package private(set) var pending: [Pending] = []
  /// The objects that no longer exist, so that their outcome is unknown.
  package private(set) var absent: [ObjectReference] = []

  /// - Parameter source: it must not have listed anything, because it would keep that revision.
  package init(
    for objects: [ApplyResult.Object], kinds: ResourceTable, in source: any ObjectSource
  ) throws(APIError) {
    self.source = source
    for object in objects where object.action != .pruned {
      let parts = object.title.split(separator: "/", maxSplits: 1).map { ByteString($0) }
      guard parts.count == 2, let type = kinds.type(named: parts[0]) else {
        throw .badRequest("cannot wait for \(object.title), because its kind is not served")
      }
      pending.append(
        Pending(
          object: ObjectReference(type, namespace: object.namespace, name: parts[1]),
          mayBeAbsent: object.action == .unchanged || type.qualifiedName == "jobs.batch"))
    }
  }

  /// Whether a workload has no status yet.
  package var needsControllerManager: Bool {
    pending.contains { Readiness.needsControllerManager($0.object.type) && !$0.hasStatus }
  }

  /// Whether the store is known to lack the Lease that a kube-controller-manager holds.
  package func lacksControllerManager() async -> Bool {
    do {
      return try await source.object(
        .leases, namespace: "kube-system", name: "kube-controller-manager") == nil
    } catch { return false }
  }

  /// Reads the pending objects once, and returns those that have failed.
  package mutating func poll() async -> [Pending] {
    var failed: [Pending] = []
    for var entry in exchange(&pending, with: []) {
      switch await readiness(of: &entry) {
      case .ready: continue
      case .inProgress(let reason): entry.reason = reason
      case .failed(let reason):
        entry.reason = reason
        failed.append(entry)
      }
      pending.append(entry)
    }
    return failed
  }

  private mutating func readiness(of entry: inout Pending) async -> Readiness {
    let object = entry.object
    let found: StoredObject?
    // A member that restarts must not end the wait.
    do {
      found = try await source.object(object.type, namespace: object.namespace, name: object.name)
    } catch { return .inProgress("it cannot be read: \(error)") }

    guard let found else {
      guard entry.mayBeAbsent else { return .failed("it has been deleted") }
      absent.append(object)
      return .ready
    }
    guard let value = found.stored.object else { return .failed("it is \(found.stored.problem)") }
    entry.hasStatus =
      value[path: "status", "observedGeneration"] != nil
      || value[path: "status", "startTime"] != nil
    return Readiness(of: value, object.type)
  }
}
