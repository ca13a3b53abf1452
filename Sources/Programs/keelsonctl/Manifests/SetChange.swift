internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives

/// The flags with which a command runs the hooks of an apply set.
struct HookFlags: ParsableArguments {
  @Flag(help: "Run none of the apply set's hooks.")
  var noHooks = false

  @Option(
    valueName: "duration", help: "How long to wait for each hook, and for --wait (default: 5m).")
  var timeout: String?

  func duration() throws(Failure) -> Duration {
    guard let duration = GoSyntax.duration(timeout ?? "5m"), duration > .zero else {
      throw .badArguments("--timeout must be a positive duration, such as 90s")
    }
    return duration
  }
}

/// A hook has ended an operation.
struct HookFailure: Error, CustomStringConvertible {
  let progress: HookProgress

  var description: String {
    let consequence =
      switch (progress.isAfterObjects, progress.operation == "delete") {
      case (false, false): "the objects were not written"
      case (false, true): "the objects were not deleted, and --no-hooks deletes them without hooks"
      case (true, false): "the objects were written before"
      case (true, true): "the apply set was deleted"
      }
    return "\(TerminalText.printable(progress.message)); \(consequence)"
  }
}

/// Applies, rolls back or deletes an apply set. With hooks, it repeats its request for each step.
struct SetChange {
  private var files: [any ManifestFile]
  private var query: ObjectSource.Query
  private let flags: HookFlags
  private let target: any ObjectSource
  private let report: ApplyReport
  /// The step that is next; nil before the first response and after the last.
  private var progress: HookProgress?

  private static let interval = Duration.milliseconds(250)

  init(
    _ files: [any ManifestFile], _ query: ObjectSource.Query, _ flags: HookFlags,
    in target: any ObjectSource, report: ApplyReport
  ) {
    self.files = files
    self.query = query
    self.flags = flags
    self.target = target
    self.report = report
    self.query["hooks"] = flags.noHooks ? "skip" : nil
  }

  /// Runs the hooks before the objects, and returns the result of the objects.
  /// - Throws: a `HookFailure` if one of the hooks fails.
  mutating func writeObjects() async throws -> ApplyResult {
    // Only an input with hooks must be held in memory, so the first request runs none.
    var result = try await target.preview(files, query)
    if result.hooks?.state == .due {
      // The files may change while a hook runs.
      files = try LoadedFile.all(files)
      query["hooks"] = "run"
      query["hookTimeout"] =
        "\(min(max(1, try flags.duration().components.seconds), Int64(Int32.max)))"
      result = try await target.preview(files, query)
    }

    try take(result)
    while progress?.isAfterObjects == false {
      result = try await takeStep()
    }
    return result
  }

  /// Runs the hooks after the objects.
  /// - Throws: a `HookFailure` if one of them fails.
  mutating func finish() async throws {
    while progress != nil {
      _ = try await takeStep()
    }
  }

  /// Takes all steps, and returns the result of the objects.
  mutating func run() async throws -> ApplyResult {
    let result = try await writeObjects()
    try await finish()
    return result
  }

  private mutating func takeStep() async throws -> ApplyResult {
    if let progress, progress.state == .waiting {
      try await wait(for: progress)
    }
    let result = try await target.preview(files, query.merging(progress?.query ?? [:]) { $1 })
    try take(result)
    return result
  }

  private mutating func take(_ result: ApplyResult) throws {
    defer { report.finish() }
    if let hooks = result.hooks, hooks.state == .failed || hooks.state == .undecided {
      var shown = result
      shown.errors = []
      report.take(shown)
      throw HookFailure(progress: hooks)
    }

    report.take(result)
    if progress != nil, result.summary.failed > 0 {
      throw Failure(
        .error,
        "the operation is not finished; the same command continues after the hooks that have run")
    }
    try result.summary.checkAtomic()
    progress = result.hooks
  }

  /// Returns when the hook has ended, or its time is up. The next step tells which.
  private func wait(for awaited: HookProgress) async throws {
    let meter = ProgressMeter(after: .zero)
    defer { meter.clear() }
    let selection = query.filter { ["applySet", "defaultNamespace", "namespace"].contains($0.key) }
    let end = ContinuousClock.now + (try flags.duration())

    repeat {
      // A line that wraps could not be cleared.
      meter.show(String(String(TerminalText.printable(awaited.message)).prefix(79)))
      try await Task.sleep(for: Self.interval)
      // A member that restarts must not end the wait.
      guard let status = try? await target.report(selection) else { continue }
      if status["hooks"].map(HookProgress.init) != awaited { return }
    } while .now < end
  }
}
