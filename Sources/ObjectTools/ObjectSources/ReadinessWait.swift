package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Follows applied objects until all are ready, or one has failed.
///
/// Each poll replays what has happened to an object since the last one. So the wait sees every state
/// after the commit, without holding a watch open for each kind and namespace.
package struct ReadinessWait {
  package struct Pending {
    package var object: ObjectReference
    /// Why it is not ready.
    package var reason: ByteString = ""
    /// Whether it may have gone before the apply, as a finished Job with a TTL does.
    fileprivate var mayBeAbsent: Bool
    fileprivate var isUpdated: Bool
    /// The revision up to which its states have been judged.
    fileprivate var revision: Revision?
    fileprivate var uid: Value?
    /// Whether its last state before any deletion was ready.
    fileprivate var wasReady = false
    fileprivate var isGone = false
    /// Whether it has gone in a way that may have hidden its success.
    fileprivate var isUndecided = false
    fileprivate var hasStatus = false
    /// A failure that has lasted since before the change, and so does not end the wait.
    fileprivate var earlierFailure: ByteString?
    /// Whether it is a Job, a Pod or a hook, which may go once it has done its work.
    fileprivate var isTemporary = false

    fileprivate var hasFinished: Bool { wasReady && isTemporary }
  }

  private let source: any ObjectSource
  private let nameHolders: [CRDName: [ByteString]]
  package private(set) var pending: [Pending] = []
  /// The objects that were ready at an earlier poll.
  private var settled: [Pending] = []
  /// The objects that had gone before the apply, so that their outcome is unknown.
  package private(set) var absent: [ObjectReference] = []
  /// Why the wait may have missed a state.
  package private(set) var gap: ByteString?
  /// Whether all objects that the last poll has returned may have succeeded unseen.
  package private(set) var isUndecided = false

  /// - Parameter kinds: they must have been read after the apply.
  /// - Parameter source: it must not have listed anything, because it would keep that revision.
  package init(
    for objects: [ApplyResult.Object], since revision: Revision?, kinds: SourceKinds,
    in source: any ObjectSource
  ) throws(APIError) {
    self.source = source
    nameHolders = kinds.nameHolders
    for object in objects where object.action != .pruned {
      let parts = object.title.split(separator: "/", maxSplits: 1).map { ByteString($0) }
      guard parts.count == 2, let type = kinds.table.type(named: parts[0]) else {
        throw .badRequest("cannot wait for \(object.title), because its kind is not served")
      }
      pending.append(
        Pending(
          object: ObjectReference(type, namespace: object.namespace, name: parts[1]),
          mayBeAbsent: object.action == .unchanged, isUpdated: object.action == .configured,
          revision: revision))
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
    let earlier = exchange(&settled, with: [])
    let failed = await check(exchange(&pending, with: []))
    guard pending.isEmpty else {
      settled += earlier
      return failed
    }
    // An object may have failed while the wait was for others.
    return await check(earlier)
  }

  private mutating func check(_ entries: [Pending]) async -> [Pending] {
    var failed: [Pending] = []
    for var entry in entries {
      switch await readiness(of: &entry) {
      case .ready:
        if !entry.isGone {
          settled.append(entry)
        }
        continue
      case .inProgress(let reason): entry.reason = reason
      case .failed(let reason):
        entry.reason = reason
        failed.append(entry)
      }
      pending.append(entry)
    }
    isUndecided = !failed.isEmpty && failed.allSatisfy(\.isUndecided)
    return failed
  }

  private mutating func readiness(of entry: inout Pending) async -> Readiness {
    let states: ObjectStates
    // A member that restarts must not end the wait.
    do {
      states = try await source.states(of: entry.object, since: entry.revision)
    } catch { return .inProgress("it cannot be read: \(error)") }
    if let stored = states.current?.stored, stored.object == nil {
      return .failed("it is \(stored.problem)")
    }
    // An apply that wrote nothing has no revision from which to follow the object.
    let hasGap = states.gap != nil || entry.revision == nil
    entry.revision = states.revision
    gap = gap ?? states.gap

    var readiness = Readiness.ready
    for state in states.earlier + [states.current?.stored.object] {
      let uid = state?[path: "metadata", "uid"]
      guard let state, entry.uid == nil || entry.uid == uid else {
        return disappearance(of: &entry, hasGap: hasGap)
      }
      let failure = Readiness.repairableFailure(of: state, entry.object.type)
      let isEarlier = entry.uid == nil ? entry.isUpdated : failure == entry.earlierFailure
      entry.earlierFailure = isEarlier ? failure : nil
      entry.uid = uid
      entry.isTemporary = Readiness.isTemporary(state, entry.object.type)
      entry.hasStatus =
        state[path: "status", "observedGeneration"] != nil
        || state[path: "status", "startTime"] != nil
      // A finished Job may first be seen when its deletion has started.
      var own = Readiness(
        of: state.with(path: ["metadata", "deletionTimestamp"], nil), entry.object.type)
      if case .failed(let reason) = own {
        if reason != entry.earlierFailure, await !awaitsReleasedName(state, entry.object.type) {
          return own
        }
        own = .inProgress(reason)
      }
      let isTerminating = state[path: "metadata", "deletionTimestamp"] != nil
      entry.wasReady = own == .ready || isTerminating && entry.wasReady
      readiness = isTerminating && !entry.hasFinished ? .inProgress("being deleted") : own
    }

    guard readiness == .ready, Readiness.claimsNames(entry.object.type),
      let crd = states.current?.stored.object
    else { return readiness }
    return await readinessOfNames(of: crd, heldBy: CRDName.accepted)
  }

  /// Whether it is a CRD whose conflict will end, because the other CRDs are giving up its names.
  private func awaitsReleasedName(_ object: Value, _ type: ResourceType) async -> Bool {
    guard Readiness.claimsNames(type), !nameHolders.isEmpty else { return false }
    let readiness = await readinessOfNames(of: object) {
      $0[path: "metadata", "deletionTimestamp"] == nil ? CRDName.requested(by: $0) : []
    }
    return readiness == .ready
  }

  /// A CRD is written as established, and its status shows a conflict only once a controller has
  /// compared it with the others.
  private func readinessOfNames(of crd: Value, heldBy names: (Value) -> [CRDName]) async
    -> Readiness
  {
    for name in CRDName.requested(by: crd) {
      for holder in nameHolders[name] ?? [] where holder != crd.string("metadata", "name") {
        // The other CRD may have released the name since the wait began.
        let other = ObjectReference(.customResourceDefinitions, namespace: nil, name: holder)
        do {
          let current = try await source.states(of: other, since: nil).current?.stored.object
          if let current, names(current).contains(name) {
            return .inProgress("\"\(name.text)\" is already in use by \(holder)")
          }
        } catch { return .inProgress("\(other.title) cannot be read: \(error)") }
      }
    }
    return .ready
  }

  private mutating func disappearance(of entry: inout Pending, hasGap: Bool) -> Readiness {
    entry.isGone = true
    if entry.hasFinished { return .ready }
    guard entry.mayBeAbsent, entry.uid == nil else {
      let mayFinish = entry.isTemporary || Readiness.isTemporary(.emptyObject, entry.object.type)
      entry.isUndecided = hasGap && mayFinish
      if entry.isUndecided { return .failed("it has gone, so its outcome is unknown") }
      return .failed(
        entry.wasReady ? "it has been deleted" : "it was deleted before it was seen to be ready")
    }
    absent.append(entry.object)
    return .ready
  }
}
