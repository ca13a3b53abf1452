package import APIMachinery
internal import Documents
package import ObjectClient
internal import ObjectPrinting
package import Primitives
internal import Registry
internal import Serialization

/// Plans a whole input in a `StagedStore`, and commits the plan as one transaction.
package struct AtomicApply {
  private let request: AtomicRequest
  private let store: any WritableObjectStore
  private let author: ByteString
  private let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64
  /// Returns the admission for one plan.
  package var admission: (StagedStore) throws(APIError) -> any WriteAdmission = { _ in
    DirectAdmission()
  }

  /// How often everything is planned, and how often each plan is brought up to date.
  private static let attemptsMax = 8

  /// - Parameter author: the user that a new version of the apply set names.
  package init(
    _ request: AtomicRequest, to store: any WritableObjectStore, by author: ByteString,
    now: @escaping @Sendable () -> Int64, random: @escaping @Sendable () -> UInt64
  ) {
    (self.request, self.store, self.author) = (request, store, author)
    (self.now, self.random) = (now, random)
  }

  /// Returns the errors of objects in the result, and throws those of the whole request.
  package func run(_ files: [any ManifestFile]) async throws(APIError) -> ApplyResult {
    for _ in 0..<Self.attemptsMax {
      do {
        if let result = try await attempt(files) { return result }
      } catch let failure as StoreFailure {
        throw APIError(failure)
      } catch { throw error as? APIError ?? .internalError("\(error)") }
    }
    throw APIError(
      409, "Conflict", "nothing was written, because others kept changing the objects; try again")
  }

  /// Returns nil if the store has changed in a way that needs a new plan.
  private func attempt(_ files: [any ManifestFile]) async throws -> ApplyResult? {
    let staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
    let admission = try admission(staged)
    var (options, files) = (request.options, files)
    options.objectsMax = ApplyLimits.appliedObjects
    options.parsingStepsMax = ApplyLimits.applyParsingSteps
    var history: ApplySetHistory?
    if let set = request.applySet {
      let stored = try await ApplySetHistory(of: set, in: staged, for: admission)
      options.membership = try await membership(in: set, stored)
      options.prune = request.prunesSet ? set.selector : nil
      if request.prunesSet { try Self.checkReading(options.membership?.previous ?? [:], admission) }
      if let number = request.rollbackTo {
        files = try await self.files(ofVersion: number, stored, admission)
      }
      history = stored
    }

    var plan = Plan()
    var planner = ManifestImport(
      into: staged, options: options, admission: admission, now: now, random: random)
    let summary = try await planner.run(files) { plan.add($0) }
    guard summary.objects > 0 else { throw APIError.badRequest("the files hold no objects") }
    plan.result.summary = summary
    if let history, let membership = options.membership, summary.failed == 0, summary.applied > 0 {
      try await addVersion(to: history, after: membership.previous, &plan, &planner, staged)
    }

    if request.isAtomic, plan.result.summary.failed > 0 {
      (plan.result.objects, plan.result.accessChanges, plan.result.version) = ([], [], nil)
      plan.result.summary = ImportSummary(failed: plan.result.summary.failed)
      return plan.result
    }
    return try await commit(&plan, &planner, staged) ? plan.result : nil
  }

  private func commit(
    _ plan: inout Plan, _ planner: inout ManifestImport, _ staged: StagedStore
  ) async throws(StoreFailure) -> Bool {
    for _ in 0..<Self.attemptsMax {
      var transaction = try staged.transaction()
      ApplySetHistory.delimit(&transaction)
      if request.options.isDryRun || transaction.writes.isEmpty { return true }
      if case .written = try await store.commit(transaction) { return true }

      // Controllers update some object's status all the time, so a whole new plan, with all its
      // webhook calls, might never win. Plan only the changed objects again.
      guard let changed = try await staged.refresh() else { return false }
      let manifests = changed.compactMap { plan.repeatable($0) }
      guard manifests.count == changed.count,
        try await planner.apply(manifests, report: { plan.replace($0) }) == 0
      else { return false }
    }
    return false
  }

  // MARK: Apply sets

  private func membership(
    in set: ApplySet, _ history: ApplySetHistory
  ) async throws(APIError) -> ImportOptions.Membership {
    let current = history.nextNumber - 1
    if let expected = request.expectedVersion, expected != current {
      throw APIError(
        409, "Conflict",
        "nothing was written, because the apply set is at version \(current), not \(expected)")
    }
    var membership = ImportOptions.Membership(id: set.id, parent: set.parent, previous: [:])
    membership.isRollback = request.rollbackTo != nil
    if let last = history.versions.last {
      membership.previous = try await history.manifests(of: last)
    }
    return membership
  }

  private func files(
    ofVersion number: Int64, _ history: ApplySetHistory, _ admission: any WriteAdmission
  ) async throws(APIError) -> [LoadedFile] {
    guard let version = history.versions.first(where: { $0.number == number }) else {
      throw .badRequest("the apply set has no version \(number)")
    }
    let manifests = try await history.manifests(of: version)
    try Self.checkReading(manifests, admission)
    return manifests.sorted { isOrdered($0.key, before: $1.key) }.map { _, manifest in
      let title = manifest.string("kind") + " " + manifest.string("metadata", "name")
      return LoadedFile(
        name: "version \(number), \(TerminalText.printable(title))", bytes: manifest.json)
    }
  }

  /// Throws unless the user may read all members of a version, whose errors would quote them.
  private static func checkReading(
    _ manifests: [Bytes: Value], _ admission: any WriteAdmission
  ) throws(APIError) {
    for (key, manifest) in manifests {
      let (apiVersion, kind) = (manifest.string("apiVersion"), manifest.string("kind"))
      let namespace = manifest[path: "metadata", "namespace"]?.string
      // The CRD may have gone, but the key is /registry/GROUP/PLURAL/….
      let plural = key.split(separator: UInt8(ascii: "/")).dropFirst(2).first ?? []
      let type =
        ResourceTable.kubernetes.type(apiVersion: apiVersion, kind: kind)
        ?? ResourceType(
          virtual: ByteString(decoding: plural),
          GroupVersionKind(apiVersion: apiVersion, kind: kind), isNamespaced: namespace != nil)
      let member = ObjectReference(
        type, namespace: namespace, name: manifest.string("metadata", "name"))
      guard (try? admission.authorize("get", member)) != nil else {
        throw APIError(403, "Forbidden", "the apply set has objects that this user cannot get")
      }
    }
  }

  /// Stages the set's parent, and a new version unless the manifests equal the last ones.
  private func addVersion(
    to history: ApplySetHistory, after previous: [Bytes: Value], _ plan: inout Plan,
    _ planner: inout ManifestImport, _ staged: StagedStore
  ) async throws {
    guard let set = request.applySet, let selector = set.selector else { return }
    if history.hasParent, history.versions.isEmpty {
      let text = "its versions are missing, so objects that were applied earlier are not pruned"
      plan.add(.warned(ManifestError(set.parent, text)))
    }
    // Members that were not pruned are part of the new version, so that a rollback keeps them.
    var members = plan.members
    let absent = previous.keys.filter { members[$0] == nil && !plan.pruned.contains($0) }
    for record in try await store.records(at: absent) {
      // The plan may have removed the set's label from an object that is kept.
      let live = StoredValue((staged.knownRecord(record.key) ?? record).value).object
      if live.map({ selector.matches($0) && !$0.isTerminating }) ?? true {
        members[record.key] = previous[record.key]
      }
    }

    let isNew = members != previous
    let number = history.nextNumber - (isNew ? 0 : 1)
    let parent = set.parentManifest(for: members.values, version: number)
    let failed = try await planner.apply([parent]) { plan.add($0) }
    (plan.result.summary.failed, plan.result.version) = (failed, number)
    if isNew, failed == 0 {
      try await history.append(members, by: author, at: now(), restoring: request.rollbackTo)
    }
  }
}

