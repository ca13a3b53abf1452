/// The external Kubernetes components that are active on the same store.
///
/// The built-in controllers leave their work to them, because two CA publishers, for example, would undo each other's
/// writes.
public struct OtherControlPlane: Hashable, Sendable {
  public var hasControllerManager = false
  public var hasAPIServer = false

  public init() {}

  /// Whether a built-in controller should run alongside these components.
  func allows(_ controller: any ObjectController.Type) -> Bool {
    if controller.isPartOfAPIServer { return !hasAPIServer }
    // Pods need the external kube-apiserver's CA, so ours must not be published.
    if hasAPIServer, controller == RootCertificatePublisher.self { return false }
    // This API does not trust kube-controller-manager's keys, and an external kube-apiserver does not trust ours.
    if controller == CertificateSigner.self || controller == StoredTokenController.self {
      return !hasAPIServer
    }
    return !hasControllerManager
  }
}
