package import KeelsonAPIMachinery
package import KeelsonEnvironment
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
package import KeelsonRequests
public import KeelsonTelemetry
package import Synchronization

/// Counts requests and their durations under kube-apiserver's metric names, so that its dashboards and alerts work.
public final class RequestMetrics: Sendable {
  /// The labels of one time series.
  private struct Series: Hashable {
    var verb: ByteString
    var scope: ByteString
    var group = ""
    var version = ""
    /// The resource, with its subresource.
    var resource = ""
    /// The plural of a custom resource.
    var customPlural: ByteString?

    /// Hashes only the resource and the verb, because few series share both.
    func hash(into hasher: inout Hasher) {
      hasher.combine(resource)
      hasher.combine(verb)
    }
  }

  /// Boxes the counts, so that an update copies nothing. `@unchecked Sendable`: guarded by the `state` lock.
  private final class SeriesCounts: @unchecked Sendable {
    var counts = Counts()
  }

  private struct Counts {
    /// Responses by status code. An array suffices for the few codes.
    var codes: [(code: Int, count: Int)] = []
    /// The latency histogram. Nil for watches, whose duration the client chooses.
    var durations: HistogramSample?
    /// The durations without webhook time. Nil until a request has called a webhook.
    var ownDurations: HistogramSample?

    mutating func add(_ code: Int, seconds: Double?, ofWebhooks webhookSeconds: Double) {
      if let index = codes.firstIndex(where: { $0.code == code }) {
        codes[index].count += 1
      } else {
        codes.append((code, 1))
      }
      guard let seconds else { return }
      if durations == nil { durations = HistogramSample(bounds: RequestMetrics.bounds) }
      if ownDurations == nil, webhookSeconds > 0 { ownDurations = durations }
      durations?.add(seconds: seconds)
      ownDurations?.add(seconds: max(0, seconds - webhookSeconds))
    }
  }

  private struct State {
    var counts: [Series: SeriesCounts] = [:]
    /// The series that was used last. The next request usually has the same one, and then needs no string hashing.
    var last: (subject: RequestSubject, counts: SeriesCounts)?
  }

