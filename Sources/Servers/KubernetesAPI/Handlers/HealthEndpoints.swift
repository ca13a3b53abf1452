internal import KeelsonMember
internal import KeelsonEncryption
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import Synchronization
internal import KeelsonAPIMachinery
internal import KeelsonDocuments

/// `/healthz`, `/livez` and `/readyz`, their individual checks, and the metrics.
enum HealthEndpoints {
  /// Serves a health endpoint. Returns false if the request is for another path, or needs authorization first.
  /// - Parameter isAuthorized: if false, only a GET of a top-level endpoint is served, which is public.
  static func serve(_ call: KubernetesCall, isAuthorized: Bool) -> Bool {
    // The fast path for nearly all requests.
    if call.request.path.hasPrefix("/api") { return false }
    let parts = call.request.path.split(separator: "/", maxSplits: 1).map(ByteString.init)
    guard let page = parts.first, ["healthz", "livez", "readyz"].contains(page) else {
      return false
    }
    let isPublic = parts.count == 1 && call.request.method == "GET" && call.mayGetPublicPaths
    if !isAuthorized, !isPublic { return false }
    // Unlike in kube-apiserver, /livez does not check the store, because a restart does not restore a quorum.
    var checks = ["ping", "log"]
    if page != "livez" { checks.append("etcd") }
    if page == "readyz" { checks += ["etcd-readiness", "shutdown"] }
    let encryption = call.context.store.encryption
    if page == "readyz", encryption.path != nil || encryption.mismatch != nil {
      checks.append("encryption")
    }
    let pending = page == "readyz" ? call.context.pendingStartupChecks : []
    checks += pending
    var excluded = Set(call.query.all.lazy.filter { $0.name == "exclude" }.map(\.value))
    let isSingle = parts.count == 2
    if isSingle {
      guard checks.contains(parts[1]) else {
        call.respondPageNotFound()
        return true
      }
      (checks, excluded) = ([parts[1]], [])
    }
    let report: SharedHealthCheck.Completion = { [checks, excluded] storeFailure in
      var failed = storeFailure == nil ? [] : storeChecks
      if call.context.options.isShuttingDown() { failed.insert("shutdown") }
      if encryption.mismatch != nil { failed.insert("encryption") }
      failed.formUnion(pending)
      failed = failed.intersection(checks).subtracting(excluded)
      for name in checks where !excluded.contains(name) {
        call.context.monitoring.healthChecks.note(name, of: page, isHealthy: !failed.contains(name))
      }
      let lines: ByteString = checks.map { name in
        if excluded.contains(name) { return "[+]\(name) excluded: ok\n" }
        return failed.contains(name) ? "[-]\(name) failed: reason withheld\n" : "[+]\(name) ok\n"
      }.joined()
      var text = failed.isEmpty ? "ok" : "failed"
      if !isSingle, !failed.isEmpty || call.query.flag("verbose") == true {
        text = lines + "\(page) check \(failed.isEmpty ? "passed" : "failed")\n"
      }
      call.respond(
        failed.isEmpty ? 200 : 500, Bytes(text.utf8), contentType: "text/plain; charset=utf-8",
        headers: [("x-content-type-options", "nosniff")])
    }
    if storeChecks.subtracting(excluded).isDisjoint(with: checks) {
      report(nil)
    } else {
      call.context.monitoring.storeHealth.run(for: call.responder, completion: report)
    }
    return true
  }

  /// Serves `/metrics` and `/metrics/slis` to an authorized client. Returns false for other requests.
  static func serveMetrics(_ call: KubernetesCall) -> Bool {
    let path = call.request.path
    guard call.request.method == "GET", path == "/metrics" || path == "/metrics/slis" else {
      return false
    }
    // With many CRDs, the page has megabytes.
    call.onReaderThread(in: .bulk) {
      let text =
        path == "/metrics"
        ? call.context.options.exposition() : call.context.monitoring.healthChecks.exposition
      call.respond(200, Bytes(text.utf8), contentType: "text/plain; version=0.0.4; charset=utf-8")
    }
    return true
  }

  /// Serves `/statusz`, a page for people, to an authorized client. Returns false for other requests.
  static func serveStatus(_ call: KubernetesCall) -> Bool {
    guard call.request.method == "GET", call.request.path == "/statusz" else { return false }
    let started = call.context.startSeconds
    let minutes = max(0, RequestStamp.now.seconds - started) / 60
    let text: ByteString = """
      apiserver statusz
      This page is for people, and its format can change.

      Started: \(Timestamp.text(started))
      Up: \(minutes / 60) hr \(minutes % 60) min
      Binary version: \(Schema.release)+keelson
      Paths: /healthz /livez /metrics /readyz /version

      """
    call.respond(200, Bytes(text.utf8), contentType: "text/plain; charset=utf-8")
    return true
  }

  private static let storeChecks: Set = ["etcd", "etcd-readiness"]
}
