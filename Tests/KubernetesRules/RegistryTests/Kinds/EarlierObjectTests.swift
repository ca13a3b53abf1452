import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds

@Suite("Objects that are already stored")
struct EarlierObjectTests {
  @Test("an immutable quantity may be spelled differently")
  func amounts() throws {
    var store = ObjectServer()
    let pod = store.post(
      json(
        #"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {"containers": [{"#
          + #""name": "c", "image": "i", "resources": {"limits": {"cpu": "1250m", "memory": "1Gi"}}}]}}"#
      )
    ).received
    func refusal(cpu: ByteString, memory: ByteString) -> Int? {
      let written = text(pod.json).replacing("1250m", with: cpu).replacing("1Gi", with: memory)
      let path = "/api/v1/namespaces/default/pods/p"
      return store.handle(.init(method: "PUT", path: path, body: Bytes(written.utf8))).refusal?.code
    }
    #expect(refusal(cpu: "1.251", memory: "1Gi") == 422)
    #expect(refusal(cpu: "1.250", memory: "1073741824") == nil)
  }

  @Test("a quota with scopes that match nothing can be updated, but not created")
  func quotas() throws {
    let schema = try #require(Schema.kubernetes.type(apiVersion: "v1", kind: "ResourceQuota"))
    func quota(_ scopes: ByteString, secrets: Int = 1) throws -> Value {
      try yaml(
        "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: n}, "
          + "spec: {hard: {secrets: '\(secrets)'}, scopes: [\(scopes)]}}")
    }
    func isRefused(_ new: Value, after old: Value?) -> Bool {
      ObjectRules.errors(in: new, replacing: old, .builtIn("resourcequotas"), schema)
        .contains { $0.field == "spec.scopes" }
    }
    let old = try quota("Terminating, Any")
    #expect(isRefused(old, after: nil))
    #expect(try !isRefused(quota("Terminating, Any", secrets: 2), after: old))
    #expect(try isRefused(quota("Terminating"), after: old))
  }

  @Test("a custom resource with an invalid date can be updated, but not created")
  func days() throws {
    var kinds = ResourceTable.kubernetes
    kinds.define(
      try yaml(
        """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: calls.a.example}
        spec:
          group: a.example
          scope: Namespaced
          names: {plural: calls, singular: call, kind: Call}
          versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, properties: {at: {type: string, format: date-time}}}}
        """))
    let type = try #require(kinds.type(apiVersion: "a.example/v1", kind: "Call"))
    let schema = try #require(kinds.schema.type(apiVersion: "a.example/v1", kind: "Call"))
    func isRefused(_ day: Int, after old: Int?) -> Bool {
      func call(_ day: Int) -> Value {
        json(
          #"{"apiVersion": "a.example/v1", "kind": "Call", "metadata": {"name": "c", "namespace": "n"}, "#
            + #""at": "2026-02-\#(day)T00:00:00Z"}"#)
      }
      return CustomObjectRules.errors(in: call(day), replacing: old.map(call), type, schema)
        .contains { $0.field == "at" }
    }
    #expect(isRefused(30, after: nil) && isRefused(30, after: 28) && isRefused(30, after: 31))
    #expect(!isRefused(30, after: 30))
  }
}