/// Collects the events of an import.
private struct Plan {
  var result = ApplyResult()
  private(set) var pruned: Set<Bytes> = []
  private var applied: [Bytes: (manifest: Manifest, index: Int, isRepeated: Bool)] = [:]

  var members: [Bytes: Value] { applied.mapValues(\.manifest.object) }

  mutating func add(_ event: ImportEvent) {
    switch event {
    case .imported(var manifest, let action, let difference):
      manifest.root = nil
      let key = manifest.key
      applied[key] = (manifest, result.objects.count, applied[key] != nil)
      add(manifest.reference, action, difference)
    case .pruned(let object, let difference):
      pruned.insert(object.key)
      add(object, .pruned, difference)
    case .failed(let error):
      if result.errors.count < ApplyLimits.applyMessages { result.errors.append(error) }
    case .warned(let warning), .skipped(let warning):
      if result.warnings.count < ApplyLimits.applyMessages { result.warnings.append(warning) }
    case .changedAccess(let change): result.accessChanges.append(change)
    case .progressed: break
    }
  }

  private mutating func add(_ object: ObjectReference, _ action: ImportAction, _ diff: ByteString) {
    result.objects.append(
      .init(title: object.title, namespace: object.namespace, action: action, difference: diff))
  }

  /// Returns an object's manifest if the plans of other objects do not depend on it.
  func repeatable(_ key: Bytes) -> Manifest? {
    guard let entry = applied[key], !entry.isRepeated, ImportPass(of: entry.manifest) == .remaining
    else { return nil }
    return entry.manifest
  }

  mutating func replace(_ event: ImportEvent) {
    guard case .imported(let manifest, let action, let difference) = event,
      let index = applied[manifest.key]?.index
    else { return }
    result.summary.add(-1, to: result.objects[index].action)
    result.summary.add(1, to: action)
    result.objects[index].action = action
    result.objects[index].difference = difference
  }
}
