internal import APIMachinery
internal import Admission
internal import FieldManager
internal import Requests

extension WriteRequest {
  /// The object's kind.
  var type: ResourceType { target.type }

  /// The object's namespace; nil for kinds of the cluster.
  var namespace: String? { target.namespace }

  /// Whether it notes in a quota what is used.
  public var isQuotaRecount: Bool { quotaCounter != nil }

  /// The namespace whose quotas may have a say; nil: none have.
  /// - Parameter exists: whether there is the object already, so that the request cannot create it.
  public func quotaNamespace(exists: Bool) -> String? {
    if quotaCounter != nil { return namespace }
    let isNew = verb == .create ? subresource == nil : mayCreate && !exists
    let isAffected =
      isNew
      ? type.isCountable
      : verb != .delete && AdmissionChain.canIncreaseUsage(type, subresource: subresource)
        && (!AdmissionChain.countsDeadline(type, subresource: subresource) || maySetDeadline)
    return isAffected ? namespace : nil
  }

  /// Whether a pod that is there may get a deadline: all that a change of it means to quotas, but for other resources.
  private var maySetDeadline: Bool {
    if needsSlowAdmission { return true }
    if let patch { return patch.kind == .json || CountedObject.hasDeadline(patch.body) }
    return body.map(CountedObject.hasDeadline) ?? true
  }
}
