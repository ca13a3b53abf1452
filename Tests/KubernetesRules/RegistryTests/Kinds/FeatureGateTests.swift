import KeelsonPrimitives
import KeelsonTakeoverPreflight
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonSerialization

@Suite("Feature gates")
struct FeatureGateTests {
  private static func pod(_ spec: ByteString, container: ByteString = "") throws -> Value {
    try yaml(
      """
      {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default},
       spec: {automountServiceAccountToken: false, containers: [{name: c, image: i, \(container)}], \(spec)}}
      """)
  }

  private static let volumes = """
    volumes: [{name: a, emptyDir: {mode: 448}},
      {name: b, projected: {sources: [{clusterTrustBundle: {name: ca, path: ca.pem}}]}}]
    """

  @Test("the newest release is that of the schema")
  func newest() { #expect(Schema.release.hasPrefix("\(KubernetesRelease.newest).")) }

  @Test("a new object loses the fields of gates that are off, and keeps the others")
  func dropped() throws {
    var server = ObjectServer()
    let outcome = server.post(
      try Self.pod(Self.volumes, container: "lifecycle: {stopSignal: SIGINT}"))
    let volumes = outcome.received.list("spec", "volumes")
    #expect(outcome.warnings == [])
    #expect(outcome.received.list("spec", "containers").map { $0["lifecycle"] } == [nil])
    #expect(volumes.first?["emptyDir"] == .emptyObject)
    #expect(
      volumes.last?.list("projected", "sources").first?[path: "clusterTrustBundle", "name"] == "ca")
  }

  @Test("the previous release does not know the new fields, kinds and values")
  func previous() throws {
    var server = ObjectServer()
    server.settings.release = .v1dot36
    let pod = try Self.pod(Self.volumes)
    let refusal = server.post(pod, parameters: "?fieldValidation=Strict").refusal
    #expect(
      refusal?.message.contains("spec.volumes[0].emptyDir.mode: Forbidden: unknown field") == true)

    let outcome = server.post(pod)
    #expect(outcome.warnings.first == #"unknown field "spec.volumes[0].emptyDir.mode""#)
    #expect(
      outcome.received.list("spec", "volumes").last?.list("projected", "sources") == [.emptyObject])

    for (gate, text) in [
      (
        "DRADeviceTaintRules",
        "resource.k8s.io/v1, kind: DeviceTaintRule, spec: {taint: {key: a, effect: None}}"
      ),
      (
        "HPAScaleToZero",
        """
        autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {minReplicas: 0, maxReplicas: 1,
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a},
          metrics: [{type: External, external: {metric: {name: a}, target: {type: Value, value: 1}}}]}
        """
      ),
    ] {
      let object = try yaml("{metadata: {name: a}, apiVersion: \(text)}")
      server.settings.release = .v1dot36
      #expect(server.post(object).refusal?.message.contains("feature gate \(gate)") == true)
      server.settings.release = .newest
      #expect(server.post(object).received[path: "metadata", "generation"] == 1)
    }
  }

  @Test("preflight names gated fields, CBOR, unknown versions and newer components")
  func preflight() throws {
    let node =
      #"{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n"}, "status": {"nodeInfo": {"kubeletVersion": "v1.38.0"}}}"#
    let values: [(ByteString, Bytes)] = [
      ("pods/default/p", try Self.pod(Self.volumes).json),
      ("example.test/cups/a", [0xd9, 0xd9, 0xf7, 0xa0]),
      ("deployments/default/d", Bytes(#"{"apiVersion": "apps/v2", "kind": "Deployment"}"#.utf8)),
      ("secrets/default/short", [1]),
      ("minions/n", Bytes(node.utf8)),
    ]
    var preflight = Preflight()
    for (key, value) in values {
      preflight.add(
        StoredRecord(key: Bytes("/registry/\(key)".utf8), value: value, modRevision: Revision(2)))
    }
    #expect(
      preflight.findings.filter { $0.severity != .note }.flatMap(\.examples) == [
        "/registry/example.test/cups/a", "/registry/deployments/default/d (apps/v2)",
        "/registry/secrets/default/short", "the kubelet of n (v1.38.0)",
        "/registry/pods/default/p (EmptyDirVolumeMode)",
      ])
  }
}
