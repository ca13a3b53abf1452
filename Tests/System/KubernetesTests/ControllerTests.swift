import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// What happens to objects after the response, without a kube-controller-manager.
@Suite(
  "the members' built-in controllers",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ControllerTests {
  private static func owned(_ name: String, by owner: String, _ uid: String) -> String {
    """
    {apiVersion: v1, kind: ConfigMap, metadata: {name: \(name), ownerReferences: [
      {apiVersion: v1, kind: ConfigMap, name: \(owner), uid: \(uid), blockOwnerDeletion: true}]}}
    """
  }

  private static let definition = """
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: boats.example.org}
    spec:
      group: example.org
      scope: Namespaced
      names: {plural: boats, singular: boat, kind: Boat}
      versions:
      - name: v1
        served: true
        storage: true
        schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {
          length: {type: integer}}}}}}

    """

  /// Runs kubectl, and expects it to succeed.
  private func run(
    _ cluster: KubernetesCluster, _ command: String, input: String = "", member: Int = 0,
    location: SourceLocation = #_sourceLocation
  ) async throws -> String {
    let found = try await cluster.kubectl(
      command.split(separator: " ").map(String.init), input: input, member: member)
    #expect(found.code == 0, "\(command): \(found.errors)", sourceLocation: location)
    return found.output
  }

  @Test("a new cluster has its namespaces, service accounts and certificates when it is ready")
  func beginning() async throws {
    let cluster = try await KubernetesCluster()
    let namespaces = try await run(cluster, "get namespaces -o name")
    #expect(
      namespaces
        == ["default", "kube-node-lease", "kube-public", "kube-system"].map { "namespace/\($0)\n" }
        .joined())
    #expect(
      try await run(cluster, "create -f -", input: Self.owned("free", by: "nobody", "none"))
        == "configmap/free created\n")
    _ = try await run(cluster, "wait --for=create serviceaccount/default --timeout=30s")
    _ = try await run(cluster, "wait --for=create configmap/kube-root-ca.crt --timeout=30s")
    _ = try await run(cluster, "wait --for=delete configmap/free --timeout=30s")
    let address = try await run(cluster, "get service kubernetes -o jsonpath={.spec.clusterIP}")
    #expect(address == "10.96.0.1")
  }

  @Test(
    "dependents of a deleted owner are deleted in the background or foreground, or orphaned",
    .release)
  func dependents() async throws {
    let cluster = try await KubernetesCluster()
    for cascade in ["background", "foreground", "orphan"] {
      _ = try await run(cluster, "create configmap owner")
      let uid = try await run(cluster, "get configmap owner -o jsonpath={.metadata.uid}")
      _ = try await run(cluster, "create -f -", input: Self.owned("part", by: "owner", uid))
      _ = try await run(cluster, "delete configmap owner --cascade=\(cascade)")
      if cascade != "orphan" {
        _ = try await run(cluster, "wait --for=delete configmap/part --timeout=30s")
        continue
      }
      let owners = try await run(
        cluster, "get configmap part -o jsonpath={.metadata.ownerReferences}")
      #expect(owners == "")
    }
  }

  @Test("a CRD is served once it is established, and its custom resources are deleted with it")
  func definition() async throws {
    let cluster = try await KubernetesCluster()
    _ = try await run(cluster, "create -f -", input: Self.definition)
    _ = try await run(
      cluster, "wait --for=condition=Established crd/boats.example.org --timeout=30s")
    let boat = "{apiVersion: example.org/v1, kind: Boat, metadata: {name: tub}, spec: {length: 9}}"
    #expect(
      try await run(cluster, "create -f -", input: boat) == "boat.example.org/tub created\n")
    #expect(try await run(cluster, "get boats -o name") == "boat.example.org/tub\n")
    _ = try await run(cluster, "delete crd boats.example.org --timeout=30s")
    let rest = try await cluster.control(
      "etcdctl", ["get", "--prefix", "/registry/example.org/", "--keys-only"])
    #expect(rest.output == "")
  }

  @Test("a namespace is deleted with all its content, even if the leader fails meanwhile", .release)
  func namespaceAndLeader() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    _ = try await run(cluster, "create namespace crowd")
    let maps = (0..<300).map {
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: c\($0), namespace: crowd}}"
    }
    _ = try await run(cluster, "create -f -", input: maps.joined(separator: "\n---\n"))
    let leader = try await cluster.leader()
    let others = (0..<3).filter { $0 != leader }
    _ = try await run(cluster, "delete namespace crowd --wait=false", member: others[0])
    cluster.kill(member: leader)
    _ = try await run(
      cluster, "wait --for=delete namespace/crowd --timeout=60s", member: others[1])
    let rest = try await cluster.control(
      "etcdctl",
      ["get", "--prefix", "/registry/configmaps/crowd/", "--count-only", "-w", "fields"],
      member: others[0])
    #expect(rest.output.contains("\"Count\" : 0"), "\(rest)")
  }

  @Test("a quota holds under concurrent requests to all members, and reports its usage")
  func quota() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    _ = try await run(cluster, "create quota few --hard=secrets=5")
    func create(onMember member: Int) async throws -> (output: String, errors: String) {
      let secrets = (0..<5).map {
        "{apiVersion: v1, kind: Secret, metadata: {name: s\(member)\($0)}}"
      }
      let found = try await cluster.kubectl(
        ["create", "-f", "-"], input: secrets.joined(separator: "\n---\n"), member: member)
      return (found.output, found.errors)
    }
    async let first = create(onMember: 0)
    async let second = create(onMember: 1)
    async let third = create(onMember: 2)
    let responses = try await [first, second, third]
    let created = responses.map(\.output).joined().split(separator: "\n")
    let refused = responses.map(\.errors).joined().split(separator: "\n")
    #expect(created.count == 5 && refused.count == 10, "\(responses)")
    let reason = "exceeded quota: few, requested: secrets=1, used: secrets=5, limited: secrets=5"
    #expect(refused.allSatisfy { $0.contains(reason) }, "\(responses)")
    let description = try await run(cluster, "describe quota few")
    #expect(description.contains(/\nsecrets +5 +5\n/), "\(description)")
  }

  @Test("a disabled controller leaves its work to others")
  func selection() async throws {
    let cluster = try await KubernetesCluster(flags: ["--kube-controllers=-namespace"])
    _ = try await run(cluster, "create namespace left")
    _ = try await run(cluster, "delete namespace left --wait=false")
    _ = try await run(cluster, "create namespace other")
    // The service account controller runs after the namespace controller.
    _ = try await run(cluster, "-n other wait --for=create serviceaccount/default --timeout=30s")
    let phase = try await run(cluster, "get namespace left -o jsonpath={.status.phase}")
    #expect(phase == "Terminating")
  }
}
