internal import KeelsonControllers
internal import KeelsonDocuments
internal import KeelsonEtcdAPI
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonJobObjects
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonServiceRecords

extension String {
  func range(of other: String) -> Range<String.Index>? {
    var start = startIndex
    while start < endIndex {
      if self[start...].hasPrefix(other) {
        return start..<index(start, offsetBy: other.count)
      }
      start = index(after: start)
    }
    return nil
  }
}

struct ServerSettings: Sendable {
  var member: MemberConfiguration
  var api = APIConfiguration()
  var authentication: AuthenticatorConfiguration
  var clientURLs: [ListenURL] = []
  let defaultSocket: DefaultSocket
  /// Whether the Kubernetes API is no reason to refuse ports without authentication.
  let allowsUnauthenticatedEtcd: Bool
  /// Whether to exit after checking the settings.
  let isOnlyChecked: Bool
  /// URLs for HTTP without gRPC. If there are any, `clientURLs` serve only gRPC.
  var httpURLs: [ListenURL] = []
  var metricsURLs: [ListenURL] = []
  var kubernetesURLs: [ListenURL] = []
  var kubernetesControllers = ControllerSelection()
  var kubernetesAccess = KubernetesAccessFlags()
  var kubernetes = KubernetesOptions()
  var manifests: ManifestFolder?
  var advertisedAddress: String?
  /// Set if the program runs under the name `kube-apiserver`.
  var standalone: StandaloneSettings?
  /// Set by `keelson mirror`.
  var mirror: MirrorSettings?
  var keys = KeyFlags()
  /// The audit settings; nil if audit logging is off.
  var audit: AuditFlags?
  /// Extra SANs for the serving certificate of the Kubernetes API, besides the hosts of `kubernetesURLs`.
  var kubernetesNames: [String] = []
  var kubernetesClusterName: String?
  /// The TLS versions and cipher suites of all listeners, without any files.
  var tlsOptions = TLSConfiguration.server(certificateFile: "", privateKeyFile: "")
  var tls: TLSConfiguration?
  /// The self-signed certificate of `--auto-tls`, used if no certificate file is set.
  var automaticTLS: AutomaticTLS?
  var peers: PeerSettings
  /// How long the Kubernetes API serves superseded revisions; nil: until they are compacted.
  var revisionWindow: Duration?
  var backups: BackupFlags
  /// How long the member goes on serving after a stop signal, while /readyz fails.
  var shutdownDelay = Duration.zero
  var keepalive = KeepalivePolicy()
  /// Seconds that an HTTP/1.1 client may take to send a request.
  var httpRequestSeconds = 120.0
  var maxConcurrentStreams: UInt32 = TransportLimits.concurrentStreams
  /// An error in the bootstrap flags. It is only reported if the data directory has no member yet.
  private(set) var bootstrapProblem: FlagError?
  private(set) var bootstrapRecord: BootstrapRecordFile?
  /// The members of etcd that a takeover does not wait for.
  private(set) var takeoverWithout: [String] = []
  /// Whether etcd would serve its v2 API with these settings.
  private(set) var enablesV2 = false
  /// How the initial members are discovered if `member` does not list them.
  private(set) var discovery: DiscoveryFlags
  /// Feature gates that were set but have no effect.
  private(set) var gateNotices: [(gate: String, reason: String)] = []

  var usesDefaultSocket: Bool { clientURLs.contains(defaultSocket.url) }

