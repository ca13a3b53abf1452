internal import KeelsonArchive
internal import KeelsonMVCC
internal import KeelsonAdmission
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonControllers
internal import KeelsonEncryption
internal import KeelsonEtcdAPI
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonJobs
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Logging
internal import Synchronization

/// Serves the Kubernetes API of a member on its own addresses, once the member has joined its cluster.
final class KubernetesServer: Sendable {
  private struct State {
    var api: KubernetesAPI?
    var isStopped = false
  }

  private let settings: ServerSettings
  private let files: KubernetesFiles
  private let controllers: ControllerSelection
  private let access: KubernetesAccessFlags
  private let keys: KeyFlags
  private let options: KubernetesOptions
  private let keyAuthorizer: RegistryKeyAuthorizer?
  private let log: @Sendable (MemberNotice) -> Void
  private let logger: Logger
  private let health: MemberHealth
  private let metrics = RequestMetrics()
  private let gauges: CredentialGauges
  private let auditLog: AuditLog?
  private let state = Mutex(State())
  /// The interval between reads of the cluster's CA, and between polls of the encryption keys.
  static let pause = Duration.seconds(1)

  /// Creates the server without opening its listeners.
  /// - Parameter keyAuthorizer: the RBAC index that the etcd API already maintains, if any.
  /// - Parameter log: receives the failures of background work, such as controllers.
  init(
    _ settings: ServerSettings, keyAuthorizer: RegistryKeyAuthorizer?, auditLog: AuditLog?,
    report: HealthReport? = nil, registry: MetricRegistry, _ logger: Logger,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.settings = settings
    self.keyAuthorizer = keyAuthorizer
    let health = settings.api.health
    self.health = health
    access = settings.kubernetesAccess
    keys = settings.keys
    var controllers = settings.kubernetesControllers
    controllers.hasExternalCA =
      settings.keys.serving != nil && settings.kubernetesAccess.clientCAFile != nil
      && settings.keys.ownCA == nil
    self.controllers = controllers
    var options = settings.kubernetes
    options.proxy.rules.protectListeners(of: settings)
    options.isShuttingDown = { health.isReported(.shuttingDown) }
    options.admission.assumesDefaultAccount = controllers.createsDefaultAccounts
    options.exposition = { ByteString(registry.exposition()) }
    if let report {
      options.health = { report.value }
      options.clusterReport = { await report.cluster() }
    }
    options.archive = { try report?.readableArchive() }
    self.options = options
    self.auditLog = auditLog
    self.log = log
    let urls = settings.kubernetesURLs
    files = KubernetesFiles(
      folder: settings.member.dataDirectory + "/kube", hasOwnCA: keys.ownCA != nil,
      serving: keys.serving, clusterName: settings.kubernetesClusterName.map(ByteString.init)
    ) { auditLog?.recordCertificate($0) ?? true }
    self.logger = logger
    gauges = CredentialGauges(addresses: urls.map(\.address), access, in: registry)
    metrics.register(in: registry)
    registry.collected("apiserver_storage_objects", help: "Stored objects of each resource.") {
      [weak self] in
      let counts = self?.state.withLock { $0.api }?.objectCounts ?? []
      return counts.map { ([("resource", $0.resource)], Double($0.count)) }
    }
    registry.collected(
      "keelson_kube_cache_bytes",
      help: "Memory of each cache of lists and watches, which fill up to a bound."
    ) { [weak self] in
      let sizes = self?.state.withLock { $0.api }?.cacheSizes ?? []
      return sizes.map { ([("cache", $0.name)], Double($0.bytes)) }
    }
    if !urls.isEmpty {
      let starting = Problem(.kubernetesUnavailable, .information, "the Kubernetes API is starting")
      health.report([starting], from: .kubernetes)
    }
  }

