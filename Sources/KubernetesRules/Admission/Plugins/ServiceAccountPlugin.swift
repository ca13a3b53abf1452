internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Sets a Pod's ServiceAccount, and adds the account's image pull secrets and a token volume.
struct ServiceAccountPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .serviceAccount }
  var resources: [ResourceType]? { [.pods] }

  private static let tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"

  private static func account(of pod: Value) -> ByteString {
    let name = Pod(pod).spec.text(\.serviceAccountName)
    return name.isEmpty ? Pod(pod).spec.text(\.serviceAccount, or: "default") : name
  }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    let accounts = ResourceType.serviceAccounts
    return [
      mayChange
        ? accounts.prefix(namespace: target.namespace)
        : accounts.key(namespace: target.namespace, name: Self.account(of: object))
    ]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    guard case .object = Pod(object).spec.raw else { return }
    if PodReferences.isMirror(object) { return try checkMirror(object, chain) }
    let name = Self.account(of: object)
    try object.withSpec { (spec) throws(APIError) in
      let isImplied = name == "default" && chain.settings.assumesDefaultAccount
      guard let account = chain.object(.serviceAccounts, name) ?? (isImplied ? .emptyObject : nil)
      else {
        throw Self.missingAccount(name, chain)
      }
      (spec.serviceAccountName, spec.serviceAccount) = (name, name)
      if let secrets = ServiceAccount(account)[\.imagePullSecrets], spec[\.imagePullSecrets] == nil
      {
        spec[\.imagePullSecrets] = secrets
      }
      let mounts =
        spec[\.automountServiceAccountToken] ?? ServiceAccount(account)[
          \.automountServiceAccountToken] ?? true
      if mounts == true { addToken(to: &spec, chain) }
    }
  }

  static func missingAccount(_ name: ByteString, _ chain: AdmissionChain) -> APIError {
    var error = chain.forbidden(
      "error looking up service account \(chain.target.namespace ?? "")/\(name): serviceaccount \"\(name)\" not found"
    )
    error.isPremature = name == "default"
    return error
  }

  /// Checks that a mirror pod references no service account or Secret.
  private func checkMirror(_ pod: Value, _ chain: AdmissionChain) throws(APIError) {
    for (type, name) in [("serviceaccounts", "service accounts"), ("secrets", "secrets")]
    where PodReferences.has(type, in: pod) {
      throw chain.forbidden("a mirror pod may not reference \(name)")
    }
    let hasToken = Pod(pod).spec.volumes.contains { volume in
      (volume.projected?.sources ?? []).contains { $0[\.serviceAccountToken] != nil }
    }
    if hasToken {
      throw chain.forbidden("a mirror pod may not use ServiceAccountToken volume projections")
    }
  }

  /// Mounts the token volume in every container that has no mount at the token path.
  private func addToken(to spec: inout PodSpec, _ chain: AdmissionChain) {
    let known = spec.volumes.map(\.name).first { $0.hasPrefix("kube-api-access-") }
    let name = known ?? "kube-api-access-" + chain.target.stamp.nameSuffix(1)
    let mount = Self.tokenMount.changed { $0.name = name }
    var isNeeded = false
    func addMount(to container: inout Container) {
      if container.volumeMounts.contains(where: { $0.mountPath == Self.tokenPath }) { return }
      isNeeded = true
      if case .object = container.raw { container.volumeMounts.append(mount) }
    }
    if !spec.initContainers.isEmpty { spec.initContainers.updateEach(addMount) }
    if !spec.containers.isEmpty { spec.containers.updateEach(addMount) }
    if isNeeded, known == nil { spec.volumes.append(Self.tokenVolume.changed { $0.name = name }) }
  }

  private static let tokenMount = VolumeMount {
    ($0.mountPath, $0.name, $0.readOnly) = (tokenPath, "", true)
  }

  private static let tokenVolume = Volume { $0[\.projected] = InjectedValue.token.value }
}