  init(_ values: FlagValues) throws(FlagError) {
    let name = values.text("name")
    let directory = values.text("data-dir")
    member = MemberConfiguration(
      dataDirectory: directory.isEmpty ? "\(name).etcd" : directory)
    member.name = name
    defaultSocket = try DefaultSocket(dataDirectory: member.dataDirectory)
    allowsUnauthenticatedEtcd = values.flag("allow-unauthenticated-etcd")
    isOnlyChecked = values.wantsCheck
    discovery = try DiscoveryFlags(values)
    authentication = try AuthenticationFlags.read(values)
    peers = try PeerSettings(values, dataDirectory: member.dataDirectory)
    let keys = try KeyFlags(values)
    self.keys = keys
    backups = try BackupFlags(values, member, keys.encryption)
    let logDirectory = values.text("wal-dir")
    member.logDirectory = logDirectory.isEmpty ? nil : logDirectory
    try readCluster(values)
    try readStorage(values)
    member.decodeQuota = { try DecryptingStore($0, keys.encryption).storageBudget(inQuota: $1) }
    member.classifyUpdate = {
      DecryptingStore($0, keys.encryption).effect(ofReplacing: $1, with: $2)
    }
    member.keepsJournal = backups.archive != nil || backups.localSchedule != nil
    member.backsUpBeforeUpgrade = backups.archive != nil
    if backups.hasJobObjects {
      member.compactionPolicy = { AutoCompaction.policy(in: DecryptingStore($0, keys.encryption)) }
    }
    try readTransport(values)
    readWebAccess(values)
  }

  /// Reads the web origins and hosts that may use the gateway. Unlike in etcd, the default is none, because any web page
  /// in a local browser could otherwise read and write the store.
  private mutating func readWebAccess(_ values: FlagValues) {
    let urls =
      (clientURLs + httpURLs + kubernetesURLs).map(\.text) + member.clientURLs + member.peerURLs
    let ownHosts = urls.compactMap { (try? MemberURL($0))?.host }
    api.access.origins = Set(values.list("cors").map(ByteString.init))
    api.access.hosts = Set((values.list("host-whitelist") + ownHosts).map(ByteString.init))
  }

  private mutating func readCluster(_ values: FlagValues) throws(FlagError) {
    member.peerURLs = values.list("initial-advertise-peer-urls").map { MemberURL.canonical($0) }
    member.clientURLs = values.list("advertise-client-urls").map { MemberURL.canonical($0) }
    if values.isGiven("advertise-client-urls") {
      try Self.check(member.clientURLs, of: "advertise-client-urls")
    }
    member.clusterToken = discovery.registry?.token ?? values.text("initial-cluster-token")
    do throws(FlagError) { try readInitialCluster(values) } catch { bootstrapProblem = error }
    // Installers such as kubeadm leave only a member's own name in that flag when others join.
    member.waitsAlone = !member.initialMembers.isEmpty && !values.flag("force-new-cluster")
    switch values.text("initial-cluster-state") {
    case "new": break
    case "existing":
      // A member with data ignores the bootstrap flags. A member without data fetches the cluster from its peers.
      member.allowsBootstrap = false
    case let other:
      throw FlagError(
        description: "--initial-cluster-state is \"\(other)\"; \"new\" or \"existing\" is expected")
    }
    if case let path = values.text("bootstrap-record"), !path.isEmpty {
      bootstrapRecord = BootstrapRecordFile(path: path)
      member.bootstrapNeedsAllMembers = true
    }
    let heartbeat = values.number("heartbeat-interval")
    let election = values.number("election-timeout")
    if heartbeat < 1 || election < 5 * heartbeat || election > 50_000 {
      throw FlagError(
        description: "--election-timeout[\(election)ms] should be at least 5 times"
          + " --heartbeat-interval[\(heartbeat)ms], and at most 50000")
    }
    member.electionTimeoutMilliseconds = Int(election)
    member.heartbeatMilliseconds = Int(heartbeat)
    member.forcesNewCluster = values.flag("force-new-cluster")
    takeoverWithout = values.list("takeover-without")
    enablesV2 = values.flag("enable-v2")
    member.checksReconfiguration = values.flag("strict-reconfig-check")
    member.maxLearners = Int(clamping: values.number("max-learners"))
    member.catchUpEntries = UInt64(max(0, values.number("snapshot-catchup-entries")))
    #if DEBUG || PLANTED_BUGS
      // Lets a test force a snapshot without writing hundreds of megabytes.
      if let bytes = Subprocess.environment["TEST_RETAINED_LOG_BYTES"].flatMap({ Int($0) }) {
        (member.catchUpBytes, member.logSegmentBytes) = (bytes, bytes)
      }
      // Lets a test upgrade to a feature level that no release has yet.
      if let level = Subprocess.environment["TEST_NEWEST_LEVEL"].flatMap({ UInt64($0) }) {
        member.newestLevel = FeatureLevel(rawValue: level)
      }
    #endif
    member.historyCheckSeconds = values.nanoseconds("compact-hash-check-time") / 1_000_000_000
    // Round up, because 0 disables the check.
    member.historySweepSeconds =
      (values.nanoseconds("corrupt-check-time") + 999_999_999) / 1_000_000_000
    member.finalizeAfterSeconds = values.nanoseconds("upgrade-finalize-after") / 1_000_000_000
    member.release = "\(Version.keelson) (\(Version.commit))"
    let gates = try FeatureGates(values.list("feature-gates"))
    gateNotices = gates.notices
    member.comparesHistoryAtStart =
      gates.open.contains(FeatureGates.comparesHistory)
      || values.flag("experimental-initial-corrupt-check")
    api.minimumLeaseSeconds = (election * 3 / 2 + 999) / 1_000
  }

