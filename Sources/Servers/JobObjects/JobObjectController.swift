internal import KeelsonArchive
internal import KeelsonControllers
public import KeelsonJobs
public import KeelsonKubernetesAPI
internal import KeelsonMVCC
public import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// Shows the backup and compaction jobs as objects, and passes requests for backups and drills on. It runs on the leader.
///
/// The jobs do not depend on it, so they go on if the store refuses its writes.
public final class JobObjectController: Sendable {
  private let member: Member
  private let job: ArchiveJob?
  private let defaults: ScheduleDefaults
  private let log: @Sendable (MemberNotice) -> Void
  private let isStopping = Atomic(false)

  private static let pollNanoseconds: Int64 = 500_000_000
  /// The number of polls after which objects are reconciled although nothing has changed, and after a failure.
  private static let resyncPolls = 60
  private static let retryPolls = 4

  public init(
    _ job: ArchiveJob?, defaults: ScheduleDefaults, of member: Member,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    (self.job, self.defaults, self.member, self.log) = (job, defaults, member, log)
  }

  /// Starts the thread.
  /// - Parameter api: returns the Kubernetes API once it is served.
  public func start(_ api: @escaping @Sendable () -> KubernetesAPI?) throws(MemberError) {
    _ = try MemberThread("keelson-jobs") { [self] in run(api) }
  }

  /// Starts no further reconciliation. It does not wait, because a write in flight ends only when the member stops.
  public func stop() { isStopping.store(true, ordering: .relaxed) }

  private func run(_ api: () -> KubernetesAPI?) {
    let pause = FutexSignal()
    var (seen, pollsLeft, reported, failures) = (0, 0, 0, 0)
    while !isStopping.load(ordering: .relaxed) {
      defer { pause.wait(timeoutNanoseconds: Self.pollNanoseconds) }
      guard member.isLeader, !isPaused, let api = api() else {
        pollsLeft = 0
        continue
      }
      let status = job?.status
      let inputs = fingerprint(status)
      pollsLeft -= 1
      guard pollsLeft <= 0 || inputs != seen && failures < Self.retryPolls else { continue }
      var pass = JobReconciler(
        api: api, member: member, job: job, status: status, defaults: defaults, reported: reported)
      do {
        _ = try CrashGuard.controller.run(for: Bytes(StoredJob.prefix.utf8)) { try pass.run() }
        (pollsLeft, failures) = (Self.resyncPolls, 0)
      } catch {
        // The first failures are normal while the CRDs are being established.
        failures += 1
        pollsLeft = failures < Self.retryPolls ? 0 : Self.retryPolls
        if failures == 2 * Self.retryPolls {
          log(
            MemberNotice(
              .warning, "the objects of keelson.dev cannot be updated", [.init("error", "\(error)")]
            ))
        }
      }
      (seen, reported) = (inputs, pass.reported)
    }
  }

  /// Whether a migration is copying objects into the store.
  private var isPaused: Bool {
    let key = ControllerPause.key
    return member.store.get(key, in: 0..<key.count).record.map { $0.lease != .none } ?? false
  }

  /// Returns a hash of everything that the objects depend on, without decoding them.
  private func fingerprint(_ status: ArchiveStatus?) -> Int {
    var hasher = Hasher()
    var objects = RangeOperation(.prefix(Bytes(StoredJob.prefix.utf8)))
    objects.keysOnly = true
    for record in (try? member.store.range(objects))?.records ?? [] {
      hasher.combine(record.revision)
    }
    hasher.combine(member.store.compactedRevision)
    hasher.combine(status?.timeline)
    hasher.combine(status?.backups)
    hasher.combine(status?.running)
    hasher.combine(status?.outcomes.last?.number)
    hasher.combine([
      status?.problem, status?.retentionProblem, status?.checkProblem, status?.mergeProblem,
    ])
    hasher.combine(status?.isListed)
    return hasher.finalize()
  }
}
