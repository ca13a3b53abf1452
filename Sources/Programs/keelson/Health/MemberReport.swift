internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonKubernetesAPI
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// What a member says about itself in `status`: its problems, and the facts behind its metrics.
///
/// Other members and every user with a login can read it, so it has no path, target, key name or error text.
struct MemberReport: Sendable {
  let member: Member
  let health: MemberHealth
  let jobs: BackgroundJobs
  let certificates: CertificateExpiryMonitor
  let volumes: VolumeHoldThread

  /// May block, to read certificates and the compaction policy.
  var value: Value {
    let now = LinuxClock().wallTime()
    // A client may have connected, or renewed its certificate, since the last periodic check.
    certificates.report(to: health)
    let ends = certificates.ends(at: now.seconds).map { role, end in
      Value.object(["expires": Self.time(end), "name": .string(ByteString(role))])
    }
    let space = Value.object([
      "quotaBytes": .integer(member.configuration.quotaBytes),
      "usedBytes": .integer(member.quotaUsedBytes),
    ])
    let lag = jobs.mirrorLag.seconds.map { Int64($0.rounded(.up)) }

    return Value.object([
      "certificates": .array(ends), "hasBackupTarget": .bool(jobs.archive != nil),
      "problems": .array(problems(at: now).map(\.value)),
      "revision": .integer(member.store.currentRevision.rawValue), "space": space,
    ])
    .with(
      "backups",
      jobs.archive.flatMap { Self.backups($0.status, seenUntil: now.seconds - (lag ?? 0)) }
    )
    // Nothing can be undone in a mirror's copy.
    .with("history", lag == nil ? history : nil)
    .with("localArchive", localArchive)
    .with("mirrorLagSeconds", lag.map(Value.integer))
    .with("volumes", volumes.report)
  }

  private func problems(at now: WallTime) -> [Problem] {
    let reported = health.problems(of: member)
    // A copy that an ordinary member serves has no `MirrorRunner` that would report this.
    let isBehind = (try? member.store.mirrorState())?.isBehind(at: now) == true
    guard isBehind, !health.isReported(.mirrorBehind) else { return reported }
    return reported + [MirrorRunner.behind(.warning)]
  }

  private var localArchive: Value? {
    guard jobs.local.isKept else { return nil }
    return Value.emptyObject.with("since", jobs.local.oldestTime.map { Self.time($0.seconds) })
  }

  private var history: Value {
    let start = member.historyStart
    return HistoryReach(
      oldest: start.revision, seconds: start.time?.seconds, causeName: start.cause.rawValue
    ).value
  }

  /// Returns nil on a follower, which does not know the archive.
  /// - Parameter seenUntil: the Unix time after which a mirror's copy may lack changes.
  private static func backups(_ status: ArchiveStatus, seenUntil: Int64) -> Value? {
    guard status.isActive else { return nil }
    let restorable = Value.object([
      "revision": .integer(status.restorableRevision.rawValue),
      "time": time(min(status.restorableTime.seconds, seenUntil)),
    ])
    let drill = status.lastDrill.map {
      Value.object(["passed": .bool($0.hasPassed), "time": time($0.seconds)])
    }
    let unencrypted = status.backups.count { $0.keyID.isEmpty }

    return Value.object([
      "fullBackups": .integer(Int64(status.backups.count)), "listed": .bool(status.isListed),
      "unencryptedBackups": .integer(Int64(unencrypted)),
      "uploadsFail": .bool(status.problem != nil),
    ])
    .with("lastDrill", drill)
    .with("lastFullBackup", status.backups.last.map { time($0.time.seconds) })
    .with("restorable", status.restorableRevision == .zero ? nil : restorable)
  }

  private static func time(_ seconds: Int64) -> Value { .string(Timestamp.text(seconds)) }
}

extension Problem {
  /// The problem without the details, which only the log may show.
  var value: Value {
    .object([
      "advice": .string(ByteString(advice)), "level": .string("\(level)"),
      "name": .string(ByteString(kind.rawValue)), "title": .string(ByteString(title)),
    ])
  }
}
