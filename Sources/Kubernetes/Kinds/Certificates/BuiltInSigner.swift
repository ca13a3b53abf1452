internal import APIMachinery
public import Certificates

/// The signers of Kubernetes whose certificates members make, and what each of them takes.
///
/// Source: "Kubernetes signers" in
/// https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests; the complaints are those of a
/// kube-controller-manager.
public enum BuiltInSigner: String, Sendable {
  /// For users of this API.
  case user = "kubernetes.io/kube-apiserver-client"
  /// For kubelets, by which this API knows them.
  case kubelet = "kubernetes.io/kube-apiserver-client-kubelet"
  /// For kubelets too, by which their own clients know them.
  case kubeletServer = "kubernetes.io/kubelet-serving"

  /// What the certificates are good for.
  public var usage: CertificateDescription.Usage { self == .kubeletServer ? .server : .client }

  /// What a key may be for, in the words of the API and in those of certificates.
  public static let keyUsages: KeyValuePairs = [
    "digital signature": "digitalSignature", "key encipherment": "keyEncipherment",
  ]
  private static let nodes = UserInfo.nodes
  private static let nodeUserPrefix = UserInfo.nodeUserPrefix

  /// Why a request is not signed, though it was approved; nil if it is.
  /// - Parameter usages: what the certificate is to be good for, in the words of the API.
  public func errorMessage(about request: CertificateRequest, usages: [String]) -> String? {
    if request.hasSeveralCommonNames { return "subject has more than one common name" }
    return switch self {
    case .user: Self.errorMessage(aboutUser: request, usages)
    case .kubelet, .kubeletServer: errorMessage(aboutKubelet: request, usages)
    }
  }

  private static func errorMessage(
    aboutUser request: CertificateRequest, _ usages: [String]
  ) -> String? {
    let needed = "client auth"
    let supported = keyUsages.map(\.key) + [needed]
    if let other = usages.first(where: { !supported.contains($0) }) {
      return "invalid usage for client certificate: \(other)"
    }
    if !usages.contains(needed) {
      return "missing required usage for client certificate: \(needed)"
    }
    // Those that came in by another door were not looked at.
    return SigningRequest.isForAdministrator(request) ? SigningRequest.administratorMessage : nil
  }

  private func errorMessage(
    aboutKubelet request: CertificateRequest, _ usages: [String]
  ) -> String? {
    if request.organizations != [Self.nodes] {
      return "subject organization is not \(Self.nodes)"
    }
    if let errorMessage = errorMessage(about: request.alternativeNames) { return errorMessage }
    let all = (Self.keyUsages.map(\.key) + [self == .kubelet ? "client auth" : "server auth"])
      .sorted()
    let optional = "key encipherment"
    let errorMessages = [
      request.commonName?.hasPrefix(Self.nodeUserPrefix) ?? false
        ? nil : "subject common name does not begin with \(Self.nodeUserPrefix)",
      Set(usages).union([optional]) == Set(all)
        ? nil : "usages did not match [\(all.joined(separator: " "))]",
    ]
    return (self == .kubelet ? errorMessages : errorMessages.reversed()).compactMap(\.self).first
  }

  private func errorMessage(about names: [AlternativeName]) -> String? {
    let kinds = Set(names.map(\.kind))
    var refused: [(kind: AlternativeName.Kind, name: String)] = [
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
    return names.lazy.compactMap(\.complaint).first
  }
}
