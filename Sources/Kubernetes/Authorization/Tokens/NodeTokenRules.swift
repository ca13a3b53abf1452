internal import APIMachinery
internal import Documents
internal import Primitives

/// Restricts a kubelet's TokenRequests to tokens that are bound to its own pods, for audiences that those pods use.
///
/// Source: "NodeRestriction" in https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers. The
/// error messages match kube-apiserver's.
struct NodeTokenRules {
  let node: String
  let user: UserInfo
  let namespace: String
  let account: String
  /// The authorizer, which can allow audiences that the pod does not use.
  let authorizer: any Authorizer

  /// Looks up an object by type and name; nil if it does not exist.
  typealias Finder = (ResourceType, String) throws(APIError) -> Value?

  private func forbidden(_ message: String) -> APIError {
    .forbidden(.serviceAccounts, account, message)
  }

  func check(_ spec: Value, find: Finder) throws(APIError) {
    if node.isEmpty { throw forbidden(NodeRules.namelessMessage) }
    let boundRef = spec["boundObjectRef"] ?? .emptyObject
    let name = boundRef.string("name")
    guard boundRef.string("apiVersion") == "v1", boundRef.string("kind") == "Pod", !name.isEmpty
    else {
      throw forbidden("node requested token not bound to a pod")
    }
    let uid = boundRef.string("uid")
    if uid.isEmpty { throw forbidden("node requested token with a pod binding without a uid") }
    guard let pod = try find(.builtIn("pods"), name) else { throw NodeRules.missingPod(name) }
    if pod.string("metadata", "uid") != uid {
      throw forbidden(
        "the UID in the bound object reference (\(uid)) does not match the UID in record. The object "
          + "might have been deleted and then recreated")
    }
    if !isSame(pod.string("spec", "nodeName"), node) {
      throw forbidden("node requested token bound to a pod scheduled on a different node")
    }
    let audiences = spec.list("audiences").compactMap(\.string)
    if audiences.count > 1 { throw forbidden("node may only request 0 or 1 audiences") }
    try check(audience: audiences.first ?? "", of: pod, find)
  }

  /// The CSI drivers that in-tree volume types are migrated to.
  private static let drivers: KeyValuePairs = [
    "awsElasticBlockStore": "ebs.csi.aws.com", "azureDisk": "disk.csi.azure.com",
    "azureFile": "file.csi.azure.com", "cinder": "cinder.csi.openstack.org",
    "gcePersistentDisk": "pd.csi.storage.gke.io", "portworxVolume": "pxd.portworx.com",
    "vsphereVolume": "csi.vsphere.vmware.com",
  ]

  private static func driver(_ source: Value) -> String {
    let name = source.string("csi", "driver")
    return name.isEmpty ? drivers.first { source[$0.key] != nil }?.value ?? "" : name
  }

  /// Checks that a projected volume or CSI driver of the pod uses the audience, or that the authorizer allows it.
  private func check(audience: String, of pod: Value, _ find: Finder) throws(APIError) {
    for volume in pod.list("spec", "volumes") {
      let isNamed = volume.list("projected", "sources").contains {
        $0["serviceAccountToken"] != nil && $0.string("serviceAccountToken", "audience") == audience
      }
      if isNamed { return }
      var source = volume
      var claim = volume.string("persistentVolumeClaim", "claimName")
      if volume["ephemeral"] != nil {
        claim = pod.string("metadata", "name") + "-" + volume.string("name")
      }
      if !claim.isEmpty {
        let name = try find(PodReferences.claims, claim)?.string("spec", "volumeName") ?? ""
        source = try find(.builtIn("persistentvolumes"), name)?["spec"] ?? .emptyObject
      }
      let driver = try find(.builtIn("csidrivers"), Self.driver(source))
      let isDriven = driver?.list("spec", "tokenRequests").contains {
        $0.string("audience") == audience
      }
      if isDriven ?? false { return }
    }
    let right = AuthorizationAttributes(
      "request-serviceaccounts-token-audience", audience, name: account, namespace: namespace)
    if authorizer.allows(right, to: user) { return }
    throw forbidden(
      "audience \(GoText.quoted(audience)) not found in pod spec volume, \(user.name) is not "
        + "authorized to request tokens for this audience")
  }
}
