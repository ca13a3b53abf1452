internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry

/// The HTTP endpoints of etcd's client port: /health, /livez, /readyz, /version, /metrics and /debug/vars.
/// /metrics/recent feeds the web page at `/`.
final class StatusPages: HTTPHandler {
  private let member: Member
  private let health: MemberHealth
  private let scrapes: ScrapeQueue
  private let recentMetrics: RecentMetrics
  private let linearizableRead: SharedHealthCheck
  private let safeToStop: SharedHealthCheck
  private let healthSuccesses: Counter
  private let healthFailures: Counter

  init(member: Member, health: MemberHealth, metrics: MetricRegistry, recentMetrics: RecentMetrics)
  {
    self.member = member
    self.health = health
    scrapes = ScrapeQueue(metrics)
    self.recentMetrics = recentMetrics
    linearizableRead = SharedHealthCheck(timeout: member.configuration.requestTimeout) { done in
      member.probeRead { error in
        let status = error == .noLeader ? .noLeader : error.map { CallStatus($0) }
        done(status?.message)
      }
    }
    safeToStop = SharedHealthCheck(timeout: member.configuration.requestTimeout) { done in
      Task { done(await member.obstacleToStop()) }
    }
    healthSuccesses = metrics.counter(
      "etcd_server_health_success", help: "Requests to /health that found no problem.")
    healthFailures = metrics.counter(
      "etcd_server_health_failures", help: "Requests to /health that found a problem.")
  }

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    let query = Query(request.query)
    guard Self.isPage(request.path) else {
      return responder.respond(
        status: 404,
        headers: [
          ("content-type", "text/plain; charset=utf-8"), ("x-content-type-options", "nosniff"),
        ], body: Bytes("404 page not found\n".utf8))
    }
    guard request.method == "GET" || request.method == "HEAD" else {
      return responder.respond(
        status: 405, headers: [("allow", "GET, HEAD")], body: Bytes("Method Not Allowed\n".utf8))
    }
    switch request.path {
    case "/health": health(query, responder)
    case "/livez": probe(Check.liveness, query, responder)
    case "/readyz":
      // A missing key or a KMS outage can hit all members at once, and must not cut off the clients
      // of the etcd API, which still serves.
      let included = query.all("include")
      let checks = Check.readiness.filter { !$0.isOptional || included.contains($0.rawValue) }
      probe(checks, query, responder)
    case "/readyz/safe_to_stop":
      safeToStop.run(for: responder) { obstacle in
        self.report([("safe_to_stop", obstacle)], isVerbose: query.contains("verbose"), responder)
      }
    case "/version":
      respond(
        200, "application/json",
        "{\"etcdserver\":\"\(Version.etcdAPI)\",\"etcdcluster\":\"\(Version.etcdCluster)\","
          + "\"storage\":\"\(Version.etcdCluster)\",\"keelson\":\"\(Version.keelson)\"}", responder)
    case "/metrics":
      let isQueued = scrapes.add { page in
        responder.execute {
          self.respond(200, "text/plain; version=0.0.4; charset=utf-8", page, responder)
        }
      }
      if !isQueued {
        respond(429, "text/plain; charset=utf-8", "too many requests for metrics\n", responder)
      }
    case "/metrics/recent":
      let after = query.first("after").flatMap { Int64($0) } ?? 0
      let text = recentMetrics.text(after: after, problems: health.problems(of: member))
      respond(200, "application/json", text, responder)
    case "/debug/vars": variables(responder)
    default:
      if let check = Self.check(request.path) {
        probe([check], query, responder, isExcludable: false)
      }
    }
  }

  private static let paths: Set<ByteString> = [
    "/health", "/livez", "/readyz", "/readyz/safe_to_stop", "/version", "/metrics",
    "/metrics/recent", "/debug/vars",
  ]

  static func isPage(_ path: ByteString) -> Bool { paths.contains(path) || check(path) != nil }

  /// Returns the single check that a path such as /readyz/linearizable_read selects.
  private static func check(_ path: ByteString) -> Check? {
    for (page, checks) in [("/livez/", Check.liveness), ("/readyz/", Check.readiness)]
    where path.hasPrefix(ByteString(page)) {
      return checks.first { $0.rawValue == path.dropFirst(page.count) }
    }
    return nil
  }

  private func respond(
    _ status: Int, _ type: String, _ text: String, _ responder: HTTPResponder
  ) {
    responder.respond(
      status: status, headers: [("content-type", ByteString(type))], body: Bytes(text.utf8))
  }

  // MARK: /health

  private func health(_ query: Query, _ responder: HTTPResponder) {
    let excluded = Set(query.all("exclude"))
    for alarm in member.alarms {
      let name = alarm.kind.name
      if !excluded.contains(ByteString(name)) {
        return respond(unhealthy: "ALARM \(name)", responder)
      }
    }
    if query.first("serializable") == "true" {
      return respond(unhealthy: readFailure().map { "RANGE ERROR:\($0)" }, responder)
    }
    if !member.hasLeader { return respond(unhealthy: "RAFT NO LEADER", responder) }
    if member.isQuarantined, !excluded.contains("CORRUPT") {
      return respond(unhealthy: "RANGE ERROR:\(CallStatus.corrupt.message)", responder)
    }
    linearizableRead.run(for: responder) { failure in
      self.respond(unhealthy: failure.map { "RANGE ERROR:\($0)" }, responder)
    }
  }

  private func respond(unhealthy reason: String?, _ responder: HTTPResponder) {
    (reason == nil ? healthSuccesses : healthFailures).add()
    respond(
      reason == nil ? 200 : 503, "application/json",
      "{\"health\":\"\(reason == nil)\",\"reason\":\(JSONText.quoted(reason ?? ""))}", responder)
  }

  /// Does a serializable read, and returns the error if it fails.
  private func readFailure() -> String? {
    var probe = RangeOperation(KeyRange(Bytes("health".utf8)))
    probe.limit = 1
    // Read only the key, because the value may be on disk.
    probe.keysOnly = true
    do {
      _ = try member.store.range(probe)
      return nil
    } catch { return CallStatus(error).message }
  }

  // MARK: /livez and /readyz

  private enum Check: ByteString {
    case dataCorruption = "data_corruption"
    case serializableRead = "serializable_read"
    case linearizableRead = "linearizable_read"
    case nonLearner = "non_learner"
    case disk, kubernetes, mirror, shutdown

    /// Whether /readyz makes the check only if its parameter `include` names it.
    var isOptional: Bool { [.disk, .kubernetes, .mirror].contains(self) }

    static let liveness = [Check.serializableRead]
    static let readiness = [
      Check.dataCorruption, .serializableRead, .linearizableRead, .nonLearner, .disk, .kubernetes,
      .mirror, .shutdown,
    ]
  }

  private func probe(
    _ checks: [Check], _ query: Query, _ responder: HTTPResponder, isExcludable: Bool = true
  ) {
    let excluded = isExcludable ? Set(query.all("exclude")) : []
    let wanted = checks.filter { !excluded.contains($0.rawValue) }
    let isVerbose = query.contains("verbose")
    let report: SharedHealthCheck.Completion = { failure in
      let results = wanted.map { ($0.rawValue, self.failure(of: $0, linearizableRead: failure)) }
      self.report(results, isVerbose: isVerbose, responder)
    }
    guard wanted.contains(.linearizableRead) else { return report(nil) }
    guard member.isReady else { return report("the member does not serve yet") }
    linearizableRead.run(for: responder, completion: report)
  }

  private func report(
    _ results: [(ByteString, String?)], isVerbose: Bool, _ responder: HTTPResponder
  ) {
    let failed = results.contains { $0.1 != nil }
    let list = results.map { check, failure in
      failure.map { "[-]\(check) failed: \($0)\n" } ?? "[+]\(check) ok\n"
    }.joined()
    // As in etcd, the list of checks appears only on failure or with `verbose`.
    let text = failed ? list + "\n" : isVerbose ? list + "ok\n" : "ok\n"
    respond(failed ? 503 : 200, "text/plain; charset=utf-8", text, responder)
  }

  private func failure(of check: Check, linearizableRead: String?) -> String? {
    func problem(_ kind: Problem.Kind) -> String? {
      health.problems(of: member).first { $0.kind == kind }?.title
    }
    switch check {
    case .dataCorruption: return problem(.dataCorruption)
    case .disk:
      // The clients of a sole member have nowhere else to go, and can still read.
      let isFailing = member.stalledStorage != nil && member.members.count > 1
      return isFailing ? "the disk has stopped completing writes" : nil
    case .kubernetes: return problem(.kubernetesUnavailable)
    case .mirror: return problem(.mirrorBehind)
    case .shutdown: return problem(.shuttingDown)
    case .serializableRead: return readFailure()
    case .linearizableRead: return linearizableRead
    case .nonLearner: return member.status.isLearner ? "not supported for learner" : nil
    }
  }

  // MARK: /debug/vars

  private func variables(_ responder: HTTPResponder) {
    let status = member.status
    respond(
      200, "application/json; charset=utf-8",
      "{\"raft.status\":{\"id\":\"\(status.member)\",\"term\":\(status.term),"
        + "\"commit\":\(status.commitIndex),\"lead\":\"\(status.leader)\","
        + "\"applied\":\(status.appliedIndex)},\"revision\":\(status.revision)}", responder)
  }
}

/// The parameters of a query string, percent-decoded.
struct Query {
  private var parameters: [(name: ByteString, value: ByteString)] = []

  init(_ text: ByteString?) {
    for part in (text ?? "").split(separator: "&") {
      let sides = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      parameters.append(
        (Self.decoded(sides[0]), sides.count > 1 ? Self.decoded(sides[1]) : ""))
    }
  }

  func contains(_ name: ByteString) -> Bool { parameters.contains { $0.name == name } }

  func first(_ name: ByteString) -> ByteString? { parameters.first { $0.name == name }?.value }

  func all(_ name: ByteString) -> [ByteString] {
    parameters.filter { $0.name == name }.map(\.value)
  }

  private static func decoded(_ text: ByteSubstring) -> ByteString {
    ByteString(decoding: text.decodingPercentEscapes(plusIsSpace: true).bytes)
  }
}
