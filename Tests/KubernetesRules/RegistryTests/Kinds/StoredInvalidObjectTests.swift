import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("Objects that were stored under laxer rules")
struct StoredInvalidObjectTests {
  @Test("stay readable and deletable, and accept updates that leave the offending field alone")
  func ratcheting() throws {
    var cluster = try ControlledCluster()
    let created = try cluster.create(
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: default}
      spec:
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: a}]}}
      """)
    let path = ["spec", "template", "spec", "securityContext", "sysctls"]
    let sysctls = try Value(json: Bytes(#"[{"name": "no sysctl", "value": "1"}]"#.utf8))
    cluster.store.put(
      Bytes("/registry/deployments/default/web".utf8), created.with(path: path[...], sysctls).json)

    try cluster.patch(created, #"{"metadata": {"labels": {"a": "b"}}, "spec": {"replicas": 3}}"#)
    let updated = try #require(try cluster.get(created))
    #expect(updated.value(at: path) == sysctls && updated.number("spec", "replicas") == 3)
    for change in [
      #"{"spec": {"replicas": -1}}"#,
      #"{"spec": {"template": {"spec": {"securityContext": {"sysctls": [{"name": "nor this"}]}}}}}"#,
    ] {
      #expect(#expect(throws: APIError.self) { try cluster.patch(created, change) }?.code == 422)
    }
    try cluster.delete(created)
    #expect(try cluster.get(created) == nil)
  }
}
