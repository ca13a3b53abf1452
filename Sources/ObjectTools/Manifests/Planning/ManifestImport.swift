internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// Applies files of manifests to a store. With a `StagedStore` it only plans, so validation, diffs,
/// dry runs and atomic applies all run this code.
///
/// Files are streamed once per `ImportPass`, so their order does not matter. Invalid objects are
/// skipped, and the others are written concurrently, each in one transaction. So rerunning an
/// interrupted import reaches the same state.
package struct ManifestImport {
  private typealias Group = TaskGroup<ImportQueue.Finished>
  package typealias Report = (ImportEvent) -> Void

  /// The number of times that each file is read, if no object has an owner.
  package static var readings: Int { ImportPass.initial.count }

  let objects: ObjectImport
  var checker: ManifestChecker
  var recordCache: ImportRecordCache
  private var pass = ImportPass.remaining
  private var queue: ImportQueue
  private(set) var applied = AppliedSet()
  private(set) var hooks = HookSchedule()
  private var unsupported = UnsupportedAnnotations()
  /// The revision of the last write, unless the store is staged.
  package private(set) var revision: Revision?
  /// The members of the apply set that existed before they joined it.
  var adopted: Set<Bytes>
  /// `VersionContents.restricted` after the import.
  var restricted: [Bytes: ByteString]
  /// The objects of the input that another apply set has.
  var claims: [MemberClaim] = []
  /// The fields that people's tools have added to the members, by key.
  private(set) var additions: [Bytes: [OwnedField]] = [:]
  /// The members that have left the input, and stay in the apply set for now.
  var postponed: [ObjectReference] = []
  /// The members that leave the apply set without being deleted.
  var released: Set<Bytes> = []
  /// The keys of objects that a prune has left, and that must keep what they depend on.
  var spared: Set<Bytes> = []
  /// The objects that are left out, with those of the input that depend on them.
  var leftOut: Set<Bytes>
  /// What has been read to find the consequences of deletions.
  var survey: DependencySurvey?
  /// Whether an object has been pruned or replaced.
  var hasDeleted = false
  /// The webhook configurations that drop a webhook. They are applied before all other objects.
  private var withdrawals: [Bytes: Manifest] = [:]
  private var owners = OwnerLinks()
  var summary = ImportSummary()
  /// The first error of each invalid object in `ValidationOptions.contextFiles`, by file.
  private(set) var contextErrors: [ByteString: [ManifestError]] = [:]
  var crds = CRDState()
  private var bytesRead = 0
  /// The budget for parsing all files in the current pass.
  private var parsing = WorkBudget()
  private var failure: StoreFailure?

  var store: any WritableObjectStore { objects.store }
  var options: ImportOptions { objects.options }
  var table: ResourceTable { checker.table }

  /// Whether the input says what the store should hold. A failed renderer leaves an empty one.
  var hasInput: Bool {
    summary.applied > 0 || !hooks.postponed.isEmpty || !leftOut.isEmpty
      || options.membership?.needsNoInput == true
  }

  /// Creates an import. `now` returns seconds since 1970, and `random` supplies the bits of UIDs.
  package init(
    into store: any WritableObjectStore, options: ImportOptions = ImportOptions(),
    admission: any WriteAdmission = DirectAdmission(), now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    let store = options.isDryRun && !(store is StagedStore) ? StagedStore(over: store) : store
    objects = ObjectImport(store, admission, options, now: now, random: random)
    checker = ManifestChecker(for: options)
    adopted = options.membership?.last.adopted ?? []
    restricted = options.membership?.last.restricted ?? [:]
    leftOut = options.membership?.leftOut ?? []
    recordCache = ImportRecordCache(store, policies: admission.policies, now: now)
    queue = ImportQueue(objects, concurrency: 1)
  }

  /// Imports all files, and calls `report` for each object and error in order. Throws on a store
  /// failure that would affect every object.
  package mutating func run(
    _ files: [any ManifestFile], report: Report
  ) async throws(StoreFailure) -> ImportSummary {
    if options.prunes { summary.pruned = 0 }
    if options.isAllOrNothing { try await removeObstacles(to: files, report) }
    var passes = ImportPass.initial[...]
    while let pass = passes.popFirst() ?? (owners.beginRound() ? .dependents : nil) {
      try await run(pass, over: files, report)
    }
    // These join only now, because a hook for another event may share its name with an object.
    for hook in hooks.skipped {
      applied.insert(hook)
    }
    // Failed input may contain objects that must be kept.
    if options.prunes, summary.failed == 0, hasInput {
      try await prune(besides: applied, report)
    }
    return summary
  }

  /// Stages the removal of policies, webhooks and Services, as a first of two applies could.
  private mutating func removeObstacles(
    to files: [any ManifestFile], _ report: Report
  ) async throws(StoreFailure) {
    if recordCache.policies == nil { recordCache.policies = try await store.policies() }
    guard options.prunes || recordCache.policies?.isEmpty == false else { return }
    try await run(.survey, over: files, report)
    let surveyed = exchange(&applied, with: AppliedSet())
    if options.prunes { try await pruneFirst(besides: surveyed, report) }

    for (key, manifest) in withdrawals.sorted(by: { isOrdered($0.key, before: $1.key) })
    where try await apply([manifest], report: report) == 0 {
      try await withdrawAdmission(at: key)
    }
  }

  mutating func run(
    _ pass: ImportPass, over files: [any ManifestFile], _ report: Report
  ) async throws(StoreFailure) {
    try await run(pass, report) { (self, group) in
      for file in files where self.failure == nil { await self.read(file, &group, report) }
    }
  }

  /// Applies manifests that need no further check, and returns the number of failures among them.
  mutating func apply(_ manifests: [Manifest], report: Report) async throws(StoreFailure) -> Int {
    let failed = summary.failed
    try await run(.remaining, report) { (self, group) in
      for manifest in manifests { await self.start(manifest, &group, report) }
    }
    return summary.failed - failed
  }

  private mutating func run(
    _ pass: ImportPass, _ report: Report, _ body: (inout Self, inout Group) async -> Void
  ) async throws(StoreFailure) {
    self.pass = pass
    parsing = WorkBudget(.init(steps: options.parsingStepsMax, bytes: .max))
    recordCache.beginPass()
    // Of two CRDs that claim the same kind, the first must win.
    queue = ImportQueue(objects, concurrency: pass == .namespacesAndCRDs ? 1 : options.concurrency)
    await withTaskGroup(of: ImportQueue.Finished.self) { group in
      await body(&self, &group)
      while failure == nil, !queue.isEmpty { await advance(&group, report) }
      group.cancelAll()
    }
    if let failure { throw failure }
    try await reloadImportedCRDs()
  }

  // MARK: Reading

  private mutating func read(_ file: any ManifestFile, _ group: inout Group, _ report: Report) async
  {
    var reader: DocumentReader
    do throws(SourceError) {
      if options.membership?.prunes == true, try file.open().read(upTo: 1).isEmpty {
        // A failed `render > file` leaves this, and all its objects would be pruned.
        throw SourceError("the file is empty, so nothing is pruned; check the tool that writes it")
      }
      checker.isExport = try file.isExport()
      reader = DocumentReader(
        try file.open(), limits: DocumentLimits(), splitsLists: checker.expandsLists,
        mentioning: pass.keywords)
    } catch {
      return reject([ManifestError(file: file.name, position: nil, message: error.message)])
    }

    let before = bytesRead
    while failure == nil {
      do throws(SyntaxError) {
        guard let part = try nextPart(of: &reader) else { break }
        for outcome in await outcomes(of: part, in: file) where failure == nil {
          await take(outcome, &group, report)
        }
      } catch {
        reject([ManifestError(file: file.name, position: error.position, message: error.message)])
      }
      settleNext(report)
      if bytesRead / 65_536 != (before + reader.bytesRead) / 65_536 {
        report(.progressed(bytes: before + reader.bytesRead))
      }
      bytesRead = before + reader.bytesRead
    }
  }

  private mutating func nextPart(of reader: inout DocumentReader) throws(SyntaxError)
    -> DocumentPart?
  {
    let part = try? parsing.run(or: \.self) { () throws(WorkBudget.Limit) in
      WorkBudget.charge(steps: 1_000)
      return Result { () throws(SyntaxError) in try reader.nextPart() }
    }
    if part == nil { failure = .tooManyValues }
    return try part?.get()
  }

  /// Reports errors in the input, in the one pass that reads all of it.
  private mutating func reject(_ errors: [ManifestError]) {
    if pass == .remaining { queue.add(.rejected(errors)) }
  }

  /// Checks a document. The stored CRDs are loaded when the first unknown kind appears.
  private mutating func outcomes(
    of part: DocumentPart, in file: any ManifestFile
  ) async -> [ManifestChecker.Outcome] {
    let outcomes = checker.check(part, file: file.name)
    guard pass == .remaining || pass == .survey, !crds.areLoaded else { return outcomes }
    let hasUnknownKind = outcomes.contains { if case .unknown = $0 { true } else { false } }

    do throws(StoreFailure) {
      for case .manifest(let manifest, _) in outcomes { try await loadKinds(ofOwnersOf: manifest) }
      if hasUnknownKind { try await loadCRDs() }
    } catch {
      failure = error
    }
    return hasUnknownKind ? checker.check(part, file: file.name) : outcomes
  }

  private mutating func take(
    _ outcome: ManifestChecker.Outcome, _ group: inout Group, _ report: Report
  ) async {
    switch outcome {
    case .manifest(let manifest, _) where pass == .survey:
      applied.insert(manifest)
      // Owners wait for the last prune, which knows their stored UIDs.
      for reference in manifest.owners {
        if let owner = OwnerLinks.owner(reference, in: manifest.namespace, table) {
          applied.insert(owner)
        }
      }
      if manifest.owners.isEmpty, !leftOut.contains(manifest.key),
        options.membership == nil || ReleaseHook(manifest.object) == nil,
        recordCache.policies?.hasWebhooks(at: manifest.key, missingFrom: manifest.object) == true
      {
        withdrawals[manifest.key] = manifest
      }

    case .manifest(var manifest, _) where pass == .dependents:
      guard !manifest.owners.isEmpty, owners.start(manifest, checker.table) else { return }
      if isLeftOut(manifest) { return leaveOut(manifest) }
      do throws(WriteFailure) {
        queue.add(
          warnings: try await OwnerLinks.link(&manifest, to: applied, checker.table, objects))
      } catch { return queue.add(.done(manifest, .failure(ImportFailure(error)))) }
      // Its owners are now known by their stored UIDs.
      applied.insert(manifest)
      await start(manifest, &group, report)

    case .manifest(let manifest, let warnings):
      guard ImportPass(of: manifest) == pass else { return }
      queue.add(warnings: warnings + ApplyRule.mistakes(in: manifest.object).map(manifest.warning))
      await schedule(manifest, &group, report)

    case .errors(var errors, let manifest):
      if pass == .remaining, let manifest {
        applied.insert(manifest)
        let positions = Set(errors.map(\.position))
        // For custom resources, server-side validation repeats the same errors in other words.
        errors += await furtherErrors(in: manifest)
          .filter { !manifest.type.isCustom || !positions.contains($0.position) }
      }
      reject(errors.sorted { $0.position ?? .start < $1.position ?? .start })

    case .unknown(var error)
    where checker.ignoresMissingSchemas && error.omission?.cause == .missingSchema:
      error.message = "skipped, because \(error.message)"
      if pass == .remaining { queue.add(.skipped(error)) }
    case .unknown(let notice) where notice.isSkipped:
      if pass == .remaining { queue.add(.skipped(notice)) }
    case .unknown(let error): reject([error])
    }
  }

  /// Writes a valid manifest now, leaves it to a later pass, or skips it.
  private mutating func schedule(_ manifest: Manifest, _ group: inout Group, _ report: Report) async
  {
    var manifest = manifest
    let isLeftOut = isLeftOut(manifest)
    let decision = isLeftOut ? .apply : hooks.decide(manifest, in: options.membership)
    if case .skip(let reason) = decision {
      return queue.add(.skipped(manifest.errorMessage("skipped, because \(reason)")))
    }
    if options.isOffline {
      makeGeneratedNameUnique(&manifest)
    } else {
      queue.add(warnings: unsupported.warnings(for: manifest, isInSet: options.membership != nil))
    }

    if options.isOffline || options.membership != nil, applied.contains(manifest.key) {
      let notice = [manifest.errorMessage("it occurs more than once in the input")]
      guard options.isOffline else { return queue.add(.rejected(notice)) }
      if manifest.object[path: "metadata", "name"] != nil { queue.add(warnings: notice) }
    }
    applied.insert(manifest)
    if isLeftOut { return leaveOut(manifest) }
    if withdrawals.removeValue(forKey: manifest.key) != nil { return }

    if !manifest.errorsIfNew.isEmpty, (try? await objects.uid(of: manifest.reference)) == nil {
      return reject(manifest.errorsIfNew)
    }
    if let notice = await objects.noticeIfForeign(manifest) { return queue.add(.skipped(notice)) }
    if case .postpone = decision { return }

    if !manifest.owners.isEmpty {
      owners.postpone(manifest)
      if pass == .remaining { return }
      manifest.owners = []
      manifest.purpose = .placeholder
    }
    await start(manifest, &group, report)
  }

  private mutating func leaveOut(_ manifest: Manifest) {
    queue.add(.skipped(noteLeftOut(manifest)))
  }

  /// Numbers the objects that share a `generateName`, because a server would create each of them.
  private func makeGeneratedNameUnique(_ manifest: inout Manifest) {
    // A dependent is read again in a later pass, which finds it by its name.
    guard manifest.owners.isEmpty, manifest.object.string("metadata", "name").isEmpty else {
      return
    }
    let placeholder = manifest.name
    var number = 1
    while applied.contains(manifest.key) {
      number += 1
      let suffix: ByteString = "\(number)"
      manifest.name = ByteString(decoding: placeholder.utf8.dropLast(suffix.utf8.count)) + suffix
    }
  }

  // MARK: Writing

  private mutating func start(_ manifest: Manifest, _ group: inout Group, _ report: Report) async {
    while failure == nil, queue.mustWait(manifest) { await advance(&group, report) }
    if failure != nil { return }
    do throws(WriteFailure) {
      try crds.checkNames(of: manifest.type)
      var write = try objects.write(applying: manifest, checker.table)
      let records = try await admissionRecords(for: &write)
      if options.isOffline {
        // Two objects of one name are meant for two clusters, so neither updates the other.
        (store as? StagedStore)?.revert(manifest.key)
        // Nothing waits for I/O, and a second thread would add half to the CPU time.
        let result = try await objects.apply(write, among: records)
        queue.add(.done(manifest, .success(result)))
        settleNext(report)
      } else {
        queue.start(manifest, write, among: records, &group)
      }
    } catch {
      if !isFinal(error) { queue.add(.done(manifest, .failure(ImportFailure(error)))) }
    }
  }

  private mutating func admissionRecords(
    for write: inout ObjectWrite
  ) async throws(WriteFailure) -> [Bytes: StoredRecord] {
    do throws(StoreFailure) {
      var records = try await recordCache.admissionRecords(for: &write.request)
      if write.request.needsKinds, !crds.areLoaded {
        // The parameters of a policy may be custom resources.
        try await loadCRDs()
        write.request.kinds = checker.table
        records = try await recordCache.admissionRecords(for: &write.request)
      }
      if options.isOffline { AssumedObjects.add(to: &records, for: &write) }
      return records
    } catch {
      throw .store(error)
    }
  }

  /// Returns the errors that an API server would add for an object that is already invalid.
  private mutating func furtherErrors(in manifest: Manifest) async -> [ManifestError] {
    guard var write = try? objects.write(applying: manifest, checker.table),
      let records = try? await admissionRecords(for: &write)
    else { return [] }
    do throws(APIError) {
      try objects.admission.authorize("create", write.object)
      _ = try write.request.plan(nil, records)
      return []
    } catch {
      return error.reason == "Invalid" ? manifest.errorMessages(about: .rejected(error)) : []
    }
  }

  /// Records a store failure that would affect every object, and returns whether it is one.
  private mutating func isFinal(_ error: WriteFailure) -> Bool {
    guard case .store(let error) = error, error.isFinal else { return false }
    failure = failure ?? error
    return true
  }

  /// Waits for one task, and reports the results that are next in order.
  private mutating func advance(_ group: inout Group, _ report: Report) async {
    queue.sendIfIdle(&group)
    if let finished = await group.next() { queue.complete(finished) }
    settleNext(report)
  }

  private mutating func settleNext(_ report: Report) {
    while let slot = queue.takeNext() {
      switch slot {
      case .done(let manifest, .success(let result)): settle(manifest, result, report)
      case .done(let manifest, .failure(let error)):
        // The real manifest follows its placeholder, and reports the error.
        if isFinal(error.cause) || manifest.purpose == .placeholder { continue }
        let policies = options.offline?.policySources ?? [:]
        if let notice = manifest.noticeIfUndecided(error.cause, policies: policies) {
          summary.skipped += 1
          report(.skipped(notice))
        } else {
          fail(manifest.errorMessages(about: error.cause, isBlocked: error.isBlocked), report)
        }
      case .warned(let warnings): for warning in warnings { report(.warned(warning)) }
      case .skipped(let notice):
        summary.skipped += 1
        report(.skipped(notice))
      case .rejected(let errors): fail(errors, report)
      }
    }
    if max(summary.objects, hooks.postponed.count) > options.objectsMax { failure = .tooLarge }
  }

  mutating func fail(_ errors: [ManifestError], _ report: Report) {
    if let first = errors.first, options.offline?.contextFiles.contains(first.file) == true {
      if first.omission == nil { contextErrors[first.file, default: []].append(first) }
      return
    }
    summary.failed += 1
    for error in errors { report(.failed(error)) }
  }

  private mutating func settle(_ manifest: Manifest, _ result: ImportResult, _ report: Report) {
    if manifest.isCRD { crds.wereImported = true }
    var result = result
    switch manifest.purpose {
    case .placeholder:
      if result.action == .created { owners.createdEarly.insert(manifest.key) }
      return
    case .applySetParent: return
    case .input, .export: break
    }
    if pass == .dependents, owners.createdEarly.remove(manifest.key) != nil {
      (result.action, result.before) = (.created, nil)
    }

    if let reason = result.reasonToSkip {
      summary.skipped += 1
      return report(.skipped(manifest.errorMessage("left as it is, because \(reason)")))
    }
    if let written = result.revision, !objects.isStaged {
      revision = max(revision ?? .zero, written)
    }
    if options.membership != nil, ReleaseHook(manifest.object) != nil {
      hooks.record.ran.insert(manifest.key)
    }

    if let error = objects.rollbackError(for: manifest, result) { return fail([error], report) }
    if result.isTerminating {
      report(.warned(manifest.terminating))
    }
    summary.add(1, to: result.action)
    hasDeleted = hasDeleted || result.action == .replaced
    additions[manifest.key] = result.additions.isEmpty ? nil : result.additions
    noteOrigin(of: manifest, result, report)
    noteRestriction(of: manifest, result, report)
    // Leaving it out would drop objects from an export that is applied to another store.
    if result.action == .created, !options.isOffline,
      let mark = ApplyRule.suspend.mark(on: manifest.object)
    {
      let text = "\(mark) is not honored for a missing object, which Flux would not create"
      report(.warned(manifest.errorMessage(text)))
    }
    if !result.isTracked, options.membership == nil, !options.isOffline {
      report(.warned(manifest.untracked))
    }
    for warning in result.warnings.map(manifest.warning)
    where manifest.unknownValues?.isUnknown(at: warning.position) != true {
      report(.warned(warning))
    }
    let difference =
      result.after.map { ObjectDifference.text(manifest.reference, result.before, $0) } ?? ""
    report(.imported(manifest, result.action, difference: difference))
    if !difference.isEmpty,
      let event = ImportEvent(changingAccess: manifest.reference, to: result.after)
    {
      report(event)
    }
  }
}

extension ManifestChecker {
  fileprivate init(for options: ImportOptions) {
    self.init(
      table: options.offline?.kinds ?? .kubernetes,
      defaultNamespace: options.namespace ?? options.defaultNamespace,
      requiresNamespace: options.namespace != nil, mode: options.validation)
    allowsRatcheting = true
    // A version's manifest was admitted as one object. Its field `items` is only data.
    expandsLists = options.membership?.rollback == nil
    skipsHooks = !options.isOffline

    guard let offline = options.offline else { return }
    isOffline = true
    release = offline.release
    hasUnknownValues = offline.hasUnknownValues
    kindsWithoutCRD = offline.kindsWithoutCRD
    ignoresMissingSchemas = offline.ignoresMissingSchemas
    skippedKinds = Set(offline.skippedKinds.map { $0.lowercased() })
  }
}
