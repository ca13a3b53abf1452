internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDocuments
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonManifests
package import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Keeps the store in step with a folder of manifests, and deletes the versions of deleted apply sets.
package struct ManifestSync: Sendable {
  package struct Status: Equatable, Sendable {
    /// Why the folder is not applied.
    package var error: ByteString?
    /// Why some of its objects are left out, while the rest is applied.
    package var omission: ByteString?
    /// Why a valid folder waits.
    package var hold: ByteString?
    /// Whether the members' folders differ.
    package var differs = false
  }

  private let api: KubernetesAPI
  private let log: @Sendable (MemberNotice) -> Void
  private var folder: ManifestFolder?
  /// Nil while the folder cannot be read.
  private var contents: ManifestFolder.Contents?
  private var status = Status()
  private var nextApply = ContinuousClock.now
  /// When the last version is applied again, if the folder is broken then.
  private var nextRepair = ContinuousClock.now
  private var lastGood = LastGoodFolder()
  private var pending: PendingPrunes
  private var nextEvent = ContinuousClock.now
  private var pollsWithoutAgreement = 0
  private var warnings: [ManifestError] = []
  /// `status.error` or `status.omission` for Events and `applyset status`, whose readers may not see
  /// a Secret that an error quotes.
  private var publicProblem: ByteString?
  /// Whether the folder's present contents have been applied.
  private var isCurrent = false
  /// How far their hooks have come, while those run.
  private var hooks: HookProgress?
  /// When the awaited hook begins to count as a problem.
  private var hookDeadline = ContinuousClock.now

  private init(
    api: KubernetesAPI, log: @escaping @Sendable (MemberNotice) -> Void, folder: ManifestFolder?
  ) {
    (self.api, self.log, self.folder) = (api, log, folder)
    pending = PendingPrunes(gracePeriod: folder?.gracePeriod ?? .zero)
  }

  private var context: KubernetesContext { api.context }

  private static let parent = ApplySet.ofFolder.parent
  private static let user = UserInfo.administrator("system:keelson:manifests")
  private static let author = ChangeAuthor(user: user.name, manager: AtomicRequest.toolName)
  private static let pollInterval = Duration.seconds(1)
  /// Members do not notice a change at the same moment.
  private static let pollsToAgree = 4
  private static let retryInterval = Duration.seconds(10)
  /// A hook of the folder has no timeout, but is reported when it has run for so long.
  private static let hookPatience = Duration.seconds(300)
  private static let sweepInterval = Duration.seconds(10)
  /// Events expire after an hour, so a lasting error gets a new one.
  private static let eventInterval = Duration.seconds(1_800)
  /// The number of left-out objects that an Event names.
  private static let namedObjectsMax = 10

  private var summary: ByteString {
    if hooks != nil, publicProblem == nil { return "running its hooks" }
    if let publicProblem { return publicProblem }
    if isCurrent { return "applied" }
    return status.differs ? "not applied: the members' folders differ" : "not applied yet"
  }

  /// Makes `/readyz` fail until `start` has dealt with a folder that the store has never held.
  package static func delayReadiness(of api: KubernetesAPI) {
    api.context.awaitsManifests.store(!hasApplySet(api.context), ordering: .releasing)
  }

  package static func waitUntilReady(_ api: KubernetesAPI) async throws {
    while api.context.awaitsManifests.load(ordering: .acquiring), !api.context.streams.isClosed {
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  private static func hasApplySet(_ context: KubernetesContext) -> Bool {
    let key = parent.key
    return context.member.store.get(key, in: key.indices).record != nil
  }

  /// Runs until the API stops, and calls `report` whenever the status changes.
  package static func start(
    _ folder: ManifestFolder?, of api: KubernetesAPI,
    log: @escaping @Sendable (MemberNotice) -> Void, report: @escaping @Sendable (Status) -> Void
  ) {
    Task(executorPreference: ApplyExecutor.shared) {
      var sync = ManifestSync(api: api, log: log, folder: folder)
      while folder != nil, !api.context.streams.isClosed {
        let before = sync.status
        await sync.step()
        api.context.manifestsSummary.withLock { [summary = sync.summary] in $0 = summary }
        if sync.status != before, !api.context.streams.isClosed { report(sync.status) }
        if !sync.isStarting { api.context.awaitsManifests.store(false, ordering: .releasing) }
        try await Task.sleep(for: pollInterval)
      }
    }
    Task(executorPreference: ApplyExecutor.shared) {
      while !api.context.streams.isClosed {
        // What fails now is found again by the next sweep.
        try? await sweep(
          MemberObjectStore(api.context, author: Self.author), hasFolder: folder != nil)
        try await Task.sleep(for: sweepInterval)
      }
    }
  }

  /// Whether the first apply is still to come, and nothing is known to prevent it.
  private var isStarting: Bool {
    status == Status() && !Self.hasApplySet(context) && !isPaused
  }

  private var isPaused: Bool { context.member.isLearner || Self.isMigrating(context) }

  private mutating func step() async {
    switch folder?.poll() {
    case .success(let new):
      // What a broken folder lacked may have been in the part that could not be read.
      if status.error != nil { pending.retain([]) }
      contents = new
      hooks = nil
      isCurrent = false
      nextApply = .now
    case .failure(let error):
      contents = nil
      hooks = nil
      fail(error.message, publicly: error.message)
    case nil: break
    }
    guard let folder, context.member.hasLeader, !isPaused else { return }

    if let votes = try? FolderVotes(in: MemberObjectStore(context, author: Self.author)) {
      observe(votes)
    }
    if let contents { await follow(contents, of: folder) }
    if status.error != nil, hooks == nil, lastGood.hasTriedMajority || lastGood.keys == nil,
      .now >= nextRepair
    {
      nextRepair = .now + folder.interval
      do { try await repairDrift() } catch {
        let message = (error as? APIError)?.message ?? "\(error)"
        log(MemberNotice(.warning, "cannot undo drift", [.init("error", message)]))
      }
    }
  }

  private mutating func follow(_ contents: ManifestFolder.Contents, of folder: ManifestFolder) async
  {
    let store = MemberObjectStore(context, author: Self.author)
    do {
      var votes = try FolderVotes(in: store)
      try await votes.publish(contents.digest)
      observe(votes)
      noteAgreement(votes.areUnanimous)
      guard votes.hasMajority(contents.digest) else {
        clearProblem()
        isCurrent = false
        nextApply = .now
        return pending.retain([])
      }
      // A file that is being written may bring back what is about to be pruned.
      if .now >= nextApply, folder.isSettled { try await apply(contents, of: folder, to: store) }
    } catch {
      let message = (store.failure ?? error as? APIError)?.message ?? "\(error)"
      fail(message, publicly: message)
    }
  }

  private mutating func observe(_ votes: FolderVotes) {
    // A folder that this member has missed may have had the objects that are about to be pruned.
    if lastGood.observe(votes) { pending.retain([]) }
  }

  private mutating func noteAgreement(_ isUnanimous: Bool) {
    pollsWithoutAgreement = isUnanimous ? 0 : pollsWithoutAgreement + 1
    status.differs = pollsWithoutAgreement >= Self.pollsToAgree
    if pollsWithoutAgreement == Self.pollsToAgree {
      emit("Warning", "ManifestsDiffer", "The manifests folders of the members differ.")
    }
  }

  private mutating func apply(
    _ contents: ManifestFolder.Contents, of folder: ManifestFolder, to store: MemberObjectStore
  ) async throws {
    lastGood.noteAttempt()
    pending.advance(to: folder)
    var request = request(.sync(prunes: folder.prunes, due: pending.due))
    request.versionAtLastChange = try await FolderChange.version(
      whenSeeing: contents.digest, in: store)
    request.hooks.choice = .run
    let resumed = hooks.take()
    request.hooks.resume(resumed)
    // With the digest in the key, a corrected folder is applied without a restart.
    let result = try await run(request, contents.files, named: contents.digest, in: store)
    if let version = result.holdingRollback { return hold(for: version, folder) }

    // The input may fail only until a Service or a webhook has been pruned.
    for object in pending.add(result.postponed) {
      note(
        "an object has left the manifests folder, and will be pruned", object.title,
        object.namespace)
    }

    if let hooks = result.hooks, !result.errors.isEmpty {
      let phase: ByteString = hooks.isAfterObjects ? "after" : "before"
      return fail(
        hooks.message, publicly: "a hook \(phase) its objects has failed; the member's log says why"
      )
    }
    if let first = result.errors.first, let failure = result.failure {
      // An error may quote a Secret, and Events are widely readable.
      let place = first.file + (first.position.map { ":\($0)" } ?? "")
      return fail(failure.message, publicly: "\(place) has an error, which the member's log shows")
    }
    hooks = result.hooks
    if hooks != resumed {
      hookDeadline = .now + Self.hookPatience
    } else if let hooks, .now > hookDeadline {
      return fail(hooks.message, publicly: "a hook has not ended; the member's log names it")
    }
    // Each poll takes one step, and only that of the objects has a version.
    guard result.version != nil || hooks == nil && resumed == nil else { return clearProblem() }

    for warning in result.warnings where result.warnings != warnings {
      log(MemberNotice(.warning, "a manifest has a warning", [.init("warning", "\(warning)")]))
    }
    pending.retain(result.postponed)
    lastGood.keys = Set(result.appliedKeys)
    warnings = result.warnings
    isCurrent = true
    status.hold = nil
    report(leftOut: result.leftOut)
    nextRepair = .now + folder.interval
    nextApply = hooks == nil ? min(nextRepair, pending.nextDeadline ?? nextRepair) : .now

    for object in result.objects where object.action == .pruned {
      note("pruned an object that has left the manifests folder", object.title, object.namespace)
    }
    guard result.objects.contains(where: { $0.action != .unchanged }) else { return }
    let text = "version \(result.version ?? 0): \(result.summary.text)"
    log(MemberNotice(.information, "applied the manifests folder", [.init("result", text)]))
    emit("Normal", "ManifestsApplied", "Applied \(text).")
  }

  /// Applies the last good folder's objects again, from the set's last version, and prunes nothing.
  private func repairDrift() async throws {
    let store = MemberObjectStore(context, author: Self.author)
    let report = try await ServerApply(store: store, user: Self.user, audit: nil)
      .report(request(.sync(prunes: false, due: nil)))
    guard let last = report.list("versions").last.map(ApplySetVersion.init) else { return }
    // That version would bring back what was pruned.
    if last.isPruned { throw APIError.unavailable("the last prune had no space for its version") }
    guard let keys = lastGood.keys else {
      throw APIError.unavailable("this member does not know what the last good folder held")
    }

    var request = request(.repair(version: last.number, keys: keys))
    request.expectedVersion = last.number
    request.options.leavesCRDs = true
    let result = try await run(request, [], named: "version \(last.number)", in: store)
    if let failure = result.failure { throw failure }
    for error in result.leftOut {
      log(MemberNotice(.warning, "cannot undo drift", [.init("error", "\(error)")]))
    }
    guard result.objects.contains(where: { $0.action != .unchanged }) else { return }
    let text = "version \(last.number): \(result.summary.text)"
    log(
      MemberNotice(.information, "undid drift while the folder is broken", [.init("result", text)]))
  }

  private func request(_ operation: AtomicRequest.Operation) -> AtomicRequest {
    var request = AtomicRequest()
    request.applySet = .ofFolder
    request.operation = operation
    request.options.removesDrift = folder?.removesDrift == true
    request.options.allowed = folder?.allowed ?? []
    request.options.allowingPrefix = "the member --manifests-allow="
    return request
  }

  /// - Parameter name: identifies the input for the crash guard.
  private func run(
    _ request: AtomicRequest, _ files: [LoadedFile], named name: ByteString,
    in store: MemberObjectStore
  ) async throws -> ApplyResult {
    let beforePlan: @Sendable () throws(APIError) -> Void = { [lastGood] () throws(APIError) in
      if lastGood.isCurrent(try FolderVotes(in: store)) { return }
      throw APIError(409, "Conflict", "the folders of the other members have changed")
    }
    let origin = AuditOrigin(id: RequestIdentifier.make(), sender: Self.user)
    let audit = ObjectAudit(origin, isDryRun: false, logsReads: false, in: context)
    let result = try await ApplyExecutor.run(guarding: Bytes("--manifests-dir \(name)".utf8)) {
      try await ServerApply(store: store, user: Self.user, audit: audit)
        .run(request, files, beforePlan: beforePlan)
    }
    guard let result else {
      throw APIError.unavailable("these files have crashed this member twice")
    }
    return result
  }

  private func note(_ message: String, _ title: ByteString, _ namespace: ByteString?) {
    let name = title + (namespace.map { " in \($0)" } ?? "")
    log(MemberNotice(.information, message, [.init("object", name)]))
  }

  private mutating func fail(_ error: ByteString, publicly summary: ByteString) {
    nextApply = .now + min(Self.retryInterval, folder?.interval ?? .zero)
    let isNew = error != status.error
    status.error = error
    status.omission = nil
    announce("not applied: \(summary)", isNew: isNew)
  }

  /// Leaves the objects as a user's rollback has written them.
  private mutating func hold(for version: Int64, _ folder: ManifestFolder) {
    let reason: ByteString = "the rollback in version \(version) holds until the files change"
    let isNew = reason != status.hold
    clearProblem()
    status.hold = reason
    isCurrent = false
    pending.retain([])
    nextApply = .now + folder.interval
    if isNew {
      log(MemberNotice(.warning, "the manifests folder is on hold", [.init("reason", reason)]))
    }
    announce("not applied: \(reason)", isNew: isNew)
  }

  /// Reports the objects that an apply has left out, or that there are none.
  private mutating func report(leftOut errors: [ManifestError]) {
    guard let first = errors.first else { return clearProblem() }
    let names = errors.prefix(Self.namedObjectsMax).compactMap(\.blockedObject?.place)
    let rest: ByteString =
      errors.count > names.count ? " and \(errors.count - names.count) more" : ""
    let objects = names.joined(separator: ", ") + rest

    let omission = "left out \(objects): \(first)"
    let isNew = omission != status.omission
    status.error = nil
    status.omission = omission
    for error in errors where isNew {
      let object = error.blockedObject?.place ?? ""
      log(
        MemberNotice(
          .warning, "an object of the manifests folder is left out",
          [.init("object", object), .init("error", "\(error)")]))
    }
    announce("applied without \(objects); the member's log says why", isNew: isNew)
  }

  private mutating func clearProblem() {
    status.error = nil
    status.omission = nil
    status.hold = nil
    publicProblem = nil
  }

  /// - Parameter problem: completes "The folder is".
  private mutating func announce(_ problem: ByteString, isNew: Bool) {
    publicProblem = problem
    guard isNew || .now >= nextEvent else { return }
    let isStored = emit("Warning", "ManifestsNotApplied", "The folder is \(problem).")
    nextEvent = .now + (isStored ? Self.eventInterval : Self.pollInterval)
  }

  /// Creates an Event about the apply set, and returns whether that succeeded.
  @discardableResult
  private func emit(_ type: Value, _ reason: Value, _ message: ByteString) -> Bool {
    let time = Value.string(Timestamp.text(RequestStamp.currentSeconds))
    let subject: Value.Object = [
      "apiVersion": "v1", "kind": "ConfigMap", "name": .string(Self.parent.name),
      "namespace": .string(Self.parent.namespace ?? ""),
    ]
    let event: Value.Object = [
      "apiVersion": "v1", "count": 1, "firstTimestamp": time, "involvedObject": .object(subject),
      "kind": "Event", "lastTimestamp": time, "message": .string(message),
      "metadata": .object(["generateName": .string(Self.parent.name + "-")]), "reason": reason,
      "source": .object(["component": "keelson", "host": .string("\(context.member.id)")]),
      "type": type,
    ]
    guard context.member.hasLeader, !context.streams.isClosed else { return false }
    return
      (try? api.perform(
        .create(.object(event)), group: "", plural: "events", namespace: Self.parent.namespace))
      != nil
  }

  /// Whether a migration is copying objects into the store.
  private static func isMigrating(_ context: KubernetesContext) -> Bool {
    let key = ControllerPause.key
    return context.member.store.get(key, in: key.indices).record.map { $0.lease != .none } ?? false
  }

  /// Withdraws the vote of a member without a folder, and deletes versions whose parent has gone.
  private static func sweep(_ store: MemberObjectStore, hasFolder: Bool) async throws {
    var votes = try FolderVotes(in: store)
    if !hasFolder { try await votes.publish(nil) }
    let member = store.context.member
    guard member.isLeader, !isMigrating(store.context) else { return }

    let keys = try MemberStoreView(kinds: .kubernetes, store: store.context.store)
      .lastChanges(below: ApplySetKeys.prefix).map(\.key)
    for (parent, keys) in Dictionary(grouping: keys, by: ApplySetKeys.parent)
    where member.store.get(parent, in: parent.indices).record == nil {
      var transaction = RecordTransaction()
      transaction.conditions = [(parent, .changed(at: .zero))]
      transaction.writes = keys.map { ($0, nil) }
      _ = try await store.commit(transaction)
    }
  }
}
