internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobObjects
internal import KeelsonJobs
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonTelemetry

/// The backup jobs of a member, and the controller that shows them as objects.
struct BackgroundJobs: Sendable {
  /// The job for `--backup-target`.
  let archive: ArchiveJob?
  let local: LocalArchive
  let mirrorLag: MirrorLag
  private let objects: JobObjectController?

  init(
    _ flags: BackupFlags, of member: Member, _ local: LocalArchive, _ services: EtcdServices,
    metrics: MetricRegistry, log: @escaping @Sendable (MemberNotice) -> Void
  ) throws {
    self.local = local
    if let settings = flags.archive {
      TargetRecord(in: settings.directory).update(to: flags.target)
    }
    archive = try flags.archive.map { try ArchiveJob($0, of: member, log: log) }
    objects =
      flags.hasJobObjects
      ? JobObjectController(archive, defaults: flags.defaults, of: member, log: log) : nil
    mirrorLag = MirrorLag(member: member, services: services)
    local.register(in: metrics)
    ArchiveJob.register(archive, in: metrics)
    mirrorLag.register(in: metrics)

    guard let archive else { return }
    member.upgrades.setBackupStep { archive.backUpBeforeUpgrade(attempt: $0) }
  }

  func start(_ kubernetes: KubernetesServer) throws {
    try local.start()
    try archive?.start()
    try objects?.start { kubernetes.api }
  }

  func noteServerReady() {
    local.noteServerReady()
    archive?.noteServerReady()
  }

  func stop() {
    objects?.stop()
    local.stop()
    archive?.stop()
  }
}
