/// What a member knows about itself at one moment after it was asked for a log index.
struct ProgressEvidence {
  var isStopping: Bool
  /// Whether the watchdog has found a stall or a hang.
  var isStalled: Bool
  /// Whether each `DiskProbe` has completed a write since the request.
  var hasWritten: Bool
  /// Whether the index is durable in the log.
  var hasStored: Bool
  var hasApplied: Bool
  /// Whether the member has joined, has a leader, and takes clients.
  var isReady: Bool
  var hasFullDisk = false

  var standing: MemberStanding {
    if isStopping { return .stopping }
    if isStalled { return .stalled }
    if hasFullDisk { return .full }
    guard hasWritten else { return .stalled }
    guard hasStored else { return .behind }
    return hasApplied && isReady ? .serving : .storing
  }

  /// Whether the standing depends on work that is under way, so that it is worth a wait.
  var isIncomplete: Bool {
    if isStopping || isStalled { return false }
    return !hasWritten || !hasStored || isReady && !hasApplied
  }
}
