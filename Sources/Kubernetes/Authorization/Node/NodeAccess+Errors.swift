public import APIMachinery
internal import Documents

extension NodeAccess {
  /// The namespace of nodes' leases.
  public static let leases = "kube-node-lease"

  public static let leasesComplaint =
    "can only access leases in the \(GoText.quoted(leases)) system namespace"

  public static let namelessComplaint =
    "could not determine node from user \(GoText.quoted(UserInfo.nodeStart))"

  public static func complaint(aboutNameOf kind: String) -> String {
    "can only access \(kind) with the same name as the requesting node"
  }

  /// What is told who means a pod that is not there, where something else is made for it.
  public static func missingPod(_ name: String) -> APIError {
    var error = APIError.notFound(.known("pods"), name)
    error.message = "pod \(GoText.quoted(name)) not found"
    error.details?.kind = "pod"
    return error
  }
}
