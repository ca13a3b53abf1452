import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// A real kube-apiserver and the members that are its store, which serve the same objects.
@Suite(
  "a kube-apiserver and the members of its store", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct SharedServerTests {
  private static func services(_ name: String, count: Int = 15) -> String {
    (1...count).map { number in
      """
      {apiVersion: v1, kind: Service, metadata: {name: \(name)-\(number), namespace: shop},
       spec: {type: NodePort, ports: [{port: 80}]}}
      """
    }.joined(separator: "\n---\n")
  }

  @Test(
    "allocate a unique ClusterIP and NodePort to each service, and see each other's releases")
  func addresses() async throws {
    let cluster = try await KubernetesCluster()
    let server = try await APIServer(on: cluster)
    #expect(try await server.kubectl(["create", "namespace", "shop"]).code == 0)
    let create = ["create", "-f", "-"]
    async let there = server.kubectl(create, input: Self.services("there"))
    async let here = cluster.kubectl(create, input: Self.services("here"))
    async let applied = cluster.control(
      "keelsonctl", ["apply", "-f", "-"], input: Self.services("applied"))
    for outcome in try await [there, here, applied] {
      #expect(outcome.code == 0, "\(outcome.errors)")
    }
    let path = "jsonpath={range .items[*]}{.spec.clusterIP} {.spec.ports[0].nodePort};{end}"
    let found = try await server.kubectl(["-n", "shop", "get", "services", "-o", path])
    let pairs = found.output.split(separator: ";").map { $0.split(separator: " ") }
    #expect(pairs.count == 45 && pairs.allSatisfy { $0.count == 2 }, "\(found)")
    #expect(Set(pairs.map(\.first)).count == 45)
    #expect(Set(pairs.map(\.last)).count == 45)

    // A ClusterIP that one releases, the other can allocate at once. It learns of NodePorts later, as from another
    // kube-apiserver.
    let old = try #require(pairs.first)
    let words = ["-n", "shop", "delete", "services", "--all"]
    #expect(try await cluster.kubectl(words).code == 0)
    let again = """
      {apiVersion: v1, kind: Service, metadata: {name: again, namespace: shop},
       spec: {clusterIP: \(old[0]), ports: [{port: 80}]}}
      """
    let outcome = try await server.kubectl(create, input: again)
    #expect(outcome.code == 0, "\(outcome.errors)")
    let names = ["get", "ipaddresses", "-o", "jsonpath={.items[*].metadata.name}"]
    let addresses = try await server.kubectl(names).output.split(separator: " ")
    // The kube-apiserver may just have repaired an allocation that it learned of too late.
    #expect(addresses.contains(old[0]) && addresses.count < 10, "\(addresses)")
  }

  @Test("serve the same objects and kinds, also after the member was killed")
  func objects() async throws {
    let cluster = try await KubernetesCluster()
    let server = try await APIServer(on: cluster)
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
    let definition = GadgetDefinition.text(
      """
      versions:
      - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
          spec: {type: object, properties: {size: {type: integer, default: 3}}}}}}}
      """)
    #expect(try await cluster.kubectl(["create", "-f", "-"], input: definition).code == 0)
    let isServed = try await server.kubectl([
      "wait", "--for=condition=Established", "crd/gadgets.shop.example", "--timeout=30s",
    ])
    #expect(isServed.code == 0, "\(isServed.errors)")
    let watch = try cluster.start([
      "-n", "shop", "get", "gadgets", "--watch", "-o", "jsonpath={.metadata.name}={.spec.size};",
    ])
    defer { watch.kill() }
    func gadget(_ name: String) -> String {
      "{apiVersion: shop.example/v1, kind: Gadget, metadata: {name: \(name), namespace: shop}, spec: {}}"
    }
    // The server may serve the kind a moment later than its CRD.
    var errors = ""
    try await waitUntil("the kube-apiserver to create a gadget: \(errors)") {
      let created = try await server.kubectl(["create", "-f", "-"], input: gadget("one"))
      errors = created.errors
      return created.code == 0
    }
    #expect(try await watch.wait(seconds: 30) { $0.output.contains("one=3;") })

    try await cluster.restart(by: SIGKILL)
    let second = try await cluster.kubectl(["create", "-f", "-"], input: gadget("two"))
    #expect(second.code == 0, "\(second.errors)")
    let words = ["-n", "shop", "get", "gadgets", "-o", "json", "--show-managed-fields"]
    // The kube-apiserver reconnects within seconds.
    let there: Finished = try await eventually("the kube-apiserver to reconnect", seconds: 60) {
      let listed = try await server.kubectl(words)
      return listed.output.contains(#""name": "two""#) ? listed : nil
    }
    #expect(there.output == (try await cluster.kubectl(words).output))
  }
}
