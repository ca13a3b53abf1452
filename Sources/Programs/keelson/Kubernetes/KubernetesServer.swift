internal import Glibc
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

  private let urls: [ListenURL]
  private let files: KubernetesFiles
  private let controllers: ControllerSelection
  private let access: KubernetesAccessFlags
  private let keys: KeyFlags
  private let options: KubernetesOptions
  private let manifests: ManifestFolder?
  /// The value of `--advertise-address`, if it is given.
  private let advertisedAddress: String?
  private let standalone: StandaloneSettings?
  private let keyAuthorizer: RegistryKeyAuthorizer?
  private let log: @Sendable (MemberNotice) -> Void
  /// The SANs from the flags, and the host name.
  private let names: [String]
  private let tlsOptions: TLSConfiguration
  private let logger: Logger
  private let health: MemberHealth
  private let metrics = RequestMetrics()
  private let gauges: CredentialGauges
  private let auditLog: AuditLog?
  private let slowRequestNanoseconds: Int64
  private let revisionWindow: Duration?
  private let state = Mutex(State())
  /// The interval between reads of the cluster's CA, and between polls of the encryption keys.
  private static let pause = Duration.seconds(1)

  /// Creates the server without opening its listeners.
  /// - Parameter keyAuthorizer: the RBAC index that the etcd API already maintains, if any.
  /// - Parameter log: receives the failures of background work, such as controllers.
  init(
    _ settings: ServerSettings, keyAuthorizer: RegistryKeyAuthorizer?, auditLog: AuditLog?,
    report: HealthReport? = nil, registry: MetricRegistry, _ logger: Logger,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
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
    if let report { options.health = { report.value } }
    options.archive = { try report?.job?.readableArchive() }
    self.options = options
    manifests = settings.manifests
    advertisedAddress = settings.advertisedAddress
    standalone = settings.standalone
    self.auditLog = auditLog
    revisionWindow = settings.revisionWindow
    slowRequestNanoseconds = settings.api.slowRequestNanoseconds
    self.log = log
    urls = settings.kubernetesURLs
    files = KubernetesFiles(
      folder: settings.member.dataDirectory + "/kube", hasOwnCA: keys.ownCA != nil,
      serving: keys.serving, clusterName: settings.kubernetesClusterName.map(ByteString.init)
    ) { auditLog?.recordCertificate($0) ?? true }
    names =
      urls.compactMap(\.host) + settings.kubernetesNames
      + [advertisedAddress, Self.machine].compactMap { $0 }
    tlsOptions = settings.tlsOptions
    self.logger = logger
    gauges = CredentialGauges(servesKubernetes: !urls.isEmpty, access, in: registry)
    metrics.register(in: registry)
    registry.collected("apiserver_storage_objects", help: "Stored objects of each resource.") {
      [weak self] in
      let counts = self?.state.withLock { $0.api }?.objectCounts ?? []
      return counts.map { ([("resource", $0.resource)], Double($0.count)) }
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
    if urls.isEmpty {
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
    func wait(for cause: String, _ level: MemberNotice.Level, _ error: any Error) async {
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
        report(await monitor.poll())
        if let mismatch = keys.encryption.mismatch {
          throw EncryptionError(.configuration, mismatch)
        }
        let endpoint = endpoint(isVersion6: serviceRanges(member).kubernetesAddress.contains(":"))
        try keys.serving?.createIfMissing(
          for: hosts(member, endpoint) + KubernetesFiles.defaultNames)
        try await listen(source, try await source.readOrCreate(), as: endpoint, on: server)
        health.report([], from: .kubernetes)
        Task { await followKeys(monitor) }
        break
      } catch let error as EncryptionError {
        await wait(for: "its encryption keys", .error, error)
      } catch let error as UnloggedCertificateError {
        await wait(for: "the audit log", .error, error)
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

  private func listen(
    _ source: ClusterCASource, _ authority: ClusterCA, as endpoint: ServerRecord?,
    on server: HTTPServer
  ) async throws {
    guard let first = urls.first else { return }
    do {
      try prepareFiles(authority, hosts: hosts(source.member, endpoint), url: first.reachable)
    } catch is InvalidAuthorityError where files.hasServingCertificate(from: authority) {
      // Keep the existing certificate, which clients accept if only this member's clock is wrong. `follow` logs it.
    }
    var tls = files.tls
    (tls.minimumVersion, tls.maximumVersion, tls.cipherSuites) = (
      tlsOptions.minimumVersion, tlsOptions.maximumVersion, tlsOptions.cipherSuites
    )
    tls.otherAuthorityFile = access.clientCAFile
    tls.crlFile = access.crlFile
    tls.namesClientCAs = true
    tls.namedAuthorityFile = self.options.proxy.frontProxyCAFile.map(String.init)
    var address = first.reachable.split(separator: "/").last.map(String.init) ?? ""
    // Other machines reach a wildcard listener at the address that the Service `kubernetes` lists.
    let routed = first.host == nil ? endpoint.map { String($0.address) } : nil
    if let host = advertisedAddress ?? routed, case .tcp(_, let port) = first.address {
      address = "\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
    var options = options
    let ranges = serviceRanges(source.member)
    options.endpoint = endpoint
    logCertificateNotices(for: endpoint)
    if !options.serviceRanges.cidrs.starts(
      with: ranges.defaults.prefix(options.serviceRanges.cidrs.count))
    {
      logger.warning(
        "--service-cluster-ip-range has no effect, because the ServiceCIDR kubernetes exists",
        metadata: ["stored": "\(ranges.defaults.joined(separator: ","))"])
    }
    var clients = AuthenticationOptions(
      administrator: StoredCA.administrator, token: ByteString(authority.token),
      others: access.tokens)
    clients.replaceAdministratorToken(
      ByteString(authority.token), notBefore: authority.administratorNotBefore)
    clients.tokenRules = access.tokenRules
    clients.openID = access.openID
    clients.tokenWebhook = access.tokenWebhook
    clients.anonymousPaths = access.authenticationFile?.anonymous?.paths ?? []
    clients.anonymous = access.anonymous
    clients.tokenKeys = access.tokenKeys
    clients.frontProxy = try options.proxy.frontProxyCAFile.map {
      try FrontProxyAuthenticator(options.proxy.frontProxy, caFile: $0)
    }
    clients.acceptsBootstrapTokens = access.acceptsBootstrapTokens
    let new = KubernetesAPI(
      member: source.member, encryption: keys.encryption, clients: clients,
      authorization: access.authorization,
      keyAuthorizer: keyAuthorizer,
      serverAddress: ByteString(address), options: options, metrics: metrics, auditLog: auditLog,
      slowRequestNanoseconds: slowRequestNanoseconds, revisionWindow: revisionWindow, log: log)
    // Store the API in the shared state, so that `stop` can shut it down.
    let isWanted = state.withLock { state in
      if !state.isStopped { state.api = new }
      return !state.isStopped
    }
    guard isWanted else { return }
    if manifests != nil { ManifestSync.delayReadiness(of: new) }
    var configuration = ServerConfiguration()
    configuration.http = new
    (configuration.tls, configuration.explainsTLSToPlainText) = (tls, true)
    let times = TLSFileTimes(tls)
    configuration.tlsGeneration = { times.generation }
    configuration.maxBodyBytes = KubernetesLimits.objectBodyBytes
    configuration.largeBodyLimit = { KubernetesAPI.largeBodyLimit(for: $0) }
    // client-go pings idle connections every 30 seconds.
    configuration.keepalive.permitsPingsWithoutCalls = true
    configuration.bodyTooLargeResponse = KubernetesAPI.bodyTooLargeResponse
    configuration.onTLSProblem = { [logger] problem in
      logger.warning("a TLS connection with a client failed", metadata: ["error": "\(problem)"])
    }
    configuration.onConnectionProblem = { [logger] problem in
      logger.warning("a connection was closed", metadata: ["reason": "\(problem)"])
    }
    // Test harnesses take the first response for readiness, so the default objects must exist by then.
    if standalone != nil { try await startControllers(of: new, authority) }
    for point in ListenerGroup.all(urls) {
      let bound = try await point.bind(server, configuration, flag: "listen-kube-urls")
      logger.info(
        "serving the Kubernetes API",
        metadata: [
          "url": "\(point.urls[0].text)", "address": "\(bound)",
          "try": "kubectl --kubeconfig \(files.administratorFile) get namespaces",
        ])
    }
    if standalone == nil { try await startControllers(of: new, authority) }
    if let file = access.authenticationFile {
      Task { await file.follow(for: self, health, logger) }
    }
    ManifestSync.start(manifests, of: new, log: log) { [health] in
      health.report($0.problems, from: .manifests)
    }
    Task { [clients] in
      try await follow(
        authority, from: source, for: clients, of: new, as: endpoint, url: first.reachable)
    }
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

  private static func waiting(for cause: String, _ level: MemberNotice.Level, _ error: String)
    -> Problem
  {
    Problem(
      .kubernetesUnavailable, level, "the Kubernetes API is waiting for \(cause)",
      details: [.init("error", error)])
  }

  private func followKeys(_ monitor: EncryptionMonitor) async {
    while (try? await Task.sleep(for: Self.pause)) != nil, !isStopped {
      let failures = await monitor.poll()
      report(failures)
      let outage = failures.mismatch.map {
        Self.waiting(for: "its encryption keys", .error, String($0))
      }
      health.report([outage], from: .kubernetes)
    }
  }

  private func report(_ failures: EncryptionMonitor.Failures) {
    let problems = [
      Problem(
        .keyMismatch, "this member's encryption configuration does not fit the cluster's",
        error: failures.mismatch.map(String.init)),
      Problem(.kmsDown, "a KMS plugin is down", error: failures.kms.map(String.init)),
      Problem(
        .keysNotApplied,
        "the encryption configuration cannot be reloaded, and the previous one stays in use",
        error: failures.reload.map(String.init)),
      Problem(
        .keysNotApplied, "the encryption settings cannot be stored",
        error: failures.write.map(String.init)),
    ]
    health.report(problems, from: .encryption)
  }

  // MARK: Addresses

  /// The Service ranges in effect, or those of the flags if the store cannot be read.
  private func serviceRanges(_ member: Member) -> ServiceRanges {
    (try? DecryptingStore(member.store, keys.encryption).serviceRanges(options.serviceRanges))
      ?? ServiceRanges([], options.serviceRanges)
  }

  /// The SANs of the serving certificate, besides the default ones.
  private func hosts(_ member: Member, _ endpoint: ServerRecord?) -> [String] {
    names
      + [serviceRanges(member).kubernetesAddress, endpoint?.address].compactMap {
        $0.map(String.init)
      }
  }

  /// Returns this member's endpoint in the `kubernetes` Service: that of the first listener that pods can reach.
  private func endpoint(isVersion6: Bool) -> ServerRecord? {
    if standalone?.hasEndpoints == false { return nil }
    for url in urls {
      guard case .tcp(_, let port) = url.address,
        let host = advertisedAddress ?? url.host
          ?? DefaultRoute.sourceAddress(isVersion6: isVersion6),
        host.contains(":") == isVersion6,
        let record = ServerRecord(address: ByteString(host), port: Int64(port))
      else { continue }
      return record
    }
    return nil
  }

  // MARK: Certificates

  private func logCertificateNotices(for endpoint: ServerRecord?) {
    guard let serving = keys.serving, standalone == nil else { return }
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

  /// Reissues the member's certificates after a revocation or a change of the CA, and when they are not valid now or expire soon. The listeners reload
  /// them. A failure is retried each second, and logged once.
  private func follow(
    _ first: ClusterCA, from source: ClusterCASource, for clients: AuthenticationOptions,
    of api: KubernetesAPI, as endpoint: ServerRecord?, url: String
  ) async throws {
    var authority = first
    // Starting with no revisions makes the first iteration pick up revocations since the CA was read.
    var (seen, done): ([Int64], [Int64]) = ([], [])
    var schedule = RenewalSchedule()
    while !isStopped {
      let now = Int64(time(nil))
      let present = source.version
      if present != done || schedule.isDue(at: now) {
        do {
          if let new = try source.read() {
            if new.bundle != authority.bundle {
              api.replaceAuthorities(new.bundle)
              logger.info("the CAs of the Kubernetes API have changed")
            }
            authority = new
            clients.replaceAdministratorToken(
              ByteString(new.token), notBefore: new.administratorNotBefore)
          }
          try prepareFiles(authority, hosts: hosts(source.member, endpoint), url: url)
          done = present
          gauges.caRevision.store(present[0], ordering: .relaxed)
          health.report([], from: .renewal)
          schedule.recordCheck(from: now, to: Int64(time(nil)))
        } catch {
          let title = "the certificates of the Kubernetes API can't be renewed"
          health.report([Problem(.certificateNotRenewed, title, error: "\(error)")], from: .renewal)
          schedule.lastCheck = nil
        }
        // This also closes the watches of the previous administrator token, which was replaced above.
        if present != seen { api.endRevokedWatches() }
        seen = present
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  private func prepareFiles(
    _ authority: ClusterCA, hosts: [String], url: String
  ) throws {
    try files.prepare(authority, hosts: hosts, url: url) { days in
      logger.warning(
        "the CA of the Kubernetes API expires soon, and no certificate is valid for longer",
        metadata: [
          "days": "\(days)",
          "advice": "check the clock; if it is right, replace the CA (docs/certificates.md)",
        ])
    }
  }

  /// The machine's host name; nil if it is not a valid DNS name, for example because it was never set.
  private static var machine: String? {
    var name = [CChar](repeating: 0, count: 256)
    guard unsafe gethostname(&name, 255) == 0 else { return nil }
    let bytes = name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
    let text = String(decoding: bytes, as: UTF8.self)
    let isName = text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
      (1...63).contains(label.utf8.count)
        && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
    }
    return isName ? text : nil
  }
}
