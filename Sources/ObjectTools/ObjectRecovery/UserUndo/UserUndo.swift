package import KeelsonAPIMachinery
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Carries out the plan of an undo as the requests that its user could send (ADR 60).
///
/// So a deleted object returns as a new one, and nothing is halted or evicted.
package struct UserUndo {
  /// What an API server would do with the user's requests.
  package struct Client {
    /// Returns the admission for the writes to a store.
    let admission: (StagedStore) throws -> any WriteAdmission
    /// Whether the user may update an object. A denial is not audited.
    let mayUpdate: (ObjectReference) -> Bool
    let stamp: @Sendable () -> RequestStamp

    package init(
      admission: @escaping (StagedStore) throws -> any WriteAdmission,
      mayUpdate: @escaping (ObjectReference) -> Bool,
      stamp: @escaping @Sendable () -> RequestStamp
    ) {
      self.admission = admission
      self.mayUpdate = mayUpdate
      self.stamp = stamp
    }
  }

  /// Its steps beyond the user's rights are conflicts.
  package private(set) var plan: RecoveryPlan
  private let store: any WritableObjectStore
  /// Nil if an object has changed during the planning.
  private var transaction: RecordTransaction?
  /// The records that the transaction stores, by the indexes of their steps.
  private var written: [Int: StoredRecord] = [:]

  /// Plans the undo, and admits its writes. It writes nothing.
  /// - Parameter goal: it must have been found in the history of `visible`.
  /// - Parameter history: all of the store's, decrypted, so that no loss goes unnoticed.
  /// - Parameter isPreview: whether webhooks are told that nothing will be stored.
  package init(
    towards goal: RecoveryGoal, in store: any WritableObjectStore, _ history: any RecordHistory,
    showing visible: KeyScope, by client: Client, isPreview: Bool
  ) async throws {
    self.store = store
    var own = goal.forUser
    own.visible = visible
    let live = try await LiveState(for: own, in: store, history) { _ in false }
    plan = RecoveryPlan(from: live, to: own)
    let successors = plan.skipRecreatedObjects()
    let dependents = plan.addDependents(of: successors.keys)

    while true {
      var requests = try UserRequests(over: store, by: client, own.table, isPreview: isPreview)
      requests.successors = successors
      requests.dependents = dependents
      let outcome = try await requests.stage(&plan)
      if outcome == .halfStaged { continue }

      written = requests.written
      transaction = outcome == .complete ? try requests.transaction() : nil
      break
    }
    plan.notices = notices(of: goal)
    // The diff shows what admission has made of each object.
    for (index, record) in written {
      plan.steps[index].object.record.value = record.value
    }
  }

  /// Commits all writes at once. Returns false if others have changed what they depend on.
  package mutating func commit() async throws -> Bool {
    guard var transaction else { return false }
    if transaction.writes.isEmpty { return true }

    transaction.isEssential = written.isEmpty
    guard case .written(let last) = try await store.commit(transaction) else { return false }
    plan.writtenRevisions = Revision(last.rawValue - Int64(transaction.writes.count) + 1)...last
    for (index, record) in written {
      plan.steps[index].object = PastObject(record, of: plan.steps[index].type)
    }
    return true
  }

  /// Turns the steps that a controller or another client has reversed since the commit into conflicts.
  package mutating func confirm(after pause: (Duration) async throws -> Void) async throws {
    guard plan.writtenRevisions != nil else { return }
    try await pause(RecoveryExecution.settleTime)
    try await plan.confirm(in: store)
  }

  /// The plan's own notices are about the identities of objects, or name what the user may not read.
  /// Only its losses are limited to the visible keys.
  private func notices(of goal: RecoveryGoal) -> [RecoveryNotice] {
    var notices = goal.notices
    if plan.steps.contains(where: \.endsLiveObject) {
      notices += plan.notices.filter { if case .alsoDeletes = $0 { true } else { false } }
    }

    let returning = plan.steps.filter(\.isRevived)
    for step in returning where PastVersions.isParent(step.object.record) {
      notices.append(.omission(.versionsNeedAdministrator(step.title)))
    }
    if !returning.isEmpty {
      notices.append(.returnAsNewObjects)
    }
    return notices + [.onlyVisibleObjects]
  }
}

extension RecoveryGoal {
  /// The goal without the checks that concern only a write past the API.
  fileprivate var forUser: RecoveryGoal {
    var goal = self
    // No finalizer is skipped, and no termination cancelled.
    goal.isForced = true
    for index in goal.targets.indices {
      goal.targets[index].versions = nil
      // The tokens of an account do not fit its successor, so its return revives none.
      if goal.targets[index].object.type.isA(.serviceAccounts) {
        goal.targets[index].object.isNamed = true
      }
    }
    return goal
  }
}

extension RecoveryPlan {
  /// Leaves the objects that an earlier undo has created again, and returns their UIDs by the old ones.
  fileprivate mutating func skipRecreatedObjects() -> [ByteString: ByteString] {
    var successors: [ByteString: ByteString] = [:]
    for (index, step) in steps.enumerated() where step.isRecreated {
      steps[index].action = .unchanged
      successors[step.reversal?.earlier?.uid ?? ""] = step.live?.uid
    }
    return successors
  }

  /// Takes in the objects that it has rejected because it knows their owners only by the old UIDs.
  /// Returns their steps, owners first.
  fileprivate mutating func addDependents(of uids: some Sequence<ByteString>) -> [Int] {
    var returning = Set(uids)
    var added: [Int] = []
    while case let next = steps.indices.filter({ steps[$0].lacksOwner(among: returning) }),
      !next.isEmpty
    {
      for index in next {
        steps[index].action = .create
        returning.insert(steps[index].object.metadata?.uid ?? "")
      }
      added += next
    }
    return added
  }
}

extension RecoveryStep {
  fileprivate func lacksOwner(among uids: Set<ByteString>) -> Bool {
    guard case .conflict(.ownerIsGone) = action, live == nil else { return false }
    return object.metadata?.owners.contains { uids.contains($0.uid) } == true
  }
}
