import KeelsonMVCC
import KeelsonMember
import KeelsonMemory
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTelemetry
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesMetrics
@testable import KeelsonKubernetesRuntime
@testable import KeelsonKubernetesWebhooks
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Webhook calls")
struct WebhookClientTests {
  /// Returns a call to a webhook that has no server.
  private static func call(_ server: TestServer) async throws -> WebhookCall {
    let configuration = """
      {"metadata": {"name": "w"}, "webhooks": [{"name": "a.shop.example", "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
        "clientConfig": {"url": "https://127.0.0.1:\(LoopbackPorts.next())"},
        "rules": [{"operations": ["*"], "apiGroups": [""], "apiVersions": ["v1"],
          "resources": ["namespaces"]}]}]}
      """
    let path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
    let reply = try await server.sendRequest("POST", path, configuration)
    try #require(reply.head.contains(" 201 "), "\(reply.text)")
    let type = ResourceType.builtIn("validatingwebhookconfigurations")
    let found = try server.member.store.range(RangeOperation(.prefix(type.prefix())))
    var write = try WriteRequest(
      .create, type: .namespaces, version: "v1", namespace: nil, name: "",
      body: .object(["metadata": .object(["name": "n"])]), kinds: .kubernetes,
      at: RequestStamp(seconds: 1_800_000_000, random: 1))
    write.policies = AdmissionPolicies().updated(found.records.map(StoredRecord.init))
    guard case .admission(let calls)? = try write.plan(nil).pendingCalls else {
      throw HarnessError("the plan calls no webhook")
    }
    return calls[0]
  }

  @Test("are not made for objects that are deleted with their CRD")
  func definitions() async throws {
    let server = try await TestServer()
    try await server.startControllers()
    let definition = """
      {"metadata": {"name": "gadgets.shop.example"}, "spec": {"group": "shop.example",
        "scope": "Cluster", "names": {"plural": "gadgets", "kind": "Gadget"}, "versions": [
        {"name": "v1", "served": true, "storage": true,
          "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
      """
    let definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    #expect(try await server.sendRequest("POST", definitions, definition).head.contains(" 201 "))
    let gadgets = "/apis/shop.example/v1/gadgets"
    #expect(
      try await server.sendRequest("POST", gadgets, #"{"metadata": {"name": "g"}}"#).head.contains(
        " 201 "))
    let configuration = """
      {"metadata": {"name": "w"}, "webhooks": [{"name": "a.shop.example", "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
        "clientConfig": {"url": "https://127.0.0.1:\(LoopbackPorts.next())"},
        "rules": [{"operations": ["*"], "apiGroups": ["shop.example"], "apiVersions": ["*"],
          "resources": ["*"]}]}]}
      """
    let path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
    #expect(try await server.sendRequest("POST", path, configuration).head.contains(" 201 "))
    // A client's deletion does need the webhook to respond.
    #expect(try await server.sendRequest("DELETE", gadgets + "/g").head.contains(" 500 "))
    _ = try await server.sendRequest("DELETE", definitions + "/gadgets.shop.example")
    let key = "/registry/shop.example/gadgets/g"
    try await waitUntil("the deletion of \(key)") { !server.has(key) }
    await server.stop()
  }

  @Test("are limited, in total and per webhook, and free their slot when they finish")
  func bounds() async throws {
    let server = try await TestServer()
    let call = try await Self.call(server)
    let metrics = WebhookMetrics()
    let client = WebhookClient(server.api.store, metrics, server.member, for: .write)
    let tooMany = Array(repeating: call, count: KubernetesLimits.callsOfOneWebhook + 1)
    #expect(throws: APIError.tooManyRequests) {
      try client.invoke(tooMany, seconds: 30, holding: client.share()) { _ in }
    }
    for _ in 0..<2 {
      let replies = try await Self.invoke(client, Array(tooMany.dropLast(100)), client.share())
      #expect(replies.count == tooMany.count - 100)
      let areRefused = replies.allSatisfy {
        if case .failure(let failure) = $0.verdict {
          failure.message.hasSuffix("connect: connection refused")
        } else {
          false
        }
      }
      #expect(areRefused)
    }
    let registry = MetricRegistry()
    metrics.register(in: registry)
    let line =
      "apiserver_admission_webhook_rejection_count{name=\"a.shop.example\",type=\"validating\","
      + "operation=\"CREATE\",rejection_code=\"400\",error_type=\"calling_webhook_error\"} "
    #expect(registry.exposition().contains("\(line)\(2 * (tooMany.count - 100))\n"))
    await server.stop()
  }

  private static func invoke(
    _ client: WebhookClient, _ calls: [WebhookCall], _ share: MemoryReservation
  ) async throws -> [WebhookReply] {
    try await withCheckedThrowingContinuation { continuation in
      do {
        try client.invoke(calls, seconds: 30, holding: share) { outcome in
          continuation.resume(with: outcome)
        }
      } catch { continuation.resume(throwing: error) }
    }
  }
}
