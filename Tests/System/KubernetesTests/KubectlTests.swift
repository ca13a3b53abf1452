import Foundation
import KeelsonProcessHarness
import Testing

/// The real kubectl against a member, without any other part of Kubernetes.
@Suite(
  "kubectl works with the Kubernetes API",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct KubectlTests {
  private static let manifest = """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings, labels: {app: web}}
    data: {color: blue}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web, labels: {app: web}}
    spec:
      replicas: 2
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec: {containers: [{name: web, image: "registry.example/web:1"}]}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec: {selector: {app: web}, ports: [{port: 80}]}

    """

  /// A namespace in which the test runs kubectl.
  private struct Shop {
    let cluster: KubernetesCluster
    let manifest: String

    init() async throws {
      cluster = try await KubernetesCluster()
      manifest = try cluster.write("shop.yaml", KubectlTests.manifest)
      try await check("create namespace shop", prints: "namespace/shop created\n")
    }

    /// Runs a command, and compares its output with the expected one.
    /// - Parameter words: further arguments, which may contain spaces.
    func check(
      _ command: String, _ words: [String] = [], prints output: String, editor: String = "false",
      location: SourceLocation = #_sourceLocation
    ) async throws {
      let found = try await run(command, words, editor: editor)
      #expect(found.code == 0, "\(command): \(found.errors)", sourceLocation: location)
      #expect(found.output == output, "\(command)", sourceLocation: location)
    }

    func run(
      _ command: String, _ words: [String] = [], input: String = "", editor: String = "false"
    ) async throws -> Finished {
      try await cluster.kubectl(
        ["-n", "shop"] + command.split(separator: " ").map(String.init) + words, input: input,
        editor: editor)
    }
  }

  @Test("objects are applied, read, changed, diffed, awaited and deleted")
  func afternoon() async throws {
    let shop = try await Shop()
    let names = ["configmap/settings", "deployment.apps/web", "service/web"]
    func all(_ end: String) -> String { names.map { "\($0) \(end)\n" }.joined() }
    try await shop.check("apply -f", [shop.manifest], prints: all("created"))
    try await shop.check("apply -f", [shop.manifest], prints: all("unchanged"))
    try await read(shop)
    try await change(shop)
    try await applyOnServer(shop)

    let difference = try await shop.run("diff -f", [shop.manifest])
    #expect(difference.code == 1, "\(difference.errors)")
    for line in ["-  replicas: 4", "+  replicas: 2", "-  color: red", "+  color: blue"] {
      #expect(difference.output.split(separator: "\n").contains(Substring(line)), "\(line)")
    }
    try await follow(shop)
    try await shop.check(
      "delete -f", [shop.manifest],
      prints: """
        configmap "settings" deleted from shop namespace
        deployment.apps "web" deleted from shop namespace
        service "web" deleted from shop namespace

        """)
    let gone = try await shop.run("get configmap settings")
    #expect(gone.errors == "Error from server (NotFound): configmaps \"settings\" not found\n")
  }

  private func read(_ shop: Shop) async throws {
    try await shop.check(
      "get configmap,deployment -l app=web -o name",
      prints: "configmap/settings\ndeployment.apps/web\n")
    try await shop.check(
      "get deployment web", ["-o", #"jsonpath={.spec.replicas} {.metadata.generation}"#],
      prints: "2 1")
    try await shop.check(
      "get deployment web", ["-o", "go-template={{.kind}}"], prints: "Deployment")
    try await shop.check(
      "get configmaps -l app=web -o custom-columns=NAME:.metadata.name,COLOR:.data.color",
      prints: "NAME       COLOR\nsettings   blue\n")
    let row = try await shop.run("get deployment web -o wide --no-headers").output
    let cells = row.split { " \n".contains($0) }
    #expect(cells.prefix(4) == ["web", "0/2", "0", "0"], "\(row)")
    #expect(cells.suffix(3) == ["web", "registry.example/web:1", "app=web"], "\(row)")
    let yaml = try await shop.run("get configmap settings -o yaml").output
    #expect(yaml.hasPrefix("apiVersion: v1\ndata:\n  color: blue\nkind: ConfigMap\nmetadata:\n"))
    let json = try await shop.run("get configmaps -o json").output
    let list = try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [String: Any]
    #expect((list?["items"] as? [Any])?.isEmpty == false)

    let description = try await shop.run("describe deployment web").output
    #expect(description.contains("Replicas:               2 desired | 0 updated | 0 total"))
    let address = try await shop.run("describe service web").output
    #expect(
      address.firstMatch(of: /IP: +10\.(9[6-9]|1[01][0-9])\.[0-9]+\.[0-9]+\n/) != nil, "\(address)")
    let explanation = try await shop.run("explain deployment.spec.replicas").output
    #expect(explanation.contains("FIELD: replicas <integer>"), "\(explanation)")
    #expect(explanation.contains("    How many pods are to run.\n"), "\(explanation)")
  }

  private func change(_ shop: Shop) async throws {
    let editor = try shop.cluster.write(
      "editor", "#!/bin/sh\nsed -i 's/color: blue/color: green/' \"$1\"\n", isProgram: true)
    try await shop.check(
      "edit configmap settings", prints: "configmap/settings edited\n", editor: editor)
    try await shop.check(
      "patch deployment web -p", [#"{"spec":{"replicas":3}}"#],
      prints: "deployment.apps/web patched\n")
    try await shop.check(
      "label configmap settings tier=front", prints: "configmap/settings labeled\n")
    try await shop.check(
      "annotate configmap settings", ["note=a & b"], prints: "configmap/settings annotated\n")
    try await shop.check(
      "scale deployment web --replicas=4", prints: "deployment.apps/web scaled\n")
    try await shop.check(
      "set image deployment/web web=registry.example/web:2",
      prints: "deployment.apps/web image updated\n")
    try await shop.check(
      "get deployment web",
      ["-o", "jsonpath={.spec.replicas} {.spec.template.spec.containers[0].image}"],
      prints: "4 registry.example/web:2")
    try await shop.check(
      "get configmap settings",
      ["-o", "jsonpath={.data.color} {.metadata.labels.tier} {.metadata.annotations.note}"],
      prints: "green front a & b")
  }

  private func applyOnServer(_ shop: Shop) async throws {
    let wanted = try shop.cluster.write(
      "red.yaml",
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}")
    let command = "apply --server-side --field-manager=painter -f"
    let conflict = try await shop.run(command, [wanted])
    #expect(conflict.code == 1)
    #expect(
      conflict.errors.hasPrefix(
        "error: Apply failed with 1 conflict: conflict with \"kubectl-edit\" using v1: .data.color\n"
      ),
      "\(conflict.errors)")
    try await shop.check(
      command, [wanted, "--force-conflicts"], prints: "configmap/settings serverside-applied\n")
  }

  /// Waits for a change, and watches it happen.
  private func follow(_ shop: Shop) async throws {
    let watch = try shop.cluster.start([
      "-n", "shop", "get", "configmap", "settings", "--watch", "-o", "jsonpath={.data.color};",
    ])
    defer { watch.kill() }
    #expect(try await watch.wait(seconds: 30) { $0.output == "red;" }, "\(watch.output)")
    async let wait = shop.run(
      "wait configmap/settings --timeout=60s", ["--for=jsonpath={.data.color}=black"])
    try await shop.check(
      "patch configmap settings --type=merge -p", [#"{"data":{"color":"black"}}"#],
      prints: "configmap/settings patched\n")
    #expect(try await wait.output == "configmap/settings condition met\n")
    #expect(try await watch.wait(seconds: 30) { $0.output == "red;black;" }, "\(watch.output)")
  }

  @Test("the administrator may do everything, and an impersonated user only what that user may")
  func administrator() async throws {
    let cluster = try await KubernetesCluster()
    let identity = try await cluster.kubectl([
      "auth", "whoami", "-o", "jsonpath={.status.userInfo}",
    ])
    #expect(
      identity.output.replacing(/SHA256=[0-9a-f]{64}/, with: "")
        == #"{"extra":{"authentication.kubernetes.io/credential-id":["X509"]},"#
        + #""groups":["system:masters","system:authenticated"],"username":"kubernetes-admin"}"#)
    #expect(try await cluster.kubectl(["auth", "can-i", "delete", "nodes"]).output == "yes\n")
    let other = try await cluster.kubectl(["get", "namespaces", "--as", "somebody"])
    #expect(
      other.errors
        == "Error from server (Forbidden): namespaces is forbidden: User \"somebody\" cannot list "
        + "resource \"namespaces\" in API group \"\" at the cluster scope\n")
  }
}
