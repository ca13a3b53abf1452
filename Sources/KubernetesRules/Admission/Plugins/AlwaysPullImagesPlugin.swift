internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Sets every pull policy of a Pod to `Always`, so that it needs credentials for an image that its node already has.
struct AlwaysPullImagesPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .alwaysPullImages }
  var resources: [ResourceType]? { [.pods] }

  private var lists: [PartialKeyPath<PodSpec>] {
    [\.initContainers, \.containers, \.ephemeralContainers]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) {
    var pod = Pod(object)
    for list in lists where pod.spec[list] != nil {
      let containers = pod.spec.containers(in: list).map { container in
        container.changed { $0[\.imagePullPolicy] = "Always" }.raw
      }
      pod.spec[list] = .array(containers)
    }
    if pod.spec.volumes.contains(where: { $0.image != nil }) {
      pod.spec.volumes.values = pod.spec.volumes.map { volume in
        volume.changed { $0.image?[\.pullPolicy] = "Always" }.raw
      }
    }
    object = pod.raw
  }

  /// Rejects a policy that a webhook has changed back.
  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    func require(_ policy: ByteString, at path: ByteString) throws(APIError) {
      if policy == "Always" { return }
      throw chain.forbidden(
        "spec.\(path): Unsupported value: \"\(policy)\": supported values: \"Always\"")
    }

    let spec = Pod(object).spec
    for list in lists {
      for (index, container) in spec.containers(in: list).enumerated() {
        try require(
          container.text(\.imagePullPolicy), at: "\(list.fieldPath)[\(index)].imagePullPolicy")
      }
    }
    for (index, volume) in spec.volumes.enumerated() {
      guard let image = volume.image else { continue }
      let path: ByteString = "\((\PodSpec.volumes).fieldPath)[\(index)].image.pullPolicy"
      try require(image.text(\.pullPolicy), at: path)
    }
    return []
  }

  var updates: [ByteString] { [""] }

  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) {
    if addsImage(object, to: old) { mutate(&object, chain) }
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    try addsImage(object, to: old) ? validate(object, chain) : []
  }

  /// The policy is immutable, so other updates must leave a Pod from before the plugin alone.
  private func addsImage(_ pod: Value, to old: Value) -> Bool {
    func images(_ pod: Value) -> Set<ByteString> {
      Set(Pod(pod).spec.containersByList.joined().map { $0.text(\.image) })
    }
    return !images(pod).isSubset(of: images(old))
  }
}
