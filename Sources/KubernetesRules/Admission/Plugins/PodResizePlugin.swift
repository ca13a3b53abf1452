internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Rejects a resize that a Pod's node cannot carry out: kube-apiserver's NodeDeclaredFeatureValidator and PodResizeValidator.
struct PodResizePlugin: AdmissionPlugin {
  /// Nil, because it stands for two plugins, each of which `validate` checks.
  var name: AdmissionPluginName? { nil }
  var resources: [ResourceType]? { [.pods] }
  var creates: [ByteString] { [] }
  var updates: [ByteString] { ["resize"] }

  private static let initContainerFeature = "InPlacePodVerticalScalingInitContainers"

  func validate(
    _ pod: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  )
    throws(APIError) -> [ByteString]
  {
    let (pod, old) = (Pod(pod), Pod(old))
    let name = pod.spec.text(\.nodeName)
    let checksFeatures = chain.settings.enables(.nodeDeclaredFeatureValidator)
    let checksNode = chain.settings.enables(.podResizeValidator)
    guard checksFeatures || checksNode, !name.isEmpty, pod[\.spec] != old[\.spec] else { return [] }
    let quoted = GoText.quoted(name)
    guard let node = try chain.storedObject(.nodes, name) else {
      throw chain.forbidden("node \(quoted) not found")
    }
    let resizesInitContainer = zip(pod.spec.initContainers, old.spec.initContainers)
      .contains { $0.restartPolicy != "Always" && $0[\.resources] != $1[\.resources] }
    if checksFeatures, resizesInitContainer,
      !Node(node).status.declaredFeatures.contains(Self.initContainerFeature)
    {
      throw chain.forbidden(
        "pod update requires features \(Self.initContainerFeature) which are not available on node \(quoted)"
      )
    }
    guard checksNode else { return [] }
    func refusal(_ reason: FieldError.Reason, _ message: ByteString) -> APIError {
      var error = chain.forbidden(message)
      error.details?.causes = [FieldError(reason: reason, field: "", message: "")]
      return error
    }
    if let system = node.metadata[\.labels]?["kubernetes.io/os"]?.string, system != "linux" {
      throw refusal(
        .unsupportedPlatform,
        "pod resize is only supported on linux nodes, node \(quoted) is \(GoText.quoted(system))")
    }
    let (requested, allocatable) = (
      PodResources.amounts(of: pod.changed { $0[\.status] = nil }),
      ResourceList(Node(node).status[\.allocatable])
    )
    // CPU is shown in millicores, and memory in bytes.
    let shortages = [("cpu", 1_000_000 as Int128), ("memory", 1_000_000_000)].compactMap {
      resource, unit -> ByteString? in
      let (wanted, available) = (
        requested[resource]?.billionths ?? 0, allocatable[resource]?.billionths ?? 0
      )
      return wanted > available
        ? "\(resource), requested: \((wanted - 1) / unit + 1), allocatable: \(available / unit)"
        : nil
    }
    if shortages.isEmpty { return [] }
    throw refusal(
      .nodeCapacity,
      "node didn't have enough allocatable resources: " + shortages.joined(separator: "; "))
  }
}
