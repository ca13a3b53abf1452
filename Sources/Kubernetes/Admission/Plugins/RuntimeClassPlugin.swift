internal import APIMachinery
internal import Documents
internal import Primitives
internal import Requests

/// Adds the overhead, node selector and tolerations of a Pod's RuntimeClass.
struct RuntimeClassPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .runtimeClass }
  var resources: [ResourceType]? { [.pods] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    if mayChange { return [ResourceType.runtimeClasses.prefix()] }
    guard let name = object[path: "spec", "runtimeClassName"]?.string else { return [] }
    return [ResourceType.runtimeClasses.key(namespace: nil, name: name)]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    if object[path: "spec", "runtimeClassName"] == nil { return }
    try object.withSpec { (spec) throws(APIError) in
      guard let name = spec["runtimeClassName"]?.string, !name.isEmpty else { return }
      guard let runtime = chain.object(.runtimeClasses, name) else {
        throw chain.forbidden("pod rejected: RuntimeClass \"\(name)\" not found")
      }
      if let overhead = runtime[path: "overhead", "podFixed"] {
        if let given = spec["overhead"], given != overhead {
          throw chain.forbidden(
            "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
        }
        spec["overhead"] = overhead
      }
      let wanted = runtime[path: "scheduling", "nodeSelector"]?.object?.members ?? []
      if !wanted.isEmpty {
        var selector = spec["nodeSelector"]?.object ?? Value.Object()
        for member in wanted {
          if let given = selector[member.name], given != member.value {
            throw chain.forbidden(
              "conflict: runtimeClass.scheduling.nodeSelector[\(member.name)] = "
                + "\(member.value.string ?? ""); pod.spec.nodeSelector[\(member.name)] = "
                + "\(given.string ?? "")")
          }
          selector[member.name] = member.value
        }
        spec["nodeSelector"] = .object(selector)
      }
      let tolerations = spec["tolerations"]?.elements ?? []
      let known = Set(tolerations)
      let added = runtime.list("scheduling", "tolerations").filter { !known.contains($0) }
      if !added.isEmpty { spec["tolerations"] = .array(tolerations + added) }
    }
  }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    guard let spec = object["spec"], spec["overhead"] != nil else { return [] }
    let runtime = spec["runtimeClassName"]?.string.flatMap { chain.object(.runtimeClasses, $0) }
    if runtime?["overhead"] != nil { return [] }
    throw chain.forbidden(
      "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")
  }
}
