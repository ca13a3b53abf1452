import Foundation
import KeelsonProcessHarness
import Testing

/// Admission and conversion webhooks, with a real kubectl.
@Suite(
  "admission and conversion webhooks",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct WebhookTests {
  /// A cluster with the namespace `shop`, and a webhook server.
  private struct Shop {
    let cluster: KubernetesCluster
    let program: ChildProcess
    /// The webhook server's port.
    let port: String
    /// The webhook server's certificate.
    let bundle: String

    init() async throws {
      cluster = try await KubernetesCluster()
      let file = cluster.folder.path + "/webhook.pem"
      program = try cluster.startPython("mocks/admission_webhook.py", [file])
      let isReady = try await program.wait(seconds: 60) { $0.output.hasSuffix("\n") }
      guard isReady else { throw HarnessError(program.errors) }
      port = String(program.output.dropLast())
      bundle = try Data(contentsOf: URL(filePath: file)).base64EncodedString()
      try await check("create namespace shop", prints: "namespace/shop created\n")
    }

    /// Registers a webhook for new objects in the namespace.
    /// - Parameter client: its client configuration, in YAML.
    /// - Parameter more: an additional field of the webhook.
    func register(
      _ name: String, about resource: String, at client: String, _ more: String = "",
      changes: Bool = false
    ) async throws {
      let kind = changes ? "MutatingWebhookConfiguration" : "ValidatingWebhookConfiguration"
      let configuration = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: \(kind)
        metadata: {name: \(name)}
        webhooks:
        - name: \(name).shop.example
          clientConfig: {\(client), caBundle: \(bundle)}
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [\(resource)]}]
          namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}
          sideEffects: None
          admissionReviewVersions: [v1]
          \(more)
        """
      try await check(
        "create -f -", input: configuration,
        prints: "\(kind.lowercased()).admissionregistration.k8s.io/\(name) created\n")
    }

    /// Runs a command, and compares its output with the expected one.
    func check(
      _ command: String, _ words: [String] = [], input: String = "", prints output: String,
      warns warning: String = "", location: SourceLocation = #_sourceLocation
    ) async throws {
      let found = try await run(command, words, input: input)
      #expect(found.code == 0, "\(command): \(found.errors)", sourceLocation: location)
      #expect(found.output == output, "\(command)", sourceLocation: location)
      #expect(found.errors == warning, "\(command)", sourceLocation: location)
    }

    /// Runs a command that must be rejected, and returns the error message.
    func refusal(_ command: String) async throws -> String {
      let found = try await run(command)
      #expect(found.code == 1, "\(command): \(found.output)")
      return found.errors
    }

    func run(_ command: String, _ words: [String] = [], input: String = "") async throws -> Finished
    {
      try await cluster.kubectl(
        ["-n", "shop"] + command.split(separator: " ").map(String.init) + words, input: input)
    }
  }

  @Test("one adds a label, one denies, one is down, and one is slow")
  func afternoon() async throws {
    let shop = try await Shop()
    defer { shop.program.kill() }
    let program = "https://127.0.0.1:\(shop.port)"

    // The first webhook is addressed through a service.
    try await shop.check(
      "create service externalname hook --external-name localhost", prints: "service/hook created\n"
    )
    try await shop.register(
      "label", about: "configmaps",
      at: "service: {namespace: shop, name: hook, path: /label, port: \(shop.port)}", changes: true)
    try await shop.register("colors", about: "configmaps", at: "url: \"\(program)/colors\"")
    try await shop.check(
      "create configmap blue --from-literal=color=blue", prints: "configmap/blue created\n")
    try await shop.check(
      "get configmap blue -o jsonpath={.metadata.labels.team}", prints: "shop")
    try await shop.check(
      "create configmap green --from-literal=color=green", prints: "configmap/green created\n",
      warns: "Warning: green is nearly sold out\n")
    let denial = try await shop.refusal("create configmap red --from-literal=color=red")
    #expect(
      denial.hasSuffix(
        "admission webhook \"colors.shop.example\" denied the request: red is sold out\n"),
      "\(denial)")

    try await failures(shop)
    try await patience(shop, program)
  }

  @Test("one converts objects between the versions that clients request")
  func conversion() async throws {
    let shop = try await Shop()
    defer { shop.program.kill() }
    func version(_ name: String, _ field: String, isStored: Bool) -> String {
      "- {name: \(name), served: true, storage: \(isStored), schema: {openAPIV3Schema: {type: object, "
        + "properties: {spec: {type: object, properties: {\(field)}}}}}}"
    }
    let definition = GadgetDefinition.text(
      """
      conversion:
        strategy: Webhook
        webhook:
          conversionReviewVersions: [v1]
          clientConfig: {url: "https://127.0.0.1:\(shop.port)/convert", caBundle: \(shop.bundle)}
      versions:
      \(version("v1", "size: {type: string}", isStored: false))
      \(version("v2", "amount: {type: integer}", isStored: true))
      """)
    try await shop.check(
      "apply -f -", input: definition,
      prints: "customresourcedefinition.apiextensions.k8s.io/gadgets.shop.example created\n")
    for (amount, result) in [(3, "created"), (5, "configured"), (5, "unchanged")] {
      let gadget = """
        {apiVersion: shop.example/v1, kind: Gadget, metadata: {name: g}, spec: {size: \(amount) ml}}
        """
      try await shop.check(
        "apply -f -", input: gadget, prints: "gadget.shop.example/g \(result)\n")
      try await shop.check(
        "get gadgets.v2.shop.example g -o jsonpath={.spec.amount}", prints: "\(amount)")
    }
    try await shop.check(
      "get gadgets.v1.shop.example -o jsonpath={.items[0].spec.size}", prints: "5 ml")
  }

  /// Tests a webhook whose address has no listener.
  private func failures(_ shop: Shop) async throws {
    let address = "127.0.0.1:\(LoopbackPorts.next())"
    try await shop.register("down", about: "secrets", at: "url: \"https://\(address)\"")
    let failure = try await shop.refusal("create secret generic key --from-literal=a=b")
    #expect(
      failure.hasSuffix(
        "Internal error occurred: failed calling webhook \"down.shop.example\": failed to call "
          + "webhook: Post \"https://\(address)/?timeout=10s\": dial tcp \(address): connect: "
          + "connection refused\n"), "\(failure)")
    try await shop.check(
      "patch validatingwebhookconfiguration down --type=json -p",
      [#"[{"op": "replace", "path": "/webhooks/0/failurePolicy", "value": "Ignore"}]"#],
      prints: "validatingwebhookconfiguration.admissionregistration.k8s.io/down patched\n")
    try await shop.check(
      "create secret generic key --from-literal=a=b", prints: "secret/key created\n")
  }

  /// Tests that a slow webhook does not block other requests, and times out.
  private func patience(_ shop: Shop, _ program: String) async throws {
    try await shop.register(
      "patient", about: "serviceaccounts", at: "url: \"\(program)/patient\"", "timeoutSeconds: 30")
    let waiting = try shop.cluster.start(["-n", "shop", "create", "serviceaccount", "robot"])
    defer { waiting.kill() }
    #expect(try await shop.program.wait(seconds: 30) { $0.output.hasSuffix("waiting\n") })
    try await shop.check("create configmap other", prints: "configmap/other created\n")
    #expect(try await waiting.wait(seconds: 30) == 0, "\(waiting.errors)")
    #expect(waiting.output == "serviceaccount/robot created\n")

    try await shop.register(
      "late", about: "limitranges", at: "url: \"\(program)/late\"", "timeoutSeconds: 1")
    let limits = """
      {apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [
        {type: Pod, max: {cpu: "1"}}]}}
      """
    let failure = try await shop.run("create -f -", input: limits)
    #expect(
      failure.errors.hasSuffix(
        "failed to call webhook: Post \"\(program)/late?timeout=1s\": context deadline exceeded\n"),
      "\(failure)")
  }
}
