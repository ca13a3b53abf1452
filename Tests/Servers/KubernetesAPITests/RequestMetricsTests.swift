import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonTelemetry
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesMetrics
@testable import KeelsonRequests

@Suite("Metrics of requests")
struct RequestMetricsTests {
  private let metrics = RequestMetrics()
  private let registry = MetricRegistry()

  init() { metrics.register(in: registry) }

  private func note(_ method: String, _ path: String, contentType: String = "") throws {
    var subject: RequestSubject?
    if case .objects(let path) = try RequestPath(ByteString(path), in: .kubernetes),
      let verb = try? path.verb(method: ByteString(method))
    {
      subject = RequestSubject(verb, path)
    }
    let request = HTTPRequest(
      method: ByteString(method), path: ByteString(path),
      headers: [("content-type", ByteString(contentType))])
    metrics.note(request, subject, code: 200, nanoseconds: 1_000)
  }

  @Test("have the labels and the buckets that Kubernetes' alerts name")
  func labels() throws {
    let pods = "/api/v1/namespaces/a/pods"
    for method in ["GET", "POST", "OPTIONS"] { try note(method, pods) }
    try note("GET", "/api/v1/pods")
    try note("GET", pods + "/p")
    try note("PATCH", pods + "/p", contentType: "application/apply-patch+yaml")
    try note("POST", "/nothing")
    let text = registry.exposition()
    for (verb, scope, bound) in [
      ("GET", "resource", "1"), ("LIST", "namespace", "5"), ("LIST", "cluster", "30"),
      ("POST", "resource", "1"), ("APPLY", "resource", "+Inf"),
    ] {
      let line =
        "apiserver_request_sli_duration_seconds_bucket{verb=\"\(verb)\",group=\"\",version=\"v1\","
        + "resource=\"pods\",subresource=\"\",scope=\"\(scope)\",le=\"\(bound)\"} 1\n"
      #expect(text.contains(line), "\(line)")
    }
    for verb in ["other", "POST"] {
      let line =
        "apiserver_request_total{verb=\"\(verb)\",group=\"\",version=\"\",resource=\"\","
        + "subresource=\"\",scope=\"\",code=\"200\"} 1\n"
      #expect(text.contains(line), "\(line)")
    }
  }

  @Test("record the duration once without webhook time, because alerts are about the server's own")
  func webhooks() throws {
    for webhookNanoseconds: Int64 in [0, 9_500_000_000] {
      metrics.note(
        HTTPRequest(method: "POST", path: "/"), nil, code: 200, nanoseconds: 10_000_000_000,
        ofWebhooks: webhookNanoseconds)
    }
    let text = registry.exposition()
    let labels =
      "verb=\"POST\",group=\"\",version=\"\",resource=\"\",subresource=\"\",scope=\"\",le=\"5\""
    #expect(text.contains("apiserver_request_duration_seconds_bucket{\(labels)} 0\n"))
    #expect(text.contains("apiserver_request_sli_duration_seconds_bucket{\(labels)} 1\n"))
  }

  @Test("report how many requests are in flight")
  func inflight() async throws {
    let server = try await TestServer(metrics: metrics)
    metrics.inflight.begin(method: "GET")
    #expect(try await server.sendRequest("GET", "/api/v1/namespaces").status == 200)
    #expect(try await server.sendRequest("POST", "/api/v1/namespaces", "{").status == 400)
    await server.stop()
    let text = registry.exposition()
    #expect(text.contains("apiserver_current_inflight_requests{request_kind=\"readOnly\"} 1\n"))
    #expect(text.contains("apiserver_current_inflight_requests{request_kind=\"mutating\"} 0\n"))
  }

  @Test("are bounded, although watched kinds are created and deleted")
  func bound() throws {
    guard case .objects(var path) = try RequestPath("/api/v1/pods", in: .kubernetes)
    else { throw APIError.unknownResource }
    let types = ResourceTable.kubernetes.types
    for number in 0..<5_000 {
      path.resource = ServedResource(types[number % types.count], "v\(number)")
      metrics.note(
        HTTPRequest(method: "GET", path: "/"), RequestSubject(.watch, path), code: 200,
        nanoseconds: 0)
    }
    let lines = registry.exposition().split(separator: "\n").filter {
      $0.hasPrefix("apiserver_request_total{")
    }
    #expect(lines.count <= 4_097)
  }

  @Test("and cached documents of a CRD are dropped with it")
  func deletedCRD() async throws {
    let server = try await TestServer(metrics: metrics)
    try await Safes.install(on: server)
    #expect(try await server.sendRequest("GET", "/openapi/v3/apis/example.org/v1").status == 200)
    #expect(registry.exposition().contains("safes"))
    #expect(server.api.context.openAPI.byteCount > 0)

    try await server.delete(prefix: Safes.key)
    #expect(try await server.sendRequest("GET", Safes.path).status == 404)
    #expect(!registry.exposition().contains("safes"))
    #expect(registry.exposition().contains("customresourcedefinitions"))
    #expect(server.api.context.openAPI.byteCount == 0)
    await server.stop()
  }
}