  /// kube-apiserver's bucket bounds, which its alert rules refer to.
  private static let bounds: [Double] = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
    60,
  ]

  package let streams = OpenStreams()
  package let authentication = AuthenticationMetrics()
  package let authorization = AuthorizationMetrics()
  package let authorizationReloads = ReloadMetrics()
  package let impersonation = ImpersonationMetrics()
  package let decodeErrors = DecodeErrorMetrics()
  package let webhooks = WebhookMetrics()
  package let podSecurity = PodSecurityMetrics()
  package let inflight = InflightRequests()
  package let controllerWriteFailures = Atomic<Int>(0)
  private let state = Mutex(State())
  private let clock = LinuxClock()

  /// The cardinality limit. Further resources are counted with empty labels.
  private static let seriesMax = 4_096

  public init() {}

  package var now: MonotonicTime { clock.now() }

  package func nanoseconds(since start: MonotonicTime) -> Int64 {
    let now = clock.now()
    return now > start ? Int64(clamping: now.nanoseconds - start.nanoseconds) : 0
  }

  /// Counts a request when its response starts.
  /// - Parameter subject: nil for a non-resource request.
  /// - Parameter nanoseconds: the time since the request arrived.
  /// - Parameter webhookNanoseconds: the part of that time that admission webhooks took.
  package func note(
    _ request: HTTPRequest, _ subject: RequestSubject?, code: Int, nanoseconds: Int64,
    ofWebhooks webhookNanoseconds: Int64 = 0
  ) {
    let lasted = subject?.verb == .watch ? nil : Double(nanoseconds) / 1e9
    let webhookSeconds = Double(webhookNanoseconds) / 1e9
    state.withLock { state in
      let counts: SeriesCounts
      if let subject, let last = state.last, last.subject.isCounted(with: subject) {
        counts = last.counts
      } else {
        counts = Self.counts(of: request, subject, in: &state)
        state.last = subject.map { ($0, counts) }
      }
      counts.counts.add(code, seconds: lasted, ofWebhooks: webhookSeconds)
    }
  }

  private static func counts(
    of request: HTTPRequest, _ subject: RequestSubject?, in state: inout State
  ) -> SeriesCounts {
    var series = Series(verb: verb(of: request, subject?.verb), scope: subject?.scope ?? "")
    if let resource = subject?.resource {
      (series.group, series.version, series.resource) =
        (resource.group, resource.version, resource.name)
      if resource.type?.isCustom == true { series.customPlural = resource.type?.plural }
    }
    if let cached = state.counts[series] { return cached }
    if state.counts.count >= seriesMax {
      series = Series(verb: series.verb, scope: series.scope)
      if let cached = state.counts[series] { return cached }
    }
    let new = SeriesCounts()
    state.counts[series] = new
    return new
  }

  /// Drops the series of deleted CRDs.
  package func removeResources(notIn table: ResourceTable) {
    state.withLock { state in
      state.last = nil
      state.counts = state.counts.filter { series, _ in
        series.customPlural.map { table.type(group: series.group, plural: $0) != nil } ?? true
      }
    }
    decodeErrors.removeResources(notIn: table)
  }

  /// A snapshot of all series.
  private var present: [Series: Counts] { state.withLock { $0.counts.mapValues(\.counts) } }

  public func register(in registry: MetricRegistry) {
    authentication.register(in: registry)
    authorization.register(in: registry)
    authorizationReloads.register(in: registry)
    impersonation.register(in: registry)
    decodeErrors.register(in: registry)
    webhooks.register(in: registry)
    podSecurity.register(in: registry)
    inflight.register(in: registry)
    registry.computed(
      "keelson_controller_write_failures_total",
      help: "Writes of the built-in controllers that failed, other than by a conflict.",
      isCounter: true
    ) { Double(self.controllerWriteFailures.load(ordering: .relaxed)) }
    registry.collected(
      "apiserver_request_total", help: "Requests to the Kubernetes API.", isCounter: true
    ) { [self] in
      present.flatMap { series, counts in
        counts.codes.map { (Self.labels(series) + [("code", "\($0.code)")], Double($0.count)) }
      }
    }
    registry.collectedHistograms(
      "apiserver_request_duration_seconds",
      help: "Time from a request to the Kubernetes API until its response started, in seconds."
    ) { [self] in
      present.compactMap { $0.value.durations?.labeled(Self.labels($0.key)) }
    }
    registry.collectedHistograms(
      "apiserver_request_sli_duration_seconds",
      help: "The same as apiserver_request_duration_seconds, without the time that admission"
        + " webhooks took."
    ) { [self] in
      present.compactMap { series, counts in
        (counts.ownDurations ?? counts.durations)?.labeled(Self.labels(series))
      }
    }
    registry.computed(
      "apiserver_longrunning_requests", help: "Open watches and long lists in the Kubernetes API."
    ) { [streams] in Double(streams.count) }
  }

  private static func labels(_ series: Series) -> MetricRegistry.Labels {
    let names = series.resource.split(separator: "/", maxSplits: 1).map(ByteString.init)
    return [
      ("verb", series.verb), ("group", series.group), ("version", series.version),
      ("resource", names.first ?? ""), ("subresource", names.count > 1 ? names[1] : ""),
      ("scope", series.scope),
    ]
  }

  /// Returns the `verb` label, which is the HTTP method unless that is ambiguous.
  package static func verb(of request: HTTPRequest, _ verb: Verb?) -> ByteString {
    switch verb {
    case .list: return "LIST"
    case .watch: return "WATCH"
    case .deleteCollection: return "DELETECOLLECTION"
    case .patch:
      let form = request.headers.first(named: "content-type") ?? ""
      return form.hasPrefix("application/apply-patch") ? "APPLY" : "PATCH"
    default: break
    }
    switch request.method {
    case "GET", "HEAD": return "GET"
    case "DELETE", "PATCH", "POST", "PUT": return request.method
    default: return "other"
    }
  }
}
