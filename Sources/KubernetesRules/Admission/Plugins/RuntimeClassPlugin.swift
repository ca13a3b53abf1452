internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Adds the overhead, node selector and tolerations of a Pod's RuntimeClass.
struct RuntimeClassPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .runtimeClass }
  var resources: [ResourceType]? { [.pods] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    if mayChange { return [ResourceType.runtimeClasses.prefix()] }
    guard let name = Pod(object).spec[\.runtimeClassName]?.string else { return [] }
    return [ResourceType.runtimeClasses.key(namespace: nil, name: name)]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    if Pod(object).spec[\.runtimeClassName] == nil { return }
    try object.withSpec { (spec) throws(APIError) in
      guard let name = spec.runtimeClassName, !name.isEmpty else { return }
      guard let runtime = chain.object(.runtimeClasses, name).map(RuntimeClass.init(raw:)) else {
        throw chain.forbidden("pod rejected: RuntimeClass \"\(name)\" not found")
      }
      if let overhead = runtime[\.overhead?.podFixed] {
        if let given = spec[\.overhead], given != overhead {
          throw chain.forbidden(
            "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
        }
        spec[\.overhead] = overhead
      }
      var selector = spec.nodeSelector
      for (key, wanted) in runtime.scheduling?.nodeSelector ?? [:] {
        if let given = selector[key], given != wanted {
          throw chain.forbidden(
            "conflict: runtimeClass.scheduling.nodeSelector[\(key)] = \(wanted); "
              + "pod.spec.nodeSelector[\(key)] = \(given)")
        }
        selector[key] = wanted
      }
      if !selector.isEmpty { spec.nodeSelector = selector }
      let known = Set(spec.tolerations)
      let added = (runtime.scheduling?.tolerations ?? []).filter { !known.contains($0) }
      if !added.isEmpty { spec.tolerations += added }
    }
  }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    let spec = Pod(object).spec
    if spec[\.overhead] == nil { return [] }
    let runtime = spec[\.runtimeClassName]?.string.flatMap { chain.object(.runtimeClasses, $0) }
    if RuntimeClass(runtime ?? .null)[\.overhead] != nil { return [] }
    throw chain.forbidden(
      "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")
  }
}
