public import APIMachinery
internal import Documents
public import Primitives

extension NodeRules {
  public static let leases = "kube-node-lease"

  public static let leasesMessage =
    "can only access leases in the \(GoText.quoted(leases)) system namespace"

  public static let namelessMessage =
    "could not determine node from user \(GoText.quoted(UserInfo.nodeUserPrefix))"

  public static func errorMessage(aboutNameOf kind: ByteString) -> ByteString {
    "can only access \(kind) with the same name as the requesting node"
  }

  /// The error for a token request or eviction that refers to a missing pod.
  public static func missingPod(_ name: ByteString) -> APIError {
    var error = APIError.notFound(.builtIn("pods"), name)
    error.message = "pod \(GoText.quoted(name)) not found"
    error.details?.kind = "pod"
    return error
  }
}
