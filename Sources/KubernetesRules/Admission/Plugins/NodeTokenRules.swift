internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Restricts a kubelet's TokenRequests to tokens that are bound to its own pods, for audiences that those pods use.
///
/// Source: "NodeRestriction" in https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers. The
/// error messages match kube-apiserver's.
struct NodeTokenRules {
  let node: ByteString
  let chain: AdmissionChain

  func check(_ spec: TokenRequestSpec) throws(APIError) {
    let boundRef = spec.boundObjectRef ?? BoundObjectReference()
    let name = boundRef.text(\.name)
    guard boundRef.apiVersion == "v1", boundRef.kind == "Pod", !name.isEmpty
    else {
      throw chain.forbidden("node requested token not bound to a pod")
    }
    let uid = boundRef.text(\.uid)
    if uid.isEmpty {
      throw chain.forbidden("node requested token with a pod binding without a uid")
    }
    guard let pod = try chain.storedObject(.pods, name) else {
      throw NodeRules.missing(.pods, name)
    }
    if pod.metadata.text(\.uid) != uid {
      throw chain.forbidden(
        "the UID in the bound object reference (\(uid)) does not match the UID in record. The object "
          + "might have been deleted and then recreated")
    }
    if Pod(pod).spec.text(\.nodeName) != node {
      throw chain.forbidden("node requested token bound to a pod scheduled on a different node")
    }
    let audiences = spec.audiences.strings
    if audiences.count > 1 { throw chain.forbidden("node may only request 0 or 1 audiences") }
    try check(audience: audiences.first ?? "", of: pod)
  }

  /// The CSI drivers that in-tree volume types are migrated to.
  private static let drivers: KeyValuePairs<Volume.Field, ByteString> = [
    \.awsElasticBlockStore: "ebs.csi.aws.com", \.azureDisk: "disk.csi.azure.com",
    \.azureFile: "file.csi.azure.com", \.cinder: "cinder.csi.openstack.org",
    \.gcePersistentDisk: "pd.csi.storage.gke.io", \.portworxVolume: "pxd.portworx.com",
    \.vsphereVolume: "csi.vsphere.vmware.com",
  ]

  private static func driver(_ source: Volume) -> ByteString {
    let name = source.text(\.csi?.driver)
    return name.isEmpty ? drivers.first { source[$0.key] != nil }?.value ?? "" : name
  }

  /// Checks that a projected volume or CSI driver of the pod uses the audience, or that the authorizer allows it.
  private func check(audience: ByteString, of pod: Value) throws(APIError) {
    var missing: [ByteString] = []
    func object(_ type: ResourceType, _ name: ByteString) throws(APIError) -> Value {
      if let object = try chain.storedObject(type, name) { return object }
      let kind = type.singular + (type.group.isEmpty ? "" : ".\(type.group)")
      if !name.isEmpty { missing.append("\(kind) \(GoText.quoted(name)) not found") }
      return .null
    }

    for volume in Pod(pod).spec.volumes {
      let isNamed = (volume.projected?.sources ?? []).contains {
        $0[\.serviceAccountToken] != nil && $0.text(\.serviceAccountToken?.audience) == audience
      }
      if isNamed { return }
      var source = volume
      var claim = volume.text(\.persistentVolumeClaim?.claimName)
      if volume[\.ephemeral] != nil {
        claim = pod.metadata.text(\.name) + "-" + volume.text(\.name)
      }
      if !claim.isEmpty {
        let name = PersistentVolumeClaim(try object(.persistentVolumeClaims, claim)).spec.text(
          \.volumeName)
        source = PersistentVolume(try object(.builtIn("persistentvolumes"), name)).spec.as(
          Volume.self)
      }
      let requests = CSIDriver(try object(.builtIn("csidrivers"), Self.driver(source))).spec
        .tokenRequests
      if requests.contains(where: { $0.text(\.audience) == audience }) { return }
    }
    let right = AuthorizationAttributes(
      "request-serviceaccounts-token-audience", audience, name: chain.target.name,
      namespace: chain.target.namespace ?? "")
    if try chain.isAuthorized(right) { return }

    guard missing.isEmpty else {
      throw chain.forbidden(
        "error validating audience \(GoText.quoted(audience)): \(missing.aggregated)")
    }
    let user = chain.target.options.requester
    throw chain.forbidden(
      "audience \(GoText.quoted(audience)) not found in pod spec volume, \(user.name) is not "
        + "authorized to request tokens for this audience")
  }
}
