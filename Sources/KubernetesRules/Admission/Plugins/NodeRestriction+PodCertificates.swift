internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

extension NodeRestriction {
  /// Returns the keys of the objects that a PodCertificateRequest names.
  static func keys(namedBy request: Value, in namespace: ByteString?) -> [Bytes] {
    let spec = PodCertificateRequest(request).spec
    return [(ResourceType.pods, spec.podName), (.serviceAccounts, spec.serviceAccountName)]
      .filter { !$1.isEmpty }.map { $0.key(namespace: namespace, name: $1) }
  }

  /// Signers trust the names and UIDs in a request, so they must be those of a pod on this node.
  func checkPodCertificateRequest(_ spec: PodCertificateRequestSpec, _ chain: AdmissionChain)
    throws(APIError)
  {
    let podName = GoText.quoted("\(chain.target.namespace ?? "")/\(spec.podName)")
    let subject = "PodCertificateRequest for pod \(podName)"
    guard spec.nodeName == node else {
      throw chain.forbidden(
        "PodCertificateRequest.Spec.NodeName=\(GoText.quoted(spec.nodeName)), which is not the requesting \(title)"
      )
    }

    func current(_ type: ResourceType, _ name: ByteString, _ uid: ByteString) throws(APIError)
      -> Value
    {
      guard let object = chain.object(type, name) else { throw NodeRules.missing(type, name) }
      if object.metadata.uid == uid { return object }
      throw chain.forbidden(
        "\(subject) names the \(type.kind) UID \(GoText.quoted(uid)), but it is \(GoText.quoted(object.metadata.uid))"
      )
    }
    _ = try current(.nodes, node, spec.nodeUID)
    let pod = Pod(try current(.pods, spec.podName, spec.podUID))
    guard pod.spec.nodeName == node else {
      throw chain.forbidden(
        "pod \(podName) is not running on \(title) named in the PodCertificateRequest")
    }
    if PodReferences.isMirror(pod.raw) { throw chain.forbidden("pod \(podName) is a mirror pod") }
    guard spec.serviceAccountName == pod.spec.serviceAccountName else {
      throw chain.forbidden(
        "\(subject) contains serviceAccountName (\(GoText.quoted(spec.serviceAccountName))) that differs "
          + "from running pod (\(GoText.quoted(pod.spec.serviceAccountName)))")
    }
    _ = try current(.serviceAccounts, spec.serviceAccountName, spec.serviceAccountUID)

    let isMounted = pod.spec.volumes.contains { volume in
      volume.projected?.sources.contains { $0.podCertificate?.signerName == spec.signerName }
        ?? false
    }
    if isMounted { return }

    // In a rule, a slash would start a subresource.
    let resource = spec.signerName.parts(separatedBy: "/").joined(separator: ":")
    let permission = AuthorizationAttributes(
      "request-serviceaccounts-podcertificate-signer", resource, apiGroup: "certificates.k8s.io",
      name: spec.serviceAccountName, namespace: chain.target.namespace ?? "")
    if try chain.isAuthorized(permission) { return }
    throw chain.forbidden(
      "pod \(podName) mounts no certificate of the signer \(GoText.quoted(spec.signerName))")
  }
}
