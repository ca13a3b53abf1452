internal import KeelsonAuthorObserver
internal import KeelsonDocuments
internal import KeelsonEtcdAPI
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonJobs
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Logging

struct RunningServer: Sendable {
  private let member: Member
  private let server: HTTPServer
  private let services: EtcdServices
  private let peers: PeerServer
  private let backups: BackgroundJobs
  private let mirror: MirrorRunner?
  private let volumes: VolumeHoldThread
  private let kubernetes: KubernetesServer
  private let auditLog: AuditLog?
  private let logger: Logger
  private let health: MemberHealth
  private let recovery: RecoveryMonitor
  private let shutdownDelay: Duration
  /// The grace period for in-flight calls at shutdown.
  private static let graceSeconds = 3.0
  /// The part of it for which watches and long lists go on.
  private static let goAwaySeconds = 1.0
  /// The time for sending the errors of the calls that have outlasted the grace period.
  private static let lastResponseSeconds = 1.0

  /// Opens the data directory, and then the listeners; once the member has joined its cluster, logs the line that probes
  /// wait for, and calls `onJoined`.
  ///
  /// If the task is cancelled while waiting for peers, this throws before anything has started.
  static func start(
    _ settings: ServerSettings, _ logger: Logger, onJoined: @escaping @Sendable () -> Void
  ) async throws -> RunningServer {
    let takeover = try await Takeover.run(settings, logger)
    var configuration = settings.member
    configuration.log = { notice in
      var metadata: Logger.Metadata = [:]
      for detail in notice.details {
        metadata[detail.name] = .string(SandboxAdvice.added(to: "\(detail.value)"))
      }
      logger.log(level: level(notice.level), "\(notice.message)", metadata: metadata)
    }
    let health = MemberHealth(log: configuration.log)
    var settings = settings
    settings.api.health = health
    configuration.onFatal = { reason in
      logger.critical("the member can't go on", metadata: ["error": "\(reason)"])
      // Skip the exit handlers, which would destroy state that other threads still use.
      terminate(code: 1)
    }
    let transport = TransportMetrics()
    let server = HTTPServer(
      eventLoops: ResourceLimits.present.threads, memory: configuration.requestMemory)
    configuration.onRemoved = {
      logger.critical("the member has been permanently removed from the cluster; it stops")
      Task {
        await server.drain(graceSeconds: Self.lastResponseSeconds)
        // Exit with 0, as etcd does, so that a supervisor that restarts on failure leaves the member stopped.
        terminate(code: 0)
      }
    }
    let discovery = ClusterDiscovery(settings: settings, logger: logger)
    configuration.fetchMemberLists = { await discovery.memberLists(at: $0).responses.map(\.list) }
    configuration.onRestart = { ProcessRestart.perform() }
    let record = settings.bootstrapRecord
    if record?.allowsBootstrap == false { configuration.allowsBootstrap = false }
    let backupGuard = BackupGuard(settings: settings)
    configuration.objectionToForcing = { backupGuard.objectionToForcing($0, $1) }
    try await backupGuard.restoreLostData(logger)
    try await discovery.complete(&configuration)
    // A cancelled probe may have missed a peer that would have reported this member's data as lost.
    try Task.checkCancellation()
    let authenticator = try Authenticator(settings.authentication)
    let peers = PeerServer(settings.peers, log: configuration.log)
    configuration.sharesCAWithClients = TLSWarnings.sharesCAWithClients(settings)
    configuration.authenticatesPeers = settings.peers.requiresCertificates
    let electionTimeout = Duration.milliseconds(configuration.electionTimeoutMilliseconds)
    let isNew = !Keelson.hasMember(configuration.dataDirectory) && configuration.joining == nil
    configuration.connect = {
      peers.connect($0, electionTimeout: electionTimeout, proposesEmptyCluster: isNew)
    }
    if !settings.kubernetesURLs.isEmpty {
      CrashGuard.install(dataDirectory: configuration.dataDirectory)
      health.report([CrashGuard.problem], from: .crashes)
    }
    let member = try startMember(configuration, logger)
    // This observer precedes those of the APIs, or clients would reopen their streams here.
    member.observeAvailability { isAvailable in
      if isAvailable { server.takeClientsBack() } else { server.sendClientsAway() }
    }
    let recovery = RecoveryMonitor(member, settings, health)
    let metrics = MetricRegistry()
    var api = settings.api
    api.onSlowRequest = { slow in
      logger.warning("a request took long", metadata: slow.metadata)
    }
    let exposure = EtcdPortExposure(settings, of: member)
    exposure.register(in: metrics)
    let ports = OpenPorts(settings)
    api.hasPortNeedingLogin = !ports.needingLogin.isEmpty
    api.acceptsPeers = ports.closedToPeers.isEmpty
    let auditLog = settings.audit.map {
      AuditLog($0.policy, to: $0.file, isBlocking: $0.isBlocking, log: configuration.log)
    }
    AuditLog.register(auditLog, in: metrics)
    api.audit = auditLog
    let local = try LocalArchive(
      of: member, schedule: settings.backups.localSchedule,
      uploadInterval: settings.backups.uploadInterval,
      hasNewStoreFlag: settings.backups.startsNewStore, log: configuration.log)
    api.backupTarget = { [flags = settings.backups] in local.isKept ? flags.localURL : flags.target
    }
    api.clusterReport = {
      String(decoding: await ClusterReport(member: member).value().json, as: UTF8.self)
    }
    if settings.tls?.authorityFile != nil { api.revocations = RevokedCredentials(member.store) }
    let authors = AuthorObserver(member.store)
    api.observedAuthor = { authors.author(of: $0, from: $1) }
    let authorPort =
      settings.standalone == nil ? AuthorWebhookPort(authors, settings, of: member) : nil
    let keyAuthorizer =
      settings.kubernetesAccess.authorization == .rbacWithRegistryKeys
      ? RegistryKeyAuthorizer(member, encryption: settings.keys.encryption) : nil
    let services = EtcdServices(
      member: member, configuration: api, authenticator: authenticator, rules: keyAuthorizer,
      metrics: metrics, transport: transport)
    let lag = Histogram()
    metrics.histogram(
      "keelson_event_loop_lag_seconds",
      help: "Time that a timer waited for an event loop, sampled twice a second on each.", lag)
    server.sampleLag { lag.observe(nanoseconds: $0) }
    let backups = try BackgroundJobs(
      settings.backups, of: member, local, services, metrics: metrics, log: configuration.log)
    let mirror = settings.mirror.map {
      MirrorRunner($0, into: member, backups.archive, health, logger)
    }
    let kubernetes = KubernetesServer(
      settings, keyAuthorizer: keyAuthorizer, auditLog: auditLog,
      report: HealthReport(member, health, backups), registry: metrics, logger,
      log: configuration.log)
    let certificates = CertificateExpiryMonitor(settings)
    certificates.register(in: metrics)
    let volumes = VolumeHoldThread(settings, of: member, health, log: configuration.log)
    let report = MemberReport(
      member: member, health: health, jobs: backups, certificates: certificates, volumes: volumes)
    member.writeReports { report.value.json }
    let running = RunningServer(
      member: member, server: server, services: services, peers: peers, backups: backups,
      mirror: mirror, volumes: volumes, kubernetes: kubernetes, auditLog: auditLog, logger: logger,
      health: health,
      recovery: recovery, shutdownDelay: settings.shutdownDelay)
    do {
      try auditLog?.start()
      await takeover?.close()
      if settings.standalone == nil {
        try await peers.open(ports, logger, metrics, isAlone: member.members.count == 1)
      }
      try await ClientListeners(
        server: server, services: services, certificates: certificates, logger: logger
      )
      .open(settings, transport)
      certificates.follow(logger, health)
      services.followMetrics()
      try backups.start(kubernetes)
      if settings.standalone == nil { try volumes.start() }
      let supervisor = ArchiveSupervisor(
        member: member, jobs: backups, flags: settings.backups, health: health, logger: logger)
      Task { try await supervisor.run() }
    } catch {
      member.stop()
      throw error
    }
    member.observeJoining { [weak member, weak recovery] hasJoined in
      guard let member, let recovery, hasJoined else { return }
      // Only now is it known whether the cluster has enabled authentication.
      do { try ports.checkClients(isAuthenticationEnabled: member.access.isEnabled) } catch {
        fail("keelson: \(error)", code: 2)
      }
      recovery.start()
      exposure.start()
      authorPort?.start()
      Task {
        await mirror?.start()
        await kubernetes.open(member, on: server) {
          logger.info(
            "ready to serve client requests",
            metadata: [
              "member": "\(member.id)", "cluster": "\(member.cluster)",
              "revision": "\(member.store.currentRevision)",
            ])
          backups.noteServerReady()
          Takeover.noteServing(in: member.configuration.dataDirectory, logger)
          onJoined()
        }
      }
    }
    return running
  }