  /// Opens the listeners, if any, and calls `completion` once, unless the server stops first. Exits the process if a
  /// listener cannot be opened.
  ///
  /// A store that is full or has no leader is not fatal, nor is a CA that is not valid now or cannot be decrypted.
  /// In those cases `completion` is called, the etcd API is served, and the Kubernetes API starts as soon as it can.
  func open(
    _ member: Member, on server: HTTPServer, completion: @escaping @Sendable () -> Void
  ) async {
    guard let first = settings.kubernetesURLs.first else {
      logger.info(
        "the Kubernetes API is off", metadata: ["try": "--listen-kube-urls https://127.0.0.1:6443"])
      return completion()
    }
    let source = ClusterCASource(
      member: member, keys: keys,
      provided: ProvidedCertificates(
        serving: keys.serving, clientCAFile: access.clientCAFile,
        frontProxyCAFile: options.proxy.frontProxyCAFile.map(String.init)))
    let monitor = EncryptionMonitor(
      keys.encryption, of: member, reloads: keys.reloadsEncryption, log: log)
    var isDelayed = false
    let supervisor = ControllerSupervisor(
      member: member, server: self, health: health, logger: logger)
    Task { try await supervisor.run() }
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func wait(
      for cause: String, _ level: MemberNotice.Level, _ error: any Error
    ) async {
      health.report([Self.waiting(for: cause, level, "\(error)")], from: .kubernetes)
      if !isDelayed { completion() }
      isDelayed = true
      try? await Task.sleep(for: Self.pause)
    }
    while !isStopped {
      do {
        try await withCheckedContinuation { continuation in
          member.linearizableRead { continuation.resume(returning: $0) }
        }.get()
        if try member.store.mirrorState() != nil { throw MirrorCopyError() }
        health.report(await monitor.poll().problems, from: .encryption)
        if let mismatch = keys.encryption.mismatch {
          throw EncryptionError(.configuration, mismatch)
        }
        let addresses = KubernetesAddresses(settings, of: member)
        try keys.serving?.createIfMissing(for: addresses.hosts + KubernetesFiles.defaultNames)
        try await serve(source, at: first, addresses, on: server)
        health.report([], from: .kubernetes)
        Task { await monitor.follow(for: self, health) }
        break
      } catch let error as EncryptionError {
        await wait(for: "its encryption keys", .error, error)
      } catch let error as MirrorCopyError {
        await wait(for: "a store of its own", .error, error)
      } catch let error as UnloggedCertificateError {
        await wait(for: "the audit log", .error, error)
      } catch let error as SignerError {
        await wait(for: "the signer of service account tokens", .error, error)
      } catch let error as MissingCAError {
        await wait(for: "its CA", .error, error)
      } catch let error as ProposalError {
        if error == .stopped { return }
        await wait(for: "the store", .warning, error)
      } catch let error as InvalidAuthorityError {
        await wait(for: "a valid CA", .error, error)
      } catch {
        // Errors are expected during shutdown, when the member and the HTTP server close.
        if isStopped { return }
        logger.critical("the Kubernetes API can't be served", metadata: ["error": "\(error)"])
        terminate(code: 1)
      }
    }
    if !isDelayed, !isStopped { completion() }
  }

  /// The API once it is served.
  var api: KubernetesAPI? { state.withLock { $0.isStopped ? nil : $0.api } }

  var isStopped: Bool { state.withLock { $0.isStopped } }

  /// Stops controllers and watches and prevents new ones, so that shutdown only waits for short requests. Call this
  /// before stopping the member.
  func stop() async {
    let api = state.withLock { state in
      state.isStopped = true
      return state.api
    }
    await api?.withdrawEndpoint()
    api?.endWatches()
    api?.stopControllers()
  }

