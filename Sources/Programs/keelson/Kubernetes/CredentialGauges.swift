internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// Shows which credentials a member uses, so that `keelsonctl` can confirm a rotation, and the port
/// that it writes into a kubeconfig.
final class CredentialGauges: Sendable {
  /// The revision of the stored CA that the member's certificate files reflect.
  let caRevision: Atomic<Int64>

  /// - Parameter addresses: where the Kubernetes API listens.
  init(addresses: [Endpoint], _ access: KubernetesAccessFlags, in registry: MetricRegistry) {
    let tokenKeys = access.tokenKeys
    let signsElsewhere = tokenKeys.contains(where: \.isPrivate) || access.signerPath != nil
    let hasUserTokens =
      !access.tokens.isEmpty || !access.openID.isEmpty || access.tokenWebhook != nil
    caRevision = Atomic(addresses.isEmpty ? -1 : 0)
    registry.computed(
      "keelson_kube_ca_revision",
      help: "Revision of the stored CA that is in use, or -1 without the Kubernetes API.",
      isCounter: false
    ) {
      [self] in Double(caRevision.load(ordering: .relaxed))
    }
    registry.computed(
      "keelson_kube_token_file_keys", help: "Keys for service account tokens that come from files.",
      isCounter: false
    ) {
      Double(tokenKeys.count)
    }
    registry.computed(
      "keelson_kube_token_file_signs",
      help: "1 if a key from a file or an external signer signs service account tokens.",
      isCounter: false
    ) {
      signsElsewhere ? 1 : 0
    }
    registry.computed(
      "keelson_kube_user_tokens", help: "1 if a token file, an issuer or a webhook signs users in.",
      isCounter: false
    ) { hasUserTokens ? 1 : 0 }

    let ports = addresses.compactMap { address -> Int? in
      guard case .tcp(_, let port) = address else { return nil }
      return port
    }
    registry.computed(
      "keelson_kube_port", help: "The first port in --listen-kube-urls, or 0.", isCounter: false
    ) { Double(ports.first ?? 0) }
  }
}
