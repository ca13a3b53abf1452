public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

extension AdmissionChain {
  /// Whether an update can increase an object's quota usage.
  public static func canIncreaseUsage(_ type: ResourceType, subresource: ByteString?) -> Bool {
    switch (type, subresource) {
    case (.pods, nil), (.pods, "resize"), (.services, nil): true
    case (.persistentVolumeClaims, nil), (.persistentVolumeClaims, "status"): true
    default: false
    }
  }

  /// Whether an update affects quotas only by setting a deadline, which moves a Pod to the scope `Terminating`.
  public static func countsDeadline(_ type: ResourceType, subresource: ByteString?) -> Bool {
    type.isA(.pods) && subresource == nil
  }

  /// Enforces the namespace's quotas on the final object, and returns the quota updates to write with it.
  public func chargeQuotas(
    _ object: Value, replacing old: Value?
  ) throws(APIError) -> [RelatedRecord] {
    guard quotas != nil || !settings.limitedResources.isEmpty, settings.enables(.resourceQuota)
    else { return [] }
    if let old {
      guard Self.canIncreaseUsage(target.type, subresource: subresource) else { return [] }
      // No other pod update changes the pod's quota scopes or usage.
      if Self.countsDeadline(target.type, subresource: subresource),
        CountedObject.hasDeadline(object) == CountedObject.hasDeadline(old)
      {
        return []
      }
    }
    let type = target.type
    let new = CountedObject(object, type)
    try requireQuota(for: new, replacing: old)
    guard let quotas, quotas.areCharged else { return [] }

    let matching = quotas.quotas.filter { $0.concerns(new, type) }
    let containers =
      Pod(object).spec.containers.count + Pod(object).spec.initContainers.count
    try WorkBudget.require(steps: matching.count * (1_000 + 500 * containers))
    for quota in matching {
      let pod = type.isA(.pods) ? object : nil
      if let message = quota.errorMessage(admitting: pod, type) { throw forbidden(message) }
    }
    let former = old.map { CountedObject($0, type) }
    var related: [RelatedRecord] = []
    for quota in matching {
      let seconds = target.stamp.seconds
      var counted = ResourceList()
      if let former, quota.concerns(former, type) { counted = former.amounts(at: seconds) }
      let added = new.amounts(at: seconds).filter { quota.hard[$0] != nil }
        .remainder(without: counted)
      // A status update reports usage that already exists, so it is charged but never rejected.
      if !added.isEmpty {
        related.append(try charge(added, quota, enforcesLimit: subresource != "status"))
      }
    }
    return related
  }

  /// Rejects new usage of a limited resource for which the namespace has no quota.
  private func requireQuota(for new: CountedObject, replacing old: Value?) throws(APIError) {
    let type = target.type
    for limited in settings.limitedResources
    where limited.applies(to: type) && target.namespace != nil {
      let amounts = new.amounts(at: target.stamp.seconds).remainder(without: ResourceList())
      let former = old.map { CountedObject($0, type).amounts(at: target.stamp.seconds) }
      if amounts.remainder(without: former ?? ResourceList()).isEmpty { return }

      if let message = limited.errorMessage(for: new, type, using: amounts, quotas?.quotas ?? []) {
        throw forbidden(message)
      }
    }
  }

  /// Returns the write that adds `added` to the quota's usage.
  private func charge(
    _ added: ResourceList, _ quota: Quota, enforcesLimit: Bool
  ) throws(APIError) -> RelatedRecord {
    if enforcesLimit, let excess = quota.excess(adding: added) { throw forbidden(excess.message) }
    var charged = quota
    charged.add(added)
    return try charged.update(at: target.stamp)
  }
}