  /// Reads `--initial-cluster`, which must list this member with its advertised peer URLs.
  private mutating func readInitialCluster(_ values: FlagValues) throws(FlagError) {
    try Self.check(member.peerURLs, of: "initial-advertise-peer-urls")
    let entries = values.list("initial-cluster")
    if entries.isEmpty { return }
    do throws(InitialClusterError) {
      let members = try InitialMember.cluster(entries, with: member.name, at: nil)
      let listed = members.first { $0.name == member.name }?.peerURLs ?? []
      if values.isGiven("initial-advertise-peer-urls"), !Self.resolveAlike(listed, member.peerURLs)
      {
        // This throws the error that names both.
        _ = try InitialMember.cluster(entries, with: member.name, at: member.peerURLs)
      }
      member.initialMembers = members
      member.peerURLs = listed
    } catch { throw FlagError(description: error.description) }
  }

  /// Returns whether two lists name the same places, as `localhost` and 127.0.0.1 do. May block on DNS lookups.
  private static func resolveAlike(_ one: [String], _ other: [String]) -> Bool {
    func areAlike(_ left: String, _ right: String) -> Bool {
      guard let left = try? MemberURL(left), let right = try? MemberURL(right),
        case .host(let leftHost, let port) = left.place,
        case .host(let rightHost, port) = right.place, left.isSecure == right.isSecure
      else { return false }
      return !ServiceLookup.addresses(of: leftHost).isDisjoint(
        with: ServiceLookup.addresses(of: rightHost))
    }
    func covers(_ urls: [String], _ wanted: [String]) -> Bool {
      wanted.allSatisfy { url in urls.contains(url) || urls.contains { areAlike($0, url) } }
    }
    return covers(one, other) && covers(other, one)
  }

  /// Rejects advertised URLs that cannot be connected to.
  private static func check(_ urls: [String], of flag: String) throws(FlagError) {
    do throws(MemberURLError) { _ = try MemberURL.reachable(urls) } catch {
      throw FlagError(description: "--\(flag): \(error)")
    }
  }

