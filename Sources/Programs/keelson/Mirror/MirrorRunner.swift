internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplication
internal import Logging
internal import Synchronization

/// Runs the mirror of `keelson mirror` beside its copy, and reports whether it is up to date.
final class MirrorRunner: Sendable {
  private let settings: MirrorSettings
  private let member: Member
  private let archive: ArchiveJob?
  private let health: MemberHealth
  private let logger: Logger
  private let tasks = Mutex<[Task<Void, Never>]>([])

  init(
    _ settings: MirrorSettings, into member: Member, _ archive: ArchiveJob?, _ health: MemberHealth,
    _ logger: Logger
  ) {
    self.settings = settings
    self.member = member
    self.archive = archive
    self.health = health
    self.logger = logger
    health.report([Self.behind(.information)], from: .mirror)
  }

  /// Call it before the backups start, so that they never see the empty store as an ordinary one.
  func start() async {
    // A copy is not new after its first start, and the mirror reports any other error itself.
    try? await ContinuousMirror.markIfNew(settings.copy, sourceName: settings.sourceName)
    let started = LinuxClock().wallTime()
    tasks.withLock { $0 = [Task { await run() }, Task { await monitor(since: started) }] }
  }

  func stop() {
    for task in tasks.withLock({ $0 }) {
      task.cancel()
    }
  }

  private func run() async {
    let mirror = ContinuousMirror(
      source: settings.source, named: settings.sourceName, destination: settings.copy
    ) { [logger] event in
      if case .interrupted = event { return logger.warning("\(event.message)") }
      logger.info("\(event.message)")
    }
    do {
      try await mirror.run()
    } catch {
      if Task.isCancelled { return }
      logger.critical("the mirror can't go on", metadata: ["error": "\(error)"])
      terminate(code: 1)
    }
  }

  private func monitor(since started: WallTime) async {
    let firstRevision = member.store.currentRevision
    repeat {
      let state = (try? member.store.mirrorState()) ?? MirrorState()
      // What an earlier process has recorded does not show that this one reaches the source.
      guard state.seen.time >= started else { continue }
      // One upload shows that the target works. Later failures have their own problems.
      guard archive?.status.restorableRevision ?? .zero > firstRevision else {
        let problem = Problem(
          .mirrorBehind, .information, "the mirror has not written a backup yet")
        health.report([problem], from: .mirror)
        continue
      }
      let isBehind = state.isBehind(at: LinuxClock().wallTime())
      health.report([isBehind ? Self.behind(.warning) : nil], from: .mirror)
    } while (try? await Task.sleep(for: .milliseconds(500))) != nil
  }

  static func behind(_ level: MemberNotice.Level) -> Problem {
    Problem(
      .mirrorBehind, level, "the mirror has not caught up with its source",
      advice: "Check that the mirror and its source run. The mirror’s log has the details.")
  }
}
