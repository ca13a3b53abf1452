internal import KeelsonArchive
package import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives

/// Keeps a member equal to another store, revision by revision, and records what it has not seen
/// (ADR 35). It only reads the source, and keeps its own state in the copy.
package struct ContinuousMirror: Sendable {
  /// What an operator should know about.
  package enum Event: Sendable {
    case progress(String)
    /// The mirror has stopped following, and will try again.
    case interrupted(String)
    /// The copy has caught up after a start, an interruption or a lag.
    case upToDate(String)

    package var message: String {
      switch self {
      case .progress(let text), .interrupted(let text), .upToDate(let text): text
      }
    }
  }

  private static let pauseMin = Duration.seconds(1)
  private static let pauseMax = Duration.seconds(30)
  /// The number of readings that are kept until the copy reaches them.
  private static let goalsMax = 1_000
  /// The errors that waiting does not cure.
  private static let permanentErrors: Set<KeelsonError.Code> = [
    .invalidConfiguration, .permissionDenied, .authenticationFailed, .file,
  ]

  private let source: StoreClient
  private let sourceName: String
  private let destination: StoreClient
  private let report: @Sendable (Event) -> Void
  private let reserved = ReservedKeys()

  package init(
    source: StoreClient, named name: String, destination: StoreClient,
    report: @escaping @Sendable (Event) -> Void
  ) {
    self.source = source
    self.sourceName = name
    self.destination = destination
    self.report = report
  }

  /// Makes a new member a copy without the source, so that it reports a lag and offers no moment.
  /// Throws for any other store.
  package static func markIfNew(_ destination: StoreClient, sourceName: String) async throws {
    try await MirrorCopy.markIfNew(destination, sourceName: sourceName)
  }

  /// Runs until the task is cancelled, or an error needs the operator.
  package func run() async throws {
    var backoff = Backoff(from: Self.pauseMin, to: Self.pauseMax)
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
        try Task.checkCancellation()
        if error.message != lastProblem {
          report(.interrupted("interrupted, and trying again: \(error.message)"))
        }
        lastProblem = error.message
      } catch let interruption as MirrorInterruption {
        report(.interrupted("starting again: \(interruption)"))
      }

      // Each start reads the whole source, so those that keep failing must become rare.
      guard let started else {
        try await Task.sleep(for: Self.pauseMin)
        continue
      }
      if .now - started > Self.pauseMax {
        backoff.reset()
      }
      try await Task.sleep(for: backoff.next())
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

  private static let sourceIsCopy = MirrorRefusal(
    "the source is a mirror's copy: --source-endpoints must name the etcd."
      + " If it was restored from a snapshot of the copy,"
      + " run `del --prefix /keelson/kubernetes/mirror/` on it"
  )

  private func log(_ line: String) { report(.progress(line)) }

  /// Makes the copy equal to the source at some revision: if possible, the one where it has stopped.
  private func synchronize(_ copy: inout MirrorCopy) async throws {
    guard let reason = try await obstacle(toResuming: copy) else {
      try await copy.write([], reaching: copy.state.position)
      return log("resuming after revision \(copy.state.position) of the source")
    }
    log("comparing all keys: \(reason)")
    try await copy.startComparison()

    var pages = StorePages(source)
    var count = 0
    while let page = try await pages.next() {
      let changes = try await differences(page)
      for part in changes.split(countMax: 1_000) {
        try await copy.write(part, reaching: .zero)
      }
      count += changes.count
    }
    try await copy.correctLeases()
    try await copy.write([], reaching: pages.revision)
    let noun = count == 1 ? "change" : "changes"
    log("copied revision \(pages.revision) of the source, with \(count) \(noun)")
  }

  /// Returns why the source's later changes do not continue the copy, or nil if they do.
  private func obstacle(toResuming copy: MirrorCopy) async throws -> String? {
    let position = copy.state.position
    if position == .zero { return "the copy is not complete" }
    // A restored source can have the same IDs and a higher revision. Only its contents tell.
    var pages = StorePages(source, revision: position)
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
    var options = RevisionFeed.Options()
    options.keepsLeases = true
    options.reconnects = false
    options.backlogMax = ReplicationLimits.backlogMax
    let feed = RevisionFeed(source, after: copy.state.position, options)
    defer { feed.stop() }

    // The readings that the copy has not reached, oldest first.
    var goals: [RevisionFeed.Reading] = []
    do {
      while true {
        let delivery = try await feed.next()
        if let reading = delivery.reading, goals.count < Self.goalsMax {
          goals.append(reading)
        }
        try await copy.write(delivery.changes, skipping: reserved, goals: goals)
        try await confirm(&goals, in: &copy)
      }
    } catch let gap as RevisionFeed.Gap {
      try await copy.startComparison()
      throw MirrorInterruption(gap.description)
    } catch let interruption as RevisionFeed.Interruption {
      throw MirrorInterruption(interruption.description)
    }
  }

  /// Records the time of the newest reading that the copy has reached.
  private func confirm(_ goals: inout [RevisionFeed.Reading], in copy: inout MirrorCopy)
    async throws
  {
    let position = copy.state.position
    guard let reached = goals.lastIndex(where: { $0.revision <= position }) else { return }
    let time = goals[reached].time
    goals.removeFirst(reached + 1)

    if let period = try await copy.confirm(time) {
      report(.upToDate("up to date; \(period.warning)"))
    }
    try await copy.revokeUnusedLeases()
  }
}
