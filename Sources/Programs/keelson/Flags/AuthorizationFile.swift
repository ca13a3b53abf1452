internal import KeelsonAuthorization
internal import KeelsonCertificates
internal import KeelsonCiphers
internal import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesMetrics
internal import KeelsonPrimitives
internal import Logging

/// The file of `--authorization-config`.
struct AuthorizationFile: Sendable {
  private static let flag = "authorization-config"

  let authorizers: [AuthorizerEntry]
  private let file: FollowedFile

  init?(_ values: FlagValues) throws(FlagError) {
    if values.text(Self.flag).isEmpty { return nil }
    let excluded = FlagDefinition.all.map(\.name).filter {
      $0.hasPrefix("authorization-") && $0 != Self.flag
    }
    if let other = excluded.first(where: values.isGiven) {
      throw FlagError(description: "--\(other) cannot be combined with --\(Self.flag)")
    }

    guard let file = try FollowedFile(flag: Self.flag, values) else { return nil }
    self.file = file
    authorizers = try Self.authorizers(in: file.text, of: file)
  }

  private static func authorizers(in text: Bytes, of file: FollowedFile) throws(FlagError)
    -> [AuthorizerEntry]
  {
    let configuration: AuthorizationConfiguration
    do { configuration = try AuthorizationConfiguration(text) } catch {
      throw file.failure("\(error)")
    }

    return try configuration.entries.map { entry throws(FlagError) in
      try entry.mapWebhook { webhook throws(FlagError) in
        var options = try WebhookFlags.connection(in: String(webhook.kubeconfig), flag: flag)
        options.version = webhook.version
        options.timeout = webhook.timeout
        options.allowedLifetime = webhook.allowedLifetime
        options.otherLifetime = webhook.otherLifetime
        return (options: options, rules: webhook.rules)
      }
    }
  }

  /// Applies changes of the file until the server stops. An invalid file changes nothing.
  func follow(
    for server: KubernetesServer, named name: String, _ health: MemberHealth,
    _ metrics: ReloadMetrics, _ logger: Logger
  ) async {
    metrics.noteStart(memberHash: Self.hash(Bytes(name.utf8)), contentHash: Self.hash(file.text))
    await file.follow(while: { server.api != nil }) { text throws(FlagError) in
      let new = try Self.authorizers(in: text, of: file)
      // As in kube-apiserver, a mistake in the file cannot turn RBAC off in a running server.
      guard Self.builtInTypes(of: new) == Self.builtInTypes(of: authorizers) else {
        throw file.failure("adding or removing Node or RBAC needs a restart")
      }
      server.api?.replaceAuthorizers(new)
      metrics.noteReload(contentHash: Self.hash(text))
      logger.info(
        "reloaded the authorization configuration", metadata: ["authorizers": "\(new.count)"])
    } report: { failure in
      if failure != nil {
        metrics.noteFailure()
      }
      let title =
        "the authorization configuration cannot be reloaded, and the previous one stays in use"
      health.report(
        [Problem(.authorizationNotApplied, title, error: failure)], from: .authorization)
    }
  }

  private static func hash(_ content: Bytes) -> ByteString {
    ByteString("sha256:" + sha256(content).hexadecimal)
  }

  private static func builtInTypes(of entries: [AuthorizerEntry]) -> Set<AuthorizerType> {
    Set(entries.map(\.type)).subtracting([.webhook])
  }
}
