internal import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The user as which members call kubelets, and about which a kubelet then asks in an access review.
package enum KubeletClient {
  package static let name = "system:keelson:kubelet-client"

  private static let resources = ["configz", "healthz", "log", "metrics", "pods", "proxy", "stats"]
    .map { "nodes/" + $0 }

  static func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    user.name.utf8.elementsEqual(name.utf8) && request.apiGroup.isEmpty
      && resources.contains(request.resource)
  }
}