  private mutating func readStorage(_ values: FlagValues) throws(FlagError) {
    let quota = values.bytes("quota-backend-bytes")
    // A negative quota disables the storage quota, as in etcd.
    member.quotaBytes = quota == 0 ? ReplicaLimits.quotaBytes : quota < 0 ? Int64.max : quota
    guard let reserve = QuotaReserve(rawValue: values.text("quota-reserve")) else {
      throw FlagError(description: "--quota-reserve: on, off or auto is expected")
    }
    member.quotaReserve = reserve
    member.compactsBeyondQuota = reserve != .off && !values.isGiven("auto-compaction-retention")
    let memory = Int(values.bytes("memory-budget"))
    member.memoryBytes = memory == 0 ? ResourceLimits.present.memoryPlan.storeBytes : memory
    member.keepsUnusedValues = memory != 0 || !values.list("listen-kube-urls").isEmpty
    let snapshotCount = values.number("snapshot-count")
    member.snapshotCount = snapshotCount == 0 ? 10_000 : UInt64(snapshotCount)
    member.requestBytes = Int(values.bytes("max-request-bytes"))
    member.syncsLog = !values.flag("unsafe-no-fsync")
    let mode = values.text("auto-compaction-mode")
    member.autoCompaction = try autoCompaction(mode, values.text("auto-compaction-retention"))
    // Compact by default when serving the Kubernetes API, because no kube-apiserver compacts the store.
    if !values.isGiven("auto-compaction-retention"),
      mode == "adaptive" || !values.list("listen-kube-urls").isEmpty
    {
      member.autoCompaction = .adaptive(seconds: 3_600)
    }
    let window = values.nanoseconds("kube-revision-window")
    guard window >= 0 else {
      throw FlagError(description: "--kube-revision-window must not be negative")
    }
    revisionWindow = window == 0 ? nil : .nanoseconds(window)
  }

  private func autoCompaction(
    _ mode: String, _ retention: String
  ) throws(FlagError) -> AutoCompaction {
    let number = Int64(retention)
    switch mode {
    case "periodic", "adaptive":
      let nanoseconds =
        number.map { Double($0) * 3_600e9 }
        ?? FlagValues.nanoseconds(parsing: retention).map(Double.init)
      // The upper bound is that of durations in Go, 292 years.
      guard let nanoseconds, (0..<9e18).contains(nanoseconds) else {
        throw FlagError(
          description: "--auto-compaction-retention \"\(retention)\" is neither a number of hours"
            + " nor a duration such as 30m")
      }
      let seconds = Int64((nanoseconds / 1e9).rounded(.up))
      if seconds == 0 { return .off }
      return mode == "periodic" ? .periodic(seconds: seconds) : .adaptive(seconds: seconds)
    case "revision":
      guard let number, number >= 0 else {
        throw FlagError(
          description: "--auto-compaction-retention \"\(retention)\" is not a number of revisions")
      }
      return number == 0 ? .off : .revision(number)
    default:
      throw FlagError(
        description:
          "--auto-compaction-mode is \"\(mode)\"; periodic, revision or adaptive is expected")
    }
  }

