internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Keeps users from doing through the garbage collector what they may not do themselves: deleting
/// an object, or delaying the deletion of its owner. No subresource can change owner references.
struct OwnerReferencesPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .ownerReferencesPermissionEnforcement }
  var resources: [ResourceType]? { nil }
  var updates: [ByteString] { [""] }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    for owner in blockedOwners(of: object) { try checkBlocking(owner, chain) }
    return []
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    if object.metadata.ownerReferences == old.metadata.ownerReferences { return [] }
    let target = chain.target
    let deletion = AuthorizationAttributes(
      "delete", target.type.plural, apiGroup: target.type.group, version: target.version,
      name: target.name,
      namespace: target.type.isA(.namespaces) ? target.name : target.namespace ?? "")
    try require(deletion, chain, or: "cannot set an ownerRef on a resource you can't delete")

    let blocked = Set(blockedOwners(of: old).map { $0.text(\.uid) })
    for owner in blockedOwners(of: object) where !blocked.contains(owner.text(\.uid)) {
      try checkBlocking(owner, chain)
    }
    return []
  }

  private func blockedOwners(of object: Value) -> [OwnerReference] {
    object.metadata.ownerReferences.filter { $0.blockOwnerDeletion == true }
  }

  private func checkBlocking(_ owner: OwnerReference, _ chain: AdmissionChain) throws(APIError) {
    // A user who may finalize everything may also name a kind that is not defined yet.
    let everything = AuthorizationAttributes(
      "update", "*", subresource: "finalizers", apiGroup: "*", name: "*")
    // If this check fails, the one for the owner still decides.
    if (try? chain.isAuthorized(everything)) == true { return }

    let (apiVersion, kind) = (owner.text(\.apiVersion), owner.text(\.kind))
    guard let type = chain.target.kinds.type(apiVersion: apiVersion, kind: kind),
      type.isServed(ResourceTable.groupAndVersion(apiVersion).version)
    else {
      throw chain.forbidden(
        "cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion "
          + "\(apiVersion) Kind \(kind): no matches for kind \(GoText.quoted(kind)) in version "
          + GoText.quoted(apiVersion))
    }
    let finalization = AuthorizationAttributes(
      "update", type.plural, subresource: "finalizers", apiGroup: type.group,
      version: ResourceTable.groupAndVersion(apiVersion).version,
      name: owner.text(\.name), namespace: type.isNamespaced ? chain.target.namespace ?? "" : "")
    try require(
      finalization, chain,
      or: "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set "
        + "finalizers on")
  }

  private func require(
    _ request: AuthorizationAttributes, _ chain: AdmissionChain, or message: ByteString
  ) throws(APIError) {
    guard let authorizer = chain.authorization?.authorizer, try !chain.isAuthorized(request) else {
      return
    }
    let reason = authorizer.reason(for: request, of: chain.target.options.requester)
    // kube-apiserver ends the message with its authorizer's error, even if there is none.
    throw chain.forbidden("\(message): \(reason), <nil>")
  }
}
