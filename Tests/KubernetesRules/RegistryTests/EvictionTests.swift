import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

@Suite("Evicting pods")
struct EvictionTests {
  /// A running pod and its budget.
  private static func server(_ status: ByteString, _ spec: ByteString = "") throws -> ObjectServer {
    var server = ObjectServer()
    try server.put(
      json(
        """
        {"apiVersion": "v1", "kind": "Pod",
         "metadata": {"name": "p", "namespace": "default", "labels": {"app": "web"}},
         "spec": {"containers": [{"name": "c", "image": "i"}]},
         "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
        """))
    try server.put(
      json(
        """
        {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
         "metadata": {"name": "b", "namespace": "default", "generation": 1},
         "spec": {\(spec)"selector": {"matchLabels": {"app": "web"}}}, "status": {\(status)}}
        """))
    return server
  }

  private static func evict(_ server: inout ObjectServer, _ options: ByteString = "{}")
    -> ObjectServer.Outcome
  {
    server.handle(
      .init(
        method: "POST", path: "/api/v1/namespaces/default/pods/p/eviction",
        body: Bytes(#"{"metadata": {"name": "p"}, "deleteOptions": \#(options)}"#.utf8)))
  }

  private static func hasPod(_ server: ObjectServer) -> Bool {
    server.get("v1", "Pod", "p", in: "default") != nil
  }

  @Test("a pod is evicted while its disruption budget allows it, and the budget records that")
  func allowed() throws {
    var server = try Self.server(#""observedGeneration": 1, "disruptionsAllowed": 1"#)
    #expect(Self.evict(&server, #"{"dryRun": ["All"]}"#).status == 201)
    #expect(Self.hasPod(server))
    let outcome = Self.evict(&server)
    #expect(outcome.status == 201 && outcome.received["status"] == "Success")
    #expect(!Self.hasPod(server))
    let budget = try #require(
      server.get("policy/v1", "PodDisruptionBudget", "b", in: "default"))
    #expect(budget.number("status", "disruptionsAllowed") == 0)
    #expect(budget[path: "status", "disruptedPods", "p"] != nil)
    #expect(budget.list("status", "conditions").first?["reason"] == "InsufficientPods")
  }

  @Test("the server becomes a manager of the budget's status")
  func managedFields() throws {
    var server = try Self.server(#""observedGeneration": 1, "disruptionsAllowed": 1"#)
    let budget = try #require(server.get("policy/v1", "PodDisruptionBudget", "b", in: "default"))
    let entry = json(
      #"{"manager": "a", "operation": "Update", "apiVersion": "policy/v1", "fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:selector": {}}}}"#
    )
    try server.put(budget.with(path: ["metadata", "managedFields"], .array([entry])))
    #expect(Self.evict(&server).status == 201)
    let added = server.get(budget)?.list("metadata", "managedFields").first {
      $0["subresource"] == "status"
    }
    #expect(added?["manager"] == "kube-apiserver")
    #expect(added?[path: "fieldsV1", "f:status", "f:disruptedPods"] != nil)
  }

  @Test("a pod stays if its budget is exhausted, or not computed yet")
  func refused() throws {
    var server = try Self.server(
      #""observedGeneration": 1, "disruptionsAllowed": 0, "desiredHealthy": 2, "currentHealthy": 1"#
    )
    let refusal = Self.evict(&server).refusal
    #expect(refusal?.code == 429)
    #expect(
      refusal?.details?.causes.first?.message
        == "The disruption budget b needs 2 healthy pods and has 1 currently")
    server = try Self.server("")
    #expect(Self.evict(&server).refusal?.details?.retryAfterSeconds == 10)
    #expect(Self.hasPod(server))
  }
}