  private func serve(
    _ source: ClusterCASource, at url: ListenURL, _ addresses: KubernetesAddresses,
    on server: HTTPServer
  ) async throws {
    var signer: ExternalSigner?
    if let path = access.signerPath { signer = try await ExternalSigner(path: path, log: log) }
    let tokenRules = try signer?.limiting(access.tokenRules) ?? access.tokenRules

    let authority = try await source.readOrCreate()
    let renewal = CertificateRenewal(
      files: files, source: source, addresses: addresses, url: url.reachable, gauges: gauges,
      health: health, logger: logger)
    do {
      try renewal.prepareFiles(authority)
    } catch is InvalidAuthorityError where files.hasServingCertificate(from: authority) {
      // Keep the existing certificate, which clients accept if only this member's clock is wrong. `follow` logs it.
    }
    logCertificateNotices(for: addresses.endpoint)
    addresses.warnOfIgnoredRanges(logger)

    var options = options
    options.endpoint = addresses.endpoint
    var clients = try AuthenticationOptions(settings, authority)
    clients.externalSigner = signer
    clients.tokenRules = tokenRules
    let new = KubernetesAPI(
      member: source.member, encryption: keys.encryption, clients: clients,
      authorization: access.authorization, keyAuthorizer: keyAuthorizer,
      serverAddress: ByteString(addresses.serverAddress(of: url)), options: options,
      metrics: metrics, auditLog: auditLog,
      slowRequestNanoseconds: settings.api.slowRequestNanoseconds,
      revisionWindow: settings.revisionWindow, log: log)
    // Store the API in the shared state, so that `stop` can shut it down.
    let isWanted = state.withLock { state in
      if !state.isStopped { state.api = new }
      return !state.isStopped
    }
    guard isWanted else { return }
    new.delayReadiness()
    if settings.manifests != nil { ManifestSync.delayReadiness(of: new) }

    // Test harnesses take the first response for readiness, so the default objects must exist by then.
    if settings.standalone != nil { try await startControllers(of: new, authority) }
    let listeners = KubernetesListeners(settings: settings, files: files, logger: logger)
    try await listeners.open(for: new, on: server)
    if settings.standalone == nil { try await startControllers(of: new, authority) }
    if let file = access.authenticationFile {
      Task { await file.follow(for: self, health, logger) }
    }
    if let file = access.authorizers.file {
      let reloads = metrics.authorizationReloads
      Task { await file.follow(for: self, named: settings.member.name, health, reloads, logger) }
    }
    ManifestSync.start(settings.manifests, of: new, log: log) { [health] in
      health.report($0.problems, from: .manifests)
    }
    Task { try await renewal.follow(authority, for: clients, of: self) }
    try await ManifestSync.waitUntilReady(new)
  }

  private func startControllers(of api: KubernetesAPI, _ authority: ClusterCA) async throws {
    try await withCheckedThrowingContinuation { continuation in
      do throws(MemberError) {
        try api.startControllers(
          controllers, authorities: authority.bundle, log: log
        ) { continuation.resume() }
      } catch { continuation.resume(throwing: error) }
    }
  }

  // MARK: Problems

  static func waiting(for cause: String, _ level: MemberNotice.Level, _ error: String)
    -> Problem
  {
    Problem(
      .kubernetesUnavailable, level, "the Kubernetes API is waiting for \(cause)",
      details: [.init("error", error)])
  }

  private func logCertificateNotices(for endpoint: ServerRecord?) {
    guard let serving = keys.serving, settings.standalone == nil else { return }
    if let endpoint, serving.serverName(insteadOf: String(endpoint.address)) != nil {
      logger.warning(
        "the serving certificate of the Kubernetes API is not valid for the advertised address",
        metadata: ["file": "\(serving.certificateFile)", "address": "\(endpoint.address)"])
    }
    if controllers.yieldsSigning {
      logger.info(
        "CSRs are left to the kube-controller-manager, if the cluster has one",
        metadata: ["override": "--kube-controllers=*,csrsigning"])
    }
  }
}

/// The Kubernetes API would run controllers on the copy, and call the source's webhooks.
private struct MirrorCopyError: Error, CustomStringConvertible {
  let description =
    "the store is a mirror's copy: remove --listen-kube-urls, and use `keelson open --backup-target`"
}
