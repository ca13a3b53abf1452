public import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonFieldManager
public import KeelsonPrimitives
internal import KeelsonRequests

extension WriteRequest {
  public var type: ResourceType { target.type }

  var namespace: ByteString? { target.namespace }

  /// Whether the write stores recomputed usage in a ResourceQuota's status.
  var isQuotaRecount: Bool { quotaCounter != nil }

  /// Returns the namespace whose quotas may apply, or nil if none do. `exists` tells whether the object is stored.
  public func quotaNamespace(exists: Bool) -> ByteString? {
    if quotaCounter != nil { return namespace }
    if verb == .review || verb == .connect { return nil }
    let isNew = verb == .create ? subresource == nil : mayCreate && !exists
    let isAffected =
      isNew
      ? type.isCountable
      : verb != .delete && AdmissionChain.canIncreaseUsage(type, subresource: subresource)
        && (!AdmissionChain.countsDeadline(type, subresource: subresource) || maySetDeadline)
    return isAffected ? namespace : nil
  }

  /// Whether the update may set a pod's `activeDeadlineSeconds`, the only pod update that affects quotas.
  private var maySetDeadline: Bool {
    if needsSlowAdmission { return true }
    if let patch { return patch.kind == .json || CountedObject.hasDeadline(patch.body) }
    return body.map(CountedObject.hasDeadline) ?? true
  }
}
