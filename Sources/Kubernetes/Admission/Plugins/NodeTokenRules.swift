internal import APIMachinery
internal import Authorization
internal import Documents
internal import Primitives
internal import Requests

/// Restricts a kubelet's TokenRequests to tokens that are bound to its own pods, for audiences that those pods use.
///
/// Source: "NodeRestriction" in https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers. The
/// error messages match kube-apiserver's.
struct NodeTokenRules {
  let node: ByteString
  let chain: AdmissionChain

  func check(_ spec: Value) throws(APIError) {
    let boundRef = spec["boundObjectRef"] ?? .emptyObject
    let name = boundRef.string("name")
    guard boundRef.string("apiVersion") == "v1", boundRef.string("kind") == "Pod", !name.isEmpty
    else {
      throw chain.forbidden("node requested token not bound to a pod")
    }
    let uid = boundRef.string("uid")
    if uid.isEmpty {
      throw chain.forbidden("node requested token with a pod binding without a uid")
    }
    guard let pod = try chain.storedObject(.pods, name) else { throw NodeRules.missingPod(name) }
    if pod.string("metadata", "uid") != uid {
      throw chain.forbidden(
        "the UID in the bound object reference (\(uid)) does not match the UID in record. The object "
          + "might have been deleted and then recreated")
    }
    if pod.string("spec", "nodeName") != node {
      throw chain.forbidden("node requested token bound to a pod scheduled on a different node")
    }
    let audiences = spec.list("audiences").compactMap(\.string)
    if audiences.count > 1 { throw chain.forbidden("node may only request 0 or 1 audiences") }
    try check(audience: audiences.first ?? "", of: pod)
  }

  /// The CSI drivers that in-tree volume types are migrated to.
  private static let drivers: KeyValuePairs = [
    "awsElasticBlockStore": "ebs.csi.aws.com", "azureDisk": "disk.csi.azure.com",
    "azureFile": "file.csi.azure.com", "cinder": "cinder.csi.openstack.org",
    "gcePersistentDisk": "pd.csi.storage.gke.io", "portworxVolume": "pxd.portworx.com",
    "vsphereVolume": "csi.vsphere.vmware.com",
  ]

  private static func driver(_ source: Value) -> ByteString {
    let name = source.string("csi", "driver")
    return name.isEmpty ? drivers.first { source[$0.key] != nil }?.value ?? "" : name
  }

  /// Checks that a projected volume or CSI driver of the pod uses the audience, or that the authorizer allows it.
  private func check(audience: ByteString, of pod: Value) throws(APIError) {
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
        let name =
          try chain.storedObject(.persistentVolumeClaims, claim)?.string("spec", "volumeName") ?? ""
        source =
          try chain.storedObject(.builtIn("persistentvolumes"), name)?["spec"] ?? .emptyObject
      }
      let driver = try chain.storedObject(.builtIn("csidrivers"), Self.driver(source))
      let isDriven = driver?.list("spec", "tokenRequests").contains {
        $0.string("audience") == audience
      }
      if isDriven ?? false { return }
    }
    let right = AuthorizationAttributes(
      "request-serviceaccounts-token-audience", audience, name: chain.target.name,
      namespace: chain.target.namespace ?? "")
    if chain.isAuthorized(right) { return }
    let user = chain.target.options.requester
    throw chain.forbidden(
      "audience \(GoText.quoted(audience)) not found in pod spec volume, \(user.name) is not "
        + "authorized to request tokens for this audience")
  }
}
