internal import KeelsonAPIMachinery
internal import KeelsonAuthors
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
package import KeelsonPrimitives

/// Registers and removes the webhook that observes authors, and checks the effect.
package struct AuthorWebhookSwitch {
  private let client: APIClient

  private static let path =
    "/apis/\(AuthorWebhook.apiVersion)/\(AuthorWebhook.type.plural)/\(AuthorWebhook.name)"
  private static let probes = "/api/v1/namespaces/kube-system/podtemplates"
  private static let probePath = "\(probes)/\(AuthorWebhook.probeName)"
  private static let dryRun = [("dryRun", "All")]
  private static let probe = Value.object([
    "metadata": .object(["name": .string(AuthorWebhook.probeName)]),
    "template": .object([
      "spec": .object(["containers": .array([.object(["image": "none", "name": "none"])])])
    ]),
  ])

  package init(_ client: APIClient) { self.client = client }

  /// Returns once a write has got its author. Otherwise it puts back what was registered before.
  /// - Parameter port: nil keeps the current one.
  /// - Parameter authority: the CAs of the members' serving certificates, in PEM.
  package func turnOn(port: Int?, authority: Bytes) async throws {
    if try await client.isKeelson {
      throw Failure(.error, "this server is Keelson, which records all authors without a webhook")
    }
    let former = try await client.object("GET", Self.path)
    let port = port ?? former.flatMap(AuthorWebhook.port) ?? AuthorWebhook.defaultPort

    do {
      try await register(AuthorWebhook.configuration(port: port, authority: authority))
      try await awaitWebhook(at: port)
      try await checkJoin()
    } catch {
      if let former {
        try await register(former.with("metadata", .object(["name": .string(AuthorWebhook.name)])))
      } else {
        try await remove()
      }
      throw error
    }
  }

  /// Deletes the configuration, and returns whether there was one.
  @discardableResult
  package func remove() async throws -> Bool { try await client.object("DELETE", Self.path) != nil }

  private func register(_ configuration: Value) async throws {
    let stored = try await client.apply(configuration, at: Self.path)
    // An older server drops the conditions, and would call the webhook for every Lease.
    guard stored.list("webhooks").first?["matchConditions"] != nil else {
      throw Failure(
        .error, "the server's webhooks have no matchConditions",
        advice: "Upgrade to Kubernetes 1.30 or later.")
    }
  }

  private func awaitWebhook(at port: Int) async throws {
    let end = ContinuousClock.now + KubeadmLimits.admissionChange
    while ContinuousClock.now < end {
      if try await isConfirmed("POST", Self.probes, body: Self.probe.json) { return }
      try await Task.sleep(for: KubeadmLimits.pollInterval)
    }
    throw Failure(
      .error, "kube-apiserver reaches no member at \(AuthorWebhook.host):\(port)",
      advice: .text(
        "A member of Keelson 0.5 or later must run on kube-apiserver's machine. Its --cert-file"
          + " must be valid for \(AuthorWebhook.host), and signed by the CA in --cacert. If the port"
          + " is taken, choose another with --port. The logs of both programs have the reason."))
  }

  private func checkJoin() async throws {
    // An interrupted run leaves its probe.
    _ = try await client.object("DELETE", Self.probePath)
    _ = try await client.object("POST", Self.probes, body: Self.probe.json)
    let isJoined = try await isConfirmed("DELETE", Self.probePath)
    _ = try await client.object("DELETE", Self.probePath)

    guard isJoined else {
      throw Failure(
        .error, "a member hears the webhook, but does not get kube-apiserver's writes",
        advice: .text(
          "kube-apiserver's --etcd-servers must name only the member on its own machine, at a"
            + " loopback address. It must use the default --etcd-prefix, and must not encrypt all"
            + " resources."))
    }
  }

  private func isConfirmed(_ method: String, _ path: String, body: Bytes = []) async throws -> Bool
  {
    let response = try await client.send(method, path, query: Self.dryRun, body: body)
    if response.body.string("message").hasSuffix(AuthorWebhook.confirmation) { return true }
    try client.check(response)
    return false
  }
}
