internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Sets a Pod's priority and preemption policy from its PriorityClass, or from the global default, of which there is at most one.
struct PriorityPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .priority }
  var resources: [ResourceType]? { [.pods, .priorityClasses] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    [ResourceType.priorityClasses.prefix()]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    guard chain.target.type.isA(.pods) else { return }
    try object.withSpec { (spec) throws(APIError) in
      let name = spec.priorityClassName
      let found =
        name.isEmpty
        ? globalDefault(chain)
        : chain.objects(.priorityClasses).first { $0.metadata.text(\.name) == name }.map {
          PriorityClass($0)
        }
      if found == nil, !name.isEmpty {
        throw chain.forbidden("no PriorityClass with name \(name) was found")
      }
      let priority = found?.value ?? 0
      if let given = spec[\.priority]?.integerValue, given != priority {
        throw chain.forbidden(
          "the integer value of priority (\(given)) must not be provided in pod spec; priority "
            + "admission controller computed \(priority) from the given PriorityClass name")
      }
      let policy =
        found?.text(\.preemptionPolicy, or: "PreemptLowerPriority") ?? "PreemptLowerPriority"
      if let given = spec[\.preemptionPolicy]?.string, given != policy {
        throw chain.forbidden(
          "the string value of PreemptionPolicy (\(given)) must not be provided in pod spec; priority "
            + "admission controller computed \(policy) from the given PriorityClass name")
      }
      if let found { spec[\.priorityClassName] = found.metadata[\.name] }
      spec.priority = priority
      spec.preemptionPolicy = PodPreemptionPolicy(policy)
    }
  }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    guard chain.target.type.isA(.priorityClasses), PriorityClass(object).globalDefault,
      let other = globalDefault(chain)?.metadata.text(\.name), other != chain.target.name
    else { return [] }
    throw chain.forbidden(
      "PriorityClass \(other) is already marked as default. Only one default can exist")
  }

  private func globalDefault(_ chain: AdmissionChain) -> PriorityClass? {
    chain.objects(.priorityClasses).map { PriorityClass($0) }.filter { $0.globalDefault }.min {
      $0.value < $1.value
    }
  }

  var updates: [ByteString] { [""] }

  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] {
    target.type.isA(.pods) ? [] : [ResourceType.priorityClasses.prefix()]
  }

  /// Keeps what the plugin has set, so that a client can send its original manifest again.
  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) {
    for field in [\.spec.priority, \.spec.preemptionPolicy] as [Pod.Field]
    where Pod(object)[field] == nil {
      if let value = Pod(old)[field] { object = Pod(object).changed { $0[field] = value }.raw }
    }
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    try validate(object, chain)
  }
}
