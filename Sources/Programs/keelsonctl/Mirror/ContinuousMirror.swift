internal import KeelsonStoreMigration
internal import KeelsonMember
internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Keeps a member equal to another store, revision by revision, and records what it has not seen
/// (ADR 35). It only reads the source, and keeps its own state in the copy.
struct ContinuousMirror {
  private static let pauseMin = Duration.seconds(1)
  private static let pauseMax = Duration.seconds(30)
  /// The number of readings after which a watch that owes changes, and sends none, is given up.
  private static let silentReadingsMax = 60
  /// The errors that waiting does not cure.
  private static let permanentErrors: Set<KeelsonError.Code> = [
    .invalidConfiguration, .permissionDenied, .authenticationFailed, .file,
  ]

  private let source: StoreClient
  private let sourceName: String
  private let destination: StoreClient
  private let reserved = ReservedKeys()

  init(source: StoreClient, named name: String, destination: StoreClient) {
    self.source = source
    self.sourceName = name
    self.destination = destination
  }

  /// Runs until the task is cancelled, or an error needs the operator.
  func run() async throws {
    var backoff = Self.pauseMin
    var lastProblem = ""
    while true {
      var started: ContinuousClock.Instant?
      do {
        try await checkSource()
        var copy = try await MirrorCopy(destination, of: source, named: sourceName)
        started = .now
        lastProblem = ""
        try await synchronize(&copy)
        try await follow(&copy)
      } catch let error as KeelsonError where !Self.permanentErrors.contains(error.code) {
        if error.message != lastProblem {
          log("interrupted, and trying again: \(error.message)")
        }
        lastProblem = error.message
      } catch let interruption as MirrorInterruption {
        log("starting again: \(interruption)")
      }

      // Each start reads the whole source, so those that keep failing must become rare.
      guard let started else {
        try await Task.sleep(for: Self.pauseMin)
        continue
      }
      if .now - started > Self.pauseMax {
        backoff = Self.pauseMin
      }
      try await Task.sleep(for: backoff)
      backoff = min(backoff * 2, Self.pauseMax)
    }
  }

  private func checkSource() async throws {
    do {
      guard try await source.get(MirrorKeys.state) == nil else { throw Self.sourceIsCopy }
    } catch let error as KeelsonError {
      // The source's error is the one to report, and the next attempt repeats this.
      try? await MirrorCopy.markIfNew(destination, sourceName: sourceName)
      throw error
    }
  }

  private static let sourceIsCopy = Failure(
    .error,
    "the source is a mirror's copy: --endpoints names the source, and the argument the copy."
      + " If it was restored from a snapshot of the copy,"
      + " run `del --prefix /keelson/kubernetes/mirror/` on it"
  )

  private func log(_ line: String) { Output.writeError(line + "\n") }

  /// Makes the copy equal to the source at some revision: if possible, the one where it has stopped.
  private func synchronize(_ copy: inout MirrorCopy) async throws {
    guard let reason = try await obstacle(toResuming: copy) else {
      try await copy.write([], reaching: copy.state.position)
      return log("resuming after revision \(copy.state.position) of the source")
    }
    log("comparing all keys: \(reason)")
    try await copy.startComparison()

    var pages = StorePages(source, bytes: Migration.pageBytes)
    var count = 0
    while let page = try await pages.next() {
      let changes = try await differences(page)
      for part in changes.split(countMax: 1_000, bytesMax: Migration.transactionBytes) {
        try await copy.write(part, reaching: .zero)
      }
      count += changes.count
    }
    try await copy.correctLeases()
    try await copy.write([], reaching: pages.revision)
    log("copied revision \(pages.revision) of the source, with \(counted(count, "change"))")
  }

  /// Returns why the source's later changes do not continue the copy, or nil if they do.
  private func obstacle(toResuming copy: MirrorCopy) async throws -> String? {
    let position = copy.state.position
    if position == .zero { return "the copy is not complete" }
    // A restored source can have the same IDs and a higher revision. Only its contents tell.
    var pages = StorePages(source, bytes: Migration.pageBytes, revision: position)
    do {
      while let page = try await pages.next() {
        guard try await differences(page).isEmpty else {
          return "the copy differs from revision \(position) of the source"
        }
      }
      return try await copy.hasWrongLease() ? "a lease has another TTL in the source" : nil
    } catch let error as KeelsonError where error.code == .compacted {
      return "the source has compacted revision \(position)"
    } catch let error as KeelsonError where error.code == .futureRevision {
      return "the source has gone back to before revision \(position)"
    }
  }

  private func differences(_ page: StorePage) async throws -> [Operation] {
    if page.records.contains(where: { $0.key == MirrorKeys.state }) { throw Self.sourceIsCopy }
    let all = try await page.differences(in: destination, keepingLeases: true)
    return all.filter { !reserved.areChanged(by: $0) }
  }

  private func follow(_ copy: inout MirrorCopy) async throws {
    // The oldest reading that the copy has not reached.
    var goal: SourceFeed.Reading?
    var newest = copy.state.position
    var silentReadings = 0
    try await SourceFeed.follow(source, after: copy.state.position) { item in
      switch item {
      case .changes(let response):
        for change in RevisionChange.all(in: response, keepingLeases: true) {
          try await apply(change, to: &copy)
          try await confirm(&goal, in: &copy)
          silentReadings = 0
        }
      case .reading(let reading):
        // A proxy can keep the watch open while its etcd is restored.
        guard reading.revision >= newest else {
          throw MirrorInterruption("the source's revision has gone back")
        }
        newest = reading.revision
        silentReadings = goal == nil ? 0 : silentReadings + 1
        guard silentReadings < Self.silentReadingsMax else {
          throw MirrorInterruption("the source does not send its changes")
        }
        goal = goal ?? reading
        try await confirm(&goal, in: &copy)
      }
    }
  }

  private func apply(_ change: RevisionChange, to copy: inout MirrorCopy) async throws {
    let expected = copy.state.position.next
    // Some etcd releases drop a deletion at the compacted revision without an error.
    guard change.revision == expected else {
      try await copy.startComparison()
      throw MirrorInterruption("the source has not sent revision \(expected)")
    }
    let operations = change.operations.filter { !reserved.areChanged(by: $0) }
    let parts = operations.split(
      countMax: MirrorCopy.operationsMax, bytesMax: Migration.transactionBytes)
    // A transaction can put a key and delete it again, but only through a range.
    let repeatsKey = change.keys.count < change.operations.count
    guard parts.count <= 1, !repeatsKey else {
      try await copy.startComparison()
      throw MirrorInterruption("revision \(expected) of the source does not fit into one write")
    }
    try await copy.write(operations, reaching: change.revision)
  }

  private func confirm(_ goal: inout SourceFeed.Reading?, in copy: inout MirrorCopy) async throws {
    guard let reading = goal, copy.state.position >= reading.revision else { return }
    goal = nil
    if let period = try await copy.confirm(reading.time) {
      log("up to date; \(period.warning)")
    }
    try await copy.revokeUnusedLeases()
  }
}
