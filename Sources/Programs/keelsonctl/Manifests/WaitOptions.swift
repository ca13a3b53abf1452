internal import ArgumentParser
internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The flags with which `apply` waits for its objects.
struct WaitOptions: ParsableArguments {
  @Flag(help: "Wait until the objects are ready, and exit with 1 if one fails.")
  var wait = false

  @Option(valueName: "duration", help: "How long to wait (default: 5m).")
  var timeout: String?

  @Flag(help: "If the wait fails, return the --applyset to its last version that did not fail.")
  var rollbackOnFailure = false

  private static let interval = Duration.milliseconds(500)
  /// A controller without kube-controller-manager's Lease has this long to show itself.
  private static let patience = Duration.seconds(10)

  /// Returns the time to wait; nil without `--wait`.
  func duration(hasApplySet: Bool, isDryRun: Bool) throws(Failure) -> Duration? {
    guard wait else {
      if timeout == nil, !rollbackOnFailure { return nil }
      throw .badArguments("--timeout and --rollback-on-failure need --wait")
    }
    if isDryRun { throw .badArguments("--wait cannot follow a dry run") }
    if rollbackOnFailure, !hasApplySet {
      throw .badArguments("--rollback-on-failure needs --applyset")
    }
    guard let duration = GoSyntax.duration(timeout ?? "5m"), duration > .zero else {
      throw .badArguments("--timeout must be a positive duration, such as 90s")
    }
    return duration
  }

  /// Returns nil when all objects are ready. Otherwise it prints those that are not, and returns
  /// why the wait has ended.
  func follow(_ wait: inout ReadinessWait, for duration: Duration, hasFailedBefore: Bool)
    async throws -> String?
  {
    let (start, total) = (ContinuousClock.now, wait.pending.count)
    var isUnmanaged = false
    if wait.needsControllerManager, await wait.lacksControllerManager() {
      isUnmanaged = true
      Output.writeError(
        "Warning: this store has no kube-controller-manager, so workloads will not become ready\n")
    }

    defer {
      if let gap = wait.gap {
        Output.writeError(
          "Warning: the wait may have missed states: \(TerminalText.printable(gap))\n")
      }
    }
    let clear = isatty(STDERR_FILENO) == 1 ? "\r\u{1b}[K" : ""
    while true {
      let failed = await wait.poll()
      Output.writeError(clear)
      guard let first = wait.pending.first else { break }
      let elapsed = start.duration(to: .now)
      let isHopeless = isUnmanaged && wait.needsControllerManager && elapsed > Self.patience
      if !failed.isEmpty || isHopeless || elapsed > duration {
        for entry in failed.isEmpty ? wait.pending : failed {
          Output.writeError(Self.line(entry.object, entry.reason) + "\n")
        }
        if wait.isUndecided {
          return "the outcome of \(counted(failed.count, "object")) is unknown"
        }
        if !failed.isEmpty { return "\(counted(failed.count, "object")) failed" }
        return "\(counted(wait.pending.count, "object")) did not become ready"
      }
      if !clear.isEmpty {
        // A line that wraps could not be cleared.
        let text =
          "\(total - wait.pending.count)/\(total) ready; \(Self.line(first.object, first.reason))"
        Output.writeError(String(text.prefix(79)))
      }
      try await Task.sleep(for: Self.interval)
    }

    for object in wait.absent {
      Output.writeError("Warning: \(Self.line(object, "it has gone, so its outcome is unknown"))\n")
    }
    if hasFailedBefore, !wait.absent.isEmpty {
      return "this version has failed before, and what has gone runs again only in a new version"
    }
    Output.write("\(counted(total - wait.absent.count, "object")) ready\n")
    return nil
  }

  private static func line(_ object: ObjectReference, _ text: ByteString) -> String {
    String(TerminalText.printable("\(object.place): \(text)"))
  }
}
