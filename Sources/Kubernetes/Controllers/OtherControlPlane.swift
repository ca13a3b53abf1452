/// Which of Kubernetes' own programs look after the objects of a store.
///
/// What they do is left to them: two that publish certificates, for example, would undo each other's work.
public struct OtherControlPlane: Hashable, Sendable {
  /// Whether a kube-controller-manager leads.
  public var hasControllerManager = false
  /// Whether a kube-apiserver serves the same store.
  public var hasAPIServer = false

  /// There is none.
  public init() {}

  /// Whether something is left to do for a controller.
  func allows(_ controller: any ObjectController.Type) -> Bool {
    if controller.isPartOfAPIServer { return !hasAPIServer }
    // Pods know that server by other certificates.
    if hasAPIServer, controller == RootCertificatePublisher.self { return false }
    // What a kube-controller-manager signs with is not what this API believes; what is signed here that server does not.
    if controller == CertificateSigner.self || controller == StoredTokenController.self {
      return !hasAPIServer
    }
    return !hasControllerManager
  }
}
