internal import Certificates
internal import EtcdAPI
internal import Glibc
internal import HTTPTransport
internal import KubernetesAPI
internal import Logging
internal import Member
internal import Objects
internal import Primitives
internal import Registry
internal import ReplicaCore
internal import Synchronization
internal import Telemetry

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
  private let keyRoles: ObjectKeyRoles?
  private let log: @Sendable (MemberNotice) -> Void
  /// What the server is called, as far as flags say it.
  private let names: [String]
  private let logger: Logger
  private let metrics = RequestMetrics()
  private let auditLog: AuditLog?
  private let slowRequestNanoseconds: Int64
  private let revisionWindow: Duration?
  private let state = Mutex(State())
  /// Between two reads of the cluster's CA.
  private static let pause = Duration.seconds(1)

  /// - Parameter keyRoles: follows the roles already, for etcd's clients; nil: nobody does.
  /// - Parameter auditLog: is told who does what; nil: nobody is.
  /// - Parameter log: hears of what happens to objects after the answer, and fails.
  init(
    _ settings: ServerSettings, keyRoles: ObjectKeyRoles?, auditLog: AuditLog?, _ logger: Logger,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.keyRoles = keyRoles
    controllers = settings.kubernetesControllers
    access = settings.kubernetesAccess
    self.auditLog = auditLog
    revisionWindow = settings.revisionWindow
    slowRequestNanoseconds = settings.api.slowRequestNanoseconds
    self.log = log
    urls = settings.kubernetesURLs
    files = KubernetesFiles(folder: settings.member.dataDirectory + "/kube")
    names = urls.compactMap(\.host) + settings.kubernetesNames
    self.logger = logger
  }

  /// Adds what is known of requests to the metrics of the process.
  func register(in registry: MetricRegistry) { metrics.register(in: registry) }

  /// Opens the listeners, if there are any, and calls `completion`, unless the server is stopped before that. Once. The
  /// process ends if they cannot be opened.
  ///
  /// A store that is full or has no leader is no reason for that, nor is a CA that cannot sign now: etcd's clients are served,
  /// the completion is called, and the Kubernetes API follows when it can.
  func open(
    _ member: Member, on server: HTTPServer, completion: @escaping @Sendable () -> Void
  ) async {
    if urls.isEmpty { return completion() }
    var isDelayed = false
    var reported: Set<String> = []
    func wait(for cause: String, _ level: Logger.Level, _ error: any Error) async {
      if reported.insert(cause).inserted {
        logger.log(
          level: level, "the Kubernetes API is waiting for \(cause)",
          metadata: ["error": "\(error)"])
      }
      if !isDelayed { completion() }
      isDelayed = true
      try? await Task.sleep(for: Self.pause)
    }
    while !isStopped {
      do {
        let authority = try await KubernetesAuthority.of(member)
        try await listen(member, authority, on: server)
        break
      } catch let error as ProposalError {
        if error == .stopped { return }
        await wait(for: "the store", .warning, error)
      } catch let error as InvalidAuthorityError {
        await wait(for: "a valid CA", .error, error)
      } catch {
        // What the member and the server close under it fails.
        if isStopped { return }
        logger.critical("the Kubernetes API can't be served", metadata: ["error": "\(error)"])
        _exit(1)
      }
    }
    if !isDelayed, !isStopped { completion() }
  }

  private var isStopped: Bool { state.withLock { $0.isStopped } }

  /// Ends controllers and watches, so that a server that stops needs to wait for short requests only, and lets none begin.
  /// To be called before the member stops.
  func stop() {
    let api = state.withLock { state in
      state.isStopped = true
      return state.api
    }
    api?.endWatches()
    api?.stopControllers()
  }

  private func listen(
    _ member: Member, _ authority: KubernetesAuthority, on server: HTTPServer
  ) async throws {
    guard let first = urls.first else { return }
    let hosts = names + (Self.machine.map { [$0] } ?? [])
    do {
      try prepareFiles(authority, hosts: hosts, url: first.reachable)
    } catch is InvalidAuthorityError where files.hasServingCertificate(from: authority) {
      // If only this clock is wrong, clients still accept the existing certificate. `follow` logs the error.
    }
    var tls = files.tls
    tls.otherAuthorityFile = access.clientAuthorityFile
    tls.revocationFile = access.revocationFile
    let address = first.reachable.split(separator: "/").last.map(String.init) ?? ""
    var clients = ClientAuthenticator(
      administrator: StoredAuthority.administrator, token: authority.token, others: access.tokens)
    clients.tokenRules = access.tokenRules
    clients.openID = access.openID
    clients.takesBootstrapTokens = access.takesBootstrapTokens
    let new = KubernetesAPI(
      member: member, clients: clients, authorization: access.authorization, keyRoles: keyRoles,
      serverAddress: address, metrics: metrics, auditLog: auditLog,
      slowRequestNanoseconds: slowRequestNanoseconds, revisionWindow: revisionWindow, log: log)
    // From here on `stop` knows whom to stop.
    let isWanted = state.withLock { state in
      if !state.isStopped { state.api = new }
      return !state.isStopped
    }
    guard isWanted else { return }
    var configuration = ServerConfiguration()
    configuration.http = new
    configuration.tls = tls
    let times = TLSFileTimes(tls)
    configuration.tlsGeneration = { times.generation }
    configuration.maxBodyBytes = KubernetesLimits.objectBodyBytes
    // Clients written in Go ask each half minute whether a connection lives that they do not use.
    configuration.keepalive.permitsPingsWithoutCalls = true
    configuration.longBodyAnswer = KubernetesAPI.longBodyAnswer
    configuration.onTLSProblem = { [logger] problem in
      logger.warning("a TLS connection with a client failed", metadata: ["error": "\(problem)"])
    }
    configuration.onConnectionProblem = { [logger] problem in
      logger.warning("a connection was closed", metadata: ["reason": "\(problem)"])
    }
    for point in Listening.all(urls) {
      let bound = try await server.bind(to: point.address, configuration: configuration)
      logger.info(
        "serving the Kubernetes API",
        metadata: [
          "url": "\(point.urls[0].text)", "address": "\(bound)",
          "try": "kubectl --kubeconfig \(files.administratorFile) get namespaces",
        ])
    }
    // Members send no other program the requests of users: nobody keeps the key of this authority. Programs with a port of
    // their own complain if there is none.
    let proxyAuthority = try CertificateIssuer.makeAuthority(
      commonName: "keelson-no-proxy", validSeconds: KubernetesAuthority.usualSeconds)
    try await withCheckedThrowingContinuation { continuation in
      do throws(MemberError) {
        try new.startControllers(
          controllers, rootCertificates: authority.pair.certificate,
          authorityKey: authority.pair.privateKey, proxyCertificates: proxyAuthority.certificate,
          log: log
        ) { continuation.resume() }
      } catch { continuation.resume(throwing: error) }
    }
    Task { [clients] in
      try await follow(
        authority, of: member, for: clients, of: new, hosts: hosts, url: first.reachable)
    }
  }

  /// Reissues the member's certificates after a revocation, and when they are not valid now or expire soon. The listeners reload
  /// them. A failure is retried each second, and logged once.
  private func follow(
    _ first: KubernetesAuthority, of member: Member, for clients: ClientAuthenticator,
    of api: KubernetesAPI, hosts: [String], url: String
  ) async throws {
    var authority = first
    // What was revoked since it was read is found in the first round.
    var (seen, done): ([Revision], [Revision]) = ([], [])
    var schedule = RenewalSchedule()
    var problem = ""
    while !isStopped {
      let now = Int64(time(nil))
      let present = KubernetesAuthority.revisions(in: member)
      if present != done || schedule.isDue(at: now) {
        do {
          // Another authority counts from the next start on.
          if let new = try KubernetesAuthority.stored(in: member), new.pair == authority.pair {
            authority = new
            clients.replaceAdministratorToken(new.token)
          }
          try prepareFiles(authority, hosts: hosts, url: url)
          (done, schedule.lastCheck, problem) = (present, now, "")
        } catch {
          if problem != "\(error)" {
            logger.error(
              "the certificates of the Kubernetes API can't be renewed; it is tried again each second",
              metadata: ["error": "\(error)"])
          }
          (schedule.lastCheck, problem) = (nil, "\(error)")
        }
        // Those of the former token, too, which has ended by now.
        if present != seen { api.endRevokedWatches() }
        seen = present
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  private func prepareFiles(
    _ authority: KubernetesAuthority, hosts: [String], url: String
  ) throws {
    try files.prepare(authority, hosts: hosts, url: url) { days in
      logger.warning(
        "the authority of the Kubernetes API expires soon, and no certificate is valid for longer",
        metadata: [
          "days": "\(days)",
          "advice": "check the clock; if it is right, replace the CA (docs/certificates.md)",
        ])
    }
  }

  /// What the machine calls itself; nil if that is no host's name, as where nobody gave it one.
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
