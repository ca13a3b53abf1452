public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

extension NodeRules {
  public static let leases = "kube-node-lease"

  public static let leasesMessage =
    "can only access leases in the \(GoText.quoted(leases)) system namespace"

  public static let namelessMessage =
    "could not determine node from user \(GoText.quoted(UserInfo.nodeUserPrefix))"

  public static func errorMessage(aboutNameOf kind: ByteString) -> ByteString {
    "can only access \(kind) with the same name as the requesting node"
  }

  /// The error for a kubelet's request that refers to a missing pod or node.
  public static func missing(_ type: ResourceType, _ name: ByteString) -> APIError {
    var error = APIError.notFound(type, name)
    error.message = "\(type.singular) \(GoText.quoted(name)) not found"
    error.details?.kind = type.singular
    return error
  }
}