  private mutating func readTransport(_ values: FlagValues) throws(FlagError) {
    api.maxRequestBytes = Int(values.bytes("max-request-bytes"))
    api.maxTransactionOperations = Int(values.number("max-txn-ops"))
    api.slowRequestNanoseconds = values.nanoseconds("warning-unary-request-duration")
    member.slowSyncNanoseconds = api.slowRequestNanoseconds
    api.servesGateway = values.flag("enable-grpc-gateway")
    let progress = values.nanoseconds("watch-progress-notify-interval")
    if progress > 0 { member.watchProgressSeconds = max(1, progress / 1_000_000_000) }
    keepalive.minimumPingIntervalSeconds =
      Double(values.nanoseconds("grpc-keepalive-min-time")) / 1e9
    keepalive.intervalSeconds = Double(values.nanoseconds("grpc-keepalive-interval")) / 1e9
    keepalive.timeoutSeconds = Double(values.nanoseconds("grpc-keepalive-timeout")) / 1e9
    httpRequestSeconds = Double(values.nanoseconds("http-request-timeout")) / 1e9
    if httpRequestSeconds < 0.1 {
      throw FlagError(description: "--http-request-timeout: at least 100ms is expected")
    }
    shutdownDelay = .nanoseconds(values.nanoseconds("shutdown-delay-duration"))
    if shutdownDelay < .zero {
      throw FlagError(description: "--shutdown-delay-duration must not be negative")
    }
    let streams = values.number("max-concurrent-streams")
    if streams > 0 { maxConcurrentStreams = UInt32(clamping: streams) }
    for url in values.list("listen-client-http-urls") {
      httpURLs.append(try ListenURL(url, flag: "listen-client-http-urls"))
    }
    for url in values.list("listen-metrics-urls") {
      metricsURLs.append(try ListenURL(url, flag: "listen-metrics-urls"))
    }
    for text in values.list("listen-kube-urls") {
      let url = try ListenURL(text, flag: "listen-kube-urls")
      guard url.isSecure else {
        throw FlagError(
          description: "--listen-kube-urls: \(text) is not encrypted; https is expected, since"
            + " clients send tokens")
      }
      kubernetesURLs.append(url)
    }
    do throws(ControllerSelection.Failure) {
      kubernetesControllers = try ControllerSelection(
        ByteString(values.list("kube-controllers").joined(separator: ",")))
    } catch { throw FlagError(description: "--kube-controllers: \(error.message)") }
    kubernetesControllers.eventSeconds = values.nanoseconds("event-ttl") / 1_000_000_000
    if kubernetesControllers.eventSeconds < 1 {
      throw FlagError(description: "--event-ttl must be at least 1s")
    }
    kubernetesNames = values.list("kube-cert-sans")
    kubernetesClusterName = [values.text("kube-cluster-name")].first { !$0.isEmpty }
    kubernetesAccess = try KubernetesAccessFlags(values)
    kubernetes = try KubernetesOptions(values)
    kubernetes.authorizers = kubernetesAccess.authorizers.chain
    manifests = try ManifestFolder(values)
    let advertised = values.text("advertise-address")
    if !advertised.isEmpty {
      guard let address = IPAddress(ByteString(advertised)) else {
        throw FlagError(
          description: "--advertise-address is \"\(advertised)\"; an IP address is expected")
      }
      advertisedAddress = address.bits == 0 ? nil : String(address.text)
    }
    audit = try AuditFlags.read(values)
    try readClientURLs(values)
    let dataDirectory = member.dataDirectory
    let securesClients = (clientURLs + httpURLs + metricsURLs).contains { $0.isSecure }
    tls = try TLSFlags.read(values, isNeeded: securesClients)
    if !securesClients { try TLSFlags.refuse(TLSFlags.ofClients, values, at: "listen-client-urls") }
    if !(clientURLs + httpURLs).contains(where: \.isSecure) {
      try TLSFlags.refuse(["client-cert-auth"], values, at: "listen-client-urls")
    }
    try TLSFlags.apply(values, to: &tlsOptions)
    if tls == nil, securesClients {
      automaticTLS = AutomaticTLS(
        folder: dataDirectory + "/fixtures/client",
        years: values.number("self-signed-cert-validity"),
        hosts: (clientURLs + httpURLs).compactMap(\.host), options: tlsOptions)
    }
  }

  private mutating func readClientURLs(_ values: FlagValues) throws(FlagError) {
    let isGiven = values.isGiven("listen-client-urls")
    let isAdvertised = values.isGiven("advertise-client-urls")
    if !isGiven, !kubernetesURLs.isEmpty {
      if isAdvertised {
        throw FlagError(
          description: "--advertise-client-urls needs --listen-client-urls, because with the"
            + " Kubernetes API the default is a socket: set both, or neither")
      }
      clientURLs = [defaultSocket.url]
      member.clientURLs = [defaultSocket.url.text]
      return
    }

    for url in values.list("listen-client-urls") {
      clientURLs.append(try ListenURL(url, flag: "listen-client-urls"))
    }
    if clientURLs.isEmpty {
      throw FlagError(description: "--listen-client-urls names no address")
    }
    // MemberList must not advertise the default URL when nothing listens there.
    if isGiven, !isAdvertised { member.clientURLs = clientURLs.map(\.reachable) }
  }
}