  /// Starts the member. The local archive yields to a start that a full disk has stopped, but not to
  /// damaged data, whose only backup it may be.
  private static func startMember(_ configuration: MemberConfiguration, _ logger: Logger) throws
    -> Member
  {
    do throws(MemberError) { return try Member.start(configuration: configuration) } catch {
      guard case .file = error, !configuration.forcesNewCluster,
        Keelson.hasMember(configuration.dataDirectory),
        LocalArchive.yield(in: configuration.dataDirectory)
      else { throw error }
      logger.warning(
        "the disk is full, so local backups were deleted", metadata: ["error": "\(error)"])
    }
    return try Member.start(configuration: configuration)
  }

  /// Shuts down gracefully. Acknowledged writes are in the log, and flushed ones are also in the engine.
  func stop() async {
    let problem = Problem(.shuttingDown, .information, "the member is shutting down", advice: "")
    health.report([problem], from: .lifecycle)
    member.announceStop()
    // The members may have changed within the last second.
    if member.isReady { recovery.check() }

    mirror?.stop()
    volumes.stop()
    services.announceShutdown()
    await kubernetes.api?.withdrawEndpoint()
    // A member that has not joined was never ready, so no load balancer sends clients to it.
    if member.isReady { try? await Task.sleep(for: shutdownDelay) }

    // GOAWAY comes before anything stops. Clients do not repeat a write that has failed, and they would reopen their
    // watches here.
    await server.drain(graceSeconds: Self.goAwaySeconds)
    services.endStreams()
    await kubernetes.stop()
    await server.drain(graceSeconds: Self.graceSeconds - Self.goAwaySeconds)

    backups.stop()
    // The member completes or rejects the remaining requests, and the event loops must still send those responses.
    member.stop()
    await peers.close()
    await server.shutdown(graceSeconds: Self.lastResponseSeconds)
    // Stop the audit log after the last response.
    auditLog?.stop()
  }

  private static func level(_ level: MemberNotice.Level) -> Logger.Level {
    switch level {
    case .information: .info
    case .warning: .warning
    case .error: .error
    }
  }
}
