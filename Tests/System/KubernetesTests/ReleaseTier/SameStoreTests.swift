import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Both APIs of a member serve the same objects.
@Suite(
  "etcd clients and Kubernetes clients share a store", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct SameStoreTests {
  private static func configuration(_ name: String, _ data: [String: String]) throws -> String {
    let object: [String: Any] = [
      "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": name, "namespace": "shop"],
      "data": data,
    ]
    return String(decoding: try JSONSerialization.data(withJSONObject: object), as: UTF8.self)
  }

  @Test(
    "while both write, both see the same objects at the same revisions, and nothing is lost")
  func both() async throws {
    let cluster = try await KubernetesCluster()
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
    let shared = try Self.configuration("shared", ["a": "0", "b": "0"])
    #expect(try await cluster.kubectl(["create", "-f", "-"], input: shared).code == 0)

    // Each API writes one field of the shared object, and objects of its own.
    async let throughKubernetes: Void = {
      for number in 1...10 {
        let own = try Self.configuration("kubectl-\(number)", ["n": "\(number)"])
        #expect(try await cluster.kubectl(["create", "-f", "-"], input: own).code == 0)
        let patch = #"{"data":{"a":"\#(number)"}}"#
        let words = ["-n", "shop", "patch", "configmap", "shared", "--type=merge", "-p", patch]
        #expect(try await cluster.kubectl(words).code == 0)
      }
    }()
    async let throughEtcd: Void = {
      for number in 1...10 {
        let own = try Self.configuration("keelsonctl-\(number)", ["n": "\(number)"])
        let field = try Self.configuration("shared", ["b": "\(number)"])
        let outcome = try await cluster.control(
          "keelsonctl", ["apply", "-f", "-"], input: own + "\n---\n" + field)
        #expect(outcome.code == 0, "\(outcome.errors)")
      }
    }()
    _ = try await (throughKubernetes, throughEtcd)

    let columns =
      "custom-columns=:.metadata.name,:.metadata.resourceVersion,:.data.n,:.data.a,:.data.b"
    let words = ["get", "configmaps", "-n", "shop", "--no-headers", "-o", columns]
    let here = try await cluster.kubectl(words)
    let there = try await cluster.control("keelsonctl", ["kube"] + words)
    func fields(_ text: String) -> [[Substring]] {
      text.split(separator: "\n").map { $0.split(separator: " ") }
    }
    #expect(fields(here.output).count >= 21, "\(here)")
    #expect(fields(here.output) == fields(there.output))
    let last = try await cluster.kubectl([
      "-n", "shop", "get", "configmap", "shared", "-o", "jsonpath={.data.a} {.data.b}",
    ])
    #expect(last.output == "10 10")
  }

  /// The first line that `kubectl apply` or `keelsonctl apply` prints about a manifest.
  private static func apply(
    _ text: String, by program: String, _ cluster: KubernetesCluster
  ) async throws -> Substring {
    let words = ["apply", "-f", "-"]
    let outcome =
      program == "kubectl"
      ? try await cluster.kubectl(words, input: text)
      : try await cluster.control(program, words, input: text)
    #expect(outcome.code == 0, "\(outcome.errors)")
    return outcome.output.split(separator: "\n").first ?? ""
  }

  /// Returns a deployment as a program prints it, with its managedFields.
  private static func deployment(
    _ name: String, by program: String, _ cluster: KubernetesCluster
  ) async throws -> NSMutableDictionary {
    let words = ["get", "deployment", name, "-n", "shop", "-o", "json", "--show-managed-fields"]
    let outcome =
      program == "kubectl"
      ? try await cluster.kubectl(words) : try await cluster.control(program, ["kube"] + words)
    let object = try JSONSerialization.jsonObject(
      with: Data(outcome.output.utf8), options: [.mutableContainers])
    return try #require(object as? NSMutableDictionary, "\(outcome)")
  }

  @Test("an object that both programs apply and change is the same, whichever goes first")
  func turns() async throws {
    let cluster = try await KubernetesCluster()
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
    func manifest(_ name: String, image: String, labels: String) -> String {
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: \(name), namespace: shop, labels: {\(labels)}}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec: {containers: [{name: c, image: "\(image)", ports: [{containerPort: 80}]}]}

      """
    }
    var ends: [NSDictionary] = []
    for programs in [["kubectl", "keelsonctl"], ["keelsonctl", "kubectl"]] {
      let name = programs[0]
      let title = "deployment.apps/\(name)"
      let old = manifest(name, image: "i:1", labels: "a: one, b: two")
      #expect(try await Self.apply(old, by: programs[0], cluster) == "\(title) created")
      #expect(try await Self.apply(old, by: programs[1], cluster) == "\(title) unchanged")
      // Another manager's fields stay, and those dropped from the manifest are removed.
      let words = ["-n", "shop", "scale", "deployment", name, "--replicas=3"]
      #expect(try await cluster.kubectl(words).code == 0)
      let new = manifest(name, image: "i:2", labels: "a: one")
      #expect(try await Self.apply(new, by: programs[1], cluster) == "\(title) configured")
      #expect(try await Self.apply(new, by: programs[0], cluster) == "\(title) unchanged")
      let end = try await Self.deployment(name, by: "kubectl", cluster)
      #expect(end == (try await Self.deployment(name, by: "keelsonctl", cluster)))
      var metadata = try #require(end["metadata"] as? [String: Any])
      #expect(metadata["labels"] as? [String: String] == ["a": "one"])
      #expect((end["spec"] as? NSDictionary)?["replicas"] as? Int == 3)
      // These fields differ between any two objects.
      for field in ["name", "uid", "resourceVersion", "creationTimestamp", "annotations"] {
        metadata[field] = nil
      }
      metadata["managedFields"] = (metadata["managedFields"] as? [[String: Any]] ?? []).map {
        $0.filter { $0.key != "time" }
      }
      end["metadata"] = metadata
      ends.append(end)
    }
    #expect(ends[0] == ends[1])
  }

  @Test("a watch on one API sees writes made through the other")
  func watched() async throws {
    let cluster = try await KubernetesCluster()
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
    let watch = try cluster.start([
      "-n", "shop", "get", "configmap", "--field-selector=metadata.name=one", "--watch",
      "--output-watch-events", "-o", "jsonpath={.type} {.object.data.n};",
    ])
    defer { watch.kill() }
    for number in 1...2 {
      let text = try Self.configuration("one", ["n": "\(number)"])
      let outcome = try await cluster.control("keelsonctl", ["apply", "-f", "-"], input: text)
      #expect(outcome.code == 0, "\(outcome.errors)")
      #expect(try await watch.wait(seconds: 30) { $0.output.hasSuffix(" \(number);") })
    }
    let key = "/registry/configmaps/shop/one"
    #expect(try await cluster.control("etcdctl", ["del", key]).output == "1\n")
    let told = "MODIFIED 2;DELETED 2;"
    #expect(try await watch.wait(seconds: 30) { $0.output.hasSuffix(told) }, "\(watch.output)")
  }

  @Test(
    "services created at three members concurrently get unique ClusterIPs and NodePorts")
  func addresses() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for member in 0..<3 {
        group.addTask {
          let manifest = (1...20).map { number in
            """
            {apiVersion: v1, kind: Service, metadata: {name: s\(member)-\(number), namespace: shop},
             spec: {type: NodePort, ports: [{port: 80}]}}
            """
          }.joined(separator: "\n---\n")
          let outcome = try await cluster.kubectl(
            ["create", "-f", "-"], input: manifest, member: member)
          #expect(outcome.code == 0, "\(outcome.errors)")
        }
      }
      try await group.waitForAll()
    }
    let path = "jsonpath={range .items[*]}{.spec.clusterIP} {.spec.ports[0].nodePort};{end}"
    let found = try await cluster.kubectl(["-n", "shop", "get", "services", "-o", path], member: 2)
    let pairs = found.output.split(separator: ";").map { $0.split(separator: " ") }
    #expect(pairs.count == 60)
    #expect(Set(pairs.map(\.first)).count == 60)
    #expect(Set(pairs.map(\.last)).count == 60)
  }
}
