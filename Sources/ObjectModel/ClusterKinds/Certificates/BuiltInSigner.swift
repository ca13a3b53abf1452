internal import KeelsonAPIMachinery
public import KeelsonCertificates
public import KeelsonPrimitives

/// The Kubernetes signers for which members issue certificates, and the requests that each accepts.
///
/// The error messages are those of kube-controller-manager. Source: "Kubernetes signers" in
/// https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests.
public enum BuiltInSigner: ByteString, Sendable {
  /// Client certificates for users of the API.
  case user = "kubernetes.io/kube-apiserver-client"
  /// Client certificates for kubelets.
  case kubelet = "kubernetes.io/kube-apiserver-client-kubelet"
  /// Serving certificates for kubelets.
  case kubeletServer = "kubernetes.io/kubelet-serving"

  /// The extended key usage of the issued certificates.
  public var usage: CertificateDescription.Usage { self == .kubeletServer ? .server : .client }

  /// Maps the API's names of key usages to their X.509 names.
  public static let keyUsages: KeyValuePairs = [
    "digital signature": "digitalSignature", "key encipherment": "keyEncipherment",
  ]
  private static let nodes = UserInfo.nodes
  private static let nodeUserPrefix = UserInfo.nodeUserPrefix

  /// Returns why the signer rejects an approved request; nil if it accepts it.
  /// - Parameter usages: the request's `spec.usages`.
  public func errorMessage(about request: CertificateRequest, usages: [ByteString]) -> ByteString? {
    if request.hasSeveralCommonNames { return "subject has more than one common name" }
    return switch self {
    case .user: Self.errorMessage(aboutUser: request, usages)
    case .kubelet, .kubeletServer: errorMessage(aboutKubelet: request, usages)
    }
  }

  private static func errorMessage(
    aboutUser request: CertificateRequest, _ usages: [ByteString]
  ) -> ByteString? {
    let needed = "client auth"
    let supported = keyUsages.map(\.key) + [needed]
    if let other = usages.first(where: { !supported.contains($0) }) {
      return "invalid usage for client certificate: \(other)"
    }
    if !usages.contains(needed) {
      return "missing required usage for client certificate: \(needed)"
    }
    // Repeat admission's `system:masters` check, because requests written through the etcd API bypass admission.
    return SigningRequest.isForAdministrator(request) ? SigningRequest.administratorMessage : nil
  }

  private func errorMessage(
    aboutKubelet request: CertificateRequest, _ usages: [ByteString]
  ) -> ByteString? {
    if request.organizations.map(ByteString.init) != [Self.nodes] {
      return "subject organization is not \(Self.nodes)"
    }
    if let errorMessage = errorMessage(about: request.alternativeNames) { return errorMessage }
    let all = (Self.keyUsages.map(\.key) + [self == .kubelet ? "client auth" : "server auth"])
      .sorted()
    let optional = "key encipherment"
    let errorMessages = [
      ByteString(request.commonName ?? "").hasPrefix(Self.nodeUserPrefix)
        ? nil : "subject common name does not begin with \(Self.nodeUserPrefix)",
      Set(usages).union([optional]) == Set(all)
        ? nil : "usages did not match [\(all.joined(separator: " "))]",
    ]
    return (self == .kubelet ? errorMessages : errorMessages.reversed()).compactMap(\.self).first
  }

  private func errorMessage(about names: [AlternativeName]) -> ByteString? {
    let kinds = Set(names.map(\.kind))
    var refused: [(kind: AlternativeName.Kind, name: ByteString)] = [
      (.host, "DNS"), (.mailbox, "Email"), (.address, "IP"), (.uri, "URI"),
    ]
    if self == .kubeletServer {
      let hosts: Set<AlternativeName.Kind> = [.host, .address]
      if kinds.isDisjoint(with: hosts) { return "DNS or IP subjectAltName is required" }
      refused.removeAll { hosts.contains($0.kind) }
    }
    if let first = refused.first(where: { kinds.contains($0.kind) }) {
      return "\(first.name) subjectAltNames are not allowed"
    }
    return names.compactMap(\.complaint).first.map(ByteString.init)
  }
}
