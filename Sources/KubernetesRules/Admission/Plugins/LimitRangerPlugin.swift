internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Applies the defaults of the namespace's LimitRanges to Pods, and enforces their bounds.
struct LimitRangerPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .limitRanger }
  var resources: [ResourceType]? { [.pods, .persistentVolumeClaims] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    [ResourceType.limitRanges.prefix(namespace: target.namespace)]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    if chain.target.type.isA(.pods) {
      object = LimitRanger.defaulted(object, chain.objects(.limitRanges))
    }
  }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    let messages = LimitRanger.errorMessages(
      about: object, chain.target.type, chain.objects(.limitRanges))
    if messages.isEmpty { return [] }
    throw chain.forbidden(messages.aggregated)
  }
}

/// Of a Pod's updates, only a resize can change its resources.
extension LimitRangerPlugin {
  var updates: [ByteString] { ["", "resize"] }

  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] {
    subresource.isEmpty && target.type.isA(.pods)
      ? [] : [ResourceType.limitRanges.prefix(namespace: target.namespace)]
  }

  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) {
    guard subresource == "resize", old.metadata[\.deletionTimestamp] == nil else { return }
    let defaulted = Pod(LimitRanger.defaulted(object, chain.objects(.limitRanges)))
    object = Pod(object).changed { $0[\.spec] = defaulted[\.spec] }.raw
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    let isExempt =
      subresource.isEmpty && chain.target.type.isA(.pods)
      || old.metadata[\.deletionTimestamp] != nil
    return isExempt ? [] : try validate(object, chain)
  }
}
