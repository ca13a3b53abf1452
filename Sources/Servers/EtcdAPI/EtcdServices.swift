public import KeelsonAccess
package import KeelsonEnvironment
public import KeelsonHTTPServer
public import KeelsonIdentity
public import KeelsonMember
internal import KeelsonPrimitives
public import KeelsonTelemetry
internal import Synchronization

/// The etcd v3 API of a member: its gRPC methods and its HTTP endpoints.
public struct EtcdServices: Sendable {
  public let calls: CallRouter
  /// The handler of /health, /livez, /readyz, /version, /metrics and /debug/vars.
  public let pages: any HTTPHandler
  /// The plain HTTP handler of the client ports: the JSON gateway, the status endpoints and the web page.
  public let httpHandler: any HTTPHandler
  /// What a port serves that has no other protection than etcd's authentication.
  package let handlersNeedingLogin: Handlers
  private let context: APIContext
  private let streams: OpenStreams
  private let sampler: HealthSampler

  /// The gRPC methods and the plain HTTP handler of a port.
  package struct Handlers: Sendable {
    package let calls: CallRouter
    package let http: any HTTPHandler

    package init(calls: CallRouter, http: any HTTPHandler) {
      self.calls = calls
      self.http = http
    }
  }

  /// Creates the services of `member`, and registers their metrics and those of `transport` in `metrics`.
  /// - Parameter rules: RBAC rules that replace etcd's permissions for some keys.
  public init(
    member: Member, configuration: APIConfiguration, authenticator: Authenticator,
    rules: (any KeyAuthorizerSource)? = nil, metrics: MetricRegistry, transport: TransportMetrics
  ) {
    let context = APIContext(
      member: member, configuration: configuration, authenticator: authenticator, rules: rules)
    self.context = context
    streams = context.streams
    var router = CallRouter()
    KVService(context: context).register(in: &router)
    WatchService(context: context).register(in: &router)
    LeaseService(context: context).register(in: &router)
    ClusterService(context: context).register(in: &router)
    AuthService(context: context).register(in: &router)
    MaintenanceService(context: context).register(in: &router)
    HistoryService(context: context).register(in: &router)
    UpgradeService(context: context).register(in: &router)
    StatusService(context: context).register(in: &router)
    UsageService(context: context).register(in: &router)
    MirrorService(context: context).register(in: &router)
    // Lock and Election call the methods above, so they must be registered after them.
    LockService(context: context).register(in: &router)
    ElectionService(context: context).register(in: &router)
    let services = Set(router.paths.map { String($0.dropFirst().prefix { $0 != "/" }) })
    HealthService(context: context, services: Set(services.map(ByteString.init))).register(
      in: &router)
    PortGuards.restrictChanges(in: &router, configuration)
    let access = context.access
    for path in router.paths {
      guard case .demand(let demand) = MethodPermissions.of(path) else { continue }
      router.restrict(path) { call in access.refusal(of: demand, for: call) }
    }
    if rules != nil {
      for path in router.paths where Self.isDecidedByKeys(path) {
        router.restrict(path, postpone: context.readRules) { _ in access.delay }
      }
    }
    for path in router.paths {
      router.restrict(path, postpone: context.postpone) { call in context.refusal(of: call) }
    }
    // Add auditing after the checks, so that rejected calls are audited too, and nested calls are not.
    context.auditing?.observe(&router)
    // The audit event names the token's user, so a call waits for its token before it is audited.
    context.awaitNewTokens(in: &router)
    member.observeAvailability { [streams] isAvailable in
      if !isAvailable { streams.sendAway() }
    }
    member.observeQuarantine { [streams] in streams.endStreamsServingData() }
    calls = router
    let recentMetrics = RecentMetrics(metrics)
    sampler = HealthSampler(member, configuration.health, recentMetrics)
    configuration.health.register(member, in: metrics)
    let pages = StatusPages(
      member: member, health: configuration.health, metrics: metrics, recentMetrics: recentMetrics)
    self.pages = pages
    func handlers(_ calls: CallRouter) -> Handlers {
      let gateway =
        configuration.servesGateway
        ? JSONGateway(context: context, calls: calls, transport: transport) : nil
      let http = ClientHTTPHandler(rules: configuration.access, gateway: gateway, pages: pages)
      return Handlers(calls: calls, http: http)
    }
    httpHandler = handlers(router).http
    handlersNeedingLogin = handlers(PortGuards.needingLogin(router, access))
    transport.prepare(router.paths)
    ServerMetrics(member: member, transport: transport).register(in: metrics)
    context.meters.register(in: metrics)
  }

  /// Returns whether a method is unary and authorized by the keys in its request. Streams do their own checks.
  private static func isDecidedByKeys(_ path: String) -> Bool {
    path.hasPrefix("/etcdserverpb.KV/") || path.hasPrefix("/keelson.v1.Batch/")
      || path == MirrorService.path
      || path.hasPrefix("/etcdserverpb.Lease/") && !path.hasSuffix("/LeaseKeepAlive")
  }

  /// The time up to which a mirror that is catching up has copied all changes, as it last reported.
  package var mirrorReached: WallTime {
    WallTime(nanoseconds: context.mirrorReached.load(ordering: .relaxed))
  }

  /// Starts sampling metrics for the web page and the member's problems.
  public func followMetrics() { Task { try await sampler.run() } }

  /// Tells the clients that watch gRPC's health service to use other members.
  package func announceShutdown() { streams.announceShutdown() }

  /// Ends all watch, keep-alive and snapshot streams with Unavailable, "server stopped", and rejects new ones, so that
  /// shutdown waits only for short calls. Thread-safe.
  public func endStreams() { streams.endAll() }
}
