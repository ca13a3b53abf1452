internal import Environment
internal import HTTPTransport
internal import LinuxEnvironment
internal import Primitives
internal import Requests
internal import Synchronization
public import Telemetry

/// Counts requests and their durations, in kube-apiserver's metrics, so that its dashboards and alerts work.
public final class RequestMetrics: Sendable {
  /// What requests are told apart by.
  private struct Series: Hashable {
    var verb: String
    var scope: String
    var group = ""
    var version = ""
    /// The resource, with the part of the object that is meant.
    var resource = ""

    /// Of those that are alike there are few, which are compared.
    func hash(into hasher: inout Hasher) {
      hasher.combine(resource)
      hasher.combine(verb)
    }
  }

  /// What was counted of one series. A class, so that nothing of it is copied in order to count: `counts` guards it.
  private final class SeriesCounts: @unchecked Sendable {
    var counts = Counts()
  }

  /// The same as a value.
  private struct Counts {
    /// Answers by their codes, of which there are few.
    var codes: [(code: Int, count: Int)] = []
    /// Nil for watches, which last as long as their clients want.
    var durations: BucketedDurations?
    /// The same without the time of webhooks; nil as long as none was asked.
    var ownDurations: BucketedDurations?

    mutating func add(_ code: Int, seconds: Double?, ofWebhooks webhookSeconds: Double) {
      if let index = codes.firstIndex(where: { $0.code == code }) {
        codes[index].count += 1
      } else {
        codes.append((code, 1))
      }
      guard let seconds else { return }
      if durations == nil { durations = BucketedDurations(RequestMetrics.bounds) }
      if ownDurations == nil, webhookSeconds > 0 { ownDurations = durations }
      durations?.add(seconds: seconds)
      ownDurations?.add(seconds: max(0, seconds - webhookSeconds))
    }
  }

  /// All series.
  private struct State {
    var counts: [Series: SeriesCounts] = [:]
    /// The one that was counted last, and for which subject: mostly the next request is of the same one, which then is found
    /// without looking at texts.
    var last: (subject: RequestSubject, counts: SeriesCounts)?
  }

  /// Those of kube-apiserver, which its alerts name.
  private static let bounds: [Double] = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
    60,
  ]

  /// Watches and long lists, which last.
  let streams = OpenStreams()
  /// Who was known.
  let authentication = AuthenticationMetrics()
  /// What came of calls of webhooks.
  let webhooks = WebhookMetrics()
  /// What is to be answered.
  let inflight = InflightRequests()
  private let state = Mutex(State())
  private let clock = LinuxClock()

  /// Series that are kept. Beyond: further resources are counted together.
  private static let seriesMax = 4_096

  /// Nothing is counted yet.
  public init() {}

  /// The present, to be handed back when the request is answered.
  var now: MonotonicTime { clock.now() }

  /// The time since then.
  func nanoseconds(since start: MonotonicTime) -> Int64 {
    let now = clock.now()
    return now > start ? Int64(clamping: now.nanoseconds - start.nanoseconds) : 0
  }

  /// Counts a request when its answer begins.
  /// - Parameter subject: what it is about; nil for what is no object.
  /// - Parameter nanoseconds: the time since it came.
  /// - Parameter webhookNanoseconds: for how much of that it has waited for webhooks.
  func note(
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
    }
    if let cached = state.counts[series] { return cached }
    if state.counts.count >= seriesMax {
      (series.group, series.version, series.resource) = ("", "", "")
      if let cached = state.counts[series] { return cached }
    }
    let new = SeriesCounts()
    state.counts[series] = new
    return new
  }

  /// All that was counted until now.
  private var present: [Series: Counts] { state.withLock { $0.counts.mapValues(\.counts) } }

  /// Adds what was counted to the metrics of a process.
  public func register(in registry: MetricRegistry) {
    authentication.register(in: registry)
    webhooks.register(in: registry)
    inflight.register(in: registry)
    registry.collected(
      "apiserver_request_total", help: "Requests to the Kubernetes API.", isCounter: true
    ) { [self] in
      present.flatMap { series, counts in
        counts.codes.map { (Self.labels(series) + [("code", "\($0.code)")], Double($0.count)) }
      }
    }
    registry.collectedHistograms(
      "apiserver_request_duration_seconds",
      help: "Time from a request to the Kubernetes API until its answer began, in seconds."
    ) { [self] in
      present.compactMap { $0.value.durations?.sample(Self.labels($0.key)) }
    }
    registry.collectedHistograms(
      "apiserver_request_sli_duration_seconds",
      help: "The same as apiserver_request_duration_seconds, without the time that admission"
        + " webhooks took."
    ) { [self] in
      present.compactMap { series, counts in
        (counts.ownDurations ?? counts.durations)?.sample(Self.labels(series))
      }
    }
    registry.computed(
      "apiserver_longrunning_requests", help: "Open watches and long lists in the Kubernetes API."
    ) { [streams] in Double(streams.count) }
  }

  private static func labels(_ series: Series) -> MetricRegistry.Labels {
    let names = series.resource.split(separator: "/", maxSplits: 1).map(String.init)
    return [
      ("verb", series.verb), ("group", series.group), ("version", series.version),
      ("resource", names.first ?? ""), ("subresource", names.count > 1 ? names[1] : ""),
      ("scope", series.scope),
    ]
  }

  /// The verb as metrics have it: the method's name where that tells.
  static func verb(of request: HTTPRequest, _ verb: Verb?) -> String {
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
