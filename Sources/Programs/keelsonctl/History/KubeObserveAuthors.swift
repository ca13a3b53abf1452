internal import ArgumentParser
internal import KeelsonCertificates
internal import KeelsonClient
internal import KeelsonDescriptors
internal import KeelsonKubeadm
internal import KeelsonPrimitives

struct KubeObserveAuthors: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "observe-authors",
    abstract: "Makes the history name the users of a kube-apiserver.",
    usage: "\(Invocation.kube) observe-authors [--off] [options]",
    discussion: """
      It registers an admission webhook that only observes. Each kube-apiserver then tells the \
      member on its machine who is writing. Neither program needs a flag or a restart.

      The command uses the Kubernetes API, as kubectl does, or on a node of kubeadm its admin.conf. \
      It needs Kubernetes 1.30 or later, and returns once a write has got its author.
      """,
    examples: [
      "\(Invocation.kube) observe-authors",
      "\(Invocation.kube) observe-authors --cacert etcd-ca.crt",
      "\(Invocation.kube) observe-authors --off",
    ])

  @Option(
    valueName: "file",
    help: "The CA of the members' certificates (default on a node of kubeadm: etcd's CA).",
    completion: .file())
  var cacert: String?

  @Option(
    valueName: "number",
    help: "The members' port for the webhook, on loopback (default: the current one, or 2382).")
  var port: Int?

  @Flag(help: "Remove the webhook. The recorded authors stay.")
  var off = false

  @OptionGroup var kube: KubeconfigOptions

  func run() async throws {
    if off, cacert != nil || port != nil {
      throw Failure.badArguments("--off takes neither --cacert nor --port")
    }
    if let port, !(1...65_535).contains(port) {
      throw Failure.badArguments("--port is \(port); a number from 1 to 65535 is expected")
    }
    let authority = off ? nil : try readAuthority()
    let webhook = AuthorWebhookSwitch(try kube.connectAsAdministrator())

    guard let authority else {
      try await webhook.remove()
      return Output.write("Authors are not observed.\n")
    }
    try await webhook.turnOn(port: port, authority: authority)
    Output.write("Authors are observed. The history names the user of each change from now on.\n")
  }

  /// Returns only the certificates of the file, because every reader of webhooks can see them.
  private func readAuthority() throws -> Bytes {
    guard let path = try cacert ?? ownAuthority() else {
      throw Failure.usage("observe-authors needs --cacert, the CA of the members' certificates")
    }
    guard let text = Descriptor.contents(of: path) else {
      throw Failure(.error, "cannot read \(path)")
    }
    let certificates = String(decoding: text, as: UTF8.self)
      .matches(of: /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/)
    guard !certificates.isEmpty else { throw Failure(.error, "\(path) has no certificate in PEM") }
    return Bytes(certificates.map { $0.output + "\n" }.joined().utf8)
  }

  private func ownAuthority() throws -> String? {
    guard MemberSettings.kubeadm?.isInPod == false else { return nil }
    let node = KubeadmNode()
    return try node.clientTLS(of: node.store.read()).authorityFile
  }
}
