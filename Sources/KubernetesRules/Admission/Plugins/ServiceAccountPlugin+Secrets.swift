internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A ServiceAccount with the annotation `kubernetes.io/enforce-mountable-secrets` limits its Pods to the Secrets that it lists.
extension ServiceAccountPlugin {
  var updates: [ByteString] { ["ephemeralcontainers"] }

  func validate(_ pod: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    guard let account = chain.object(.serviceAccounts, Pod(pod).spec.text(\.serviceAccountName)),
      Self.limitsSecrets(account)
    else { return [] }
    let volumes = Pod(pod).spec.volumes.compactMap { $0[\.secret] }.map {
      (user: "volume with", secret: SecretVolumeSource($0).text(\.secretName))
    }
    try check(
      volumes + Self.uses(in: pod, \.initContainers, "init container")
        + Self.uses(in: pod, \.containers, "container"), account, chain)
    let listed = Set(ServiceAccount(account).imagePullSecrets)
    for (index, secret) in Pod(pod).spec.imagePullSecrets.enumerated()
    where !listed.contains(secret) {
      throw chain.forbidden(
        "\(\PodSpec.imagePullSecrets)[\(index)].name=\"\(secret.text(\.name))\" is not allowed because service account"
          + " \(account.metadata.text(\.name)) does not reference that imagePullSecret")
    }
    return []
  }

  func validate(
    _ pod: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  )
    throws(APIError) -> [ByteString]
  {
    let name = Pod(pod).spec.text(\.serviceAccountName)
    let uses = Self.uses(in: pod, \.ephemeralContainers, "ephemeral container")
    if uses.isEmpty { return [] }
    guard let account = try chain.storedObject(.serviceAccounts, name) else {
      throw Self.missingAccount(name, chain)
    }
    if Self.limitsSecrets(account) { try check(uses, account, chain) }
    return []
  }

  private static func limitsSecrets(_ account: Value) -> Bool {
    let text = account.metadata.annotations["kubernetes.io/enforce-mountable-secrets"]
    guard let text else { return false }
    return ["1", "t", "T", "true", "True", "TRUE"].contains(text)
  }

  private typealias Use = (user: ByteString, secret: ByteString)

  /// Returns the Secrets in the environment of one list of containers.
  private static func uses(in pod: Value, _ list: PodSpec.Field, _ title: ByteString) -> [Use] {
    Pod(pod).spec.containers(in: list).flatMap { container in
      let user = "\(title) \(container.text(\.name)) with"
      let variables = container.env.filter { $0[\.valueFrom?.secretKeyRef] != nil }.map {
        ("\(user) envVar \($0.text(\.name)) referencing", $0.text(\.valueFrom?.secretKeyRef?.name))
      }
      return variables
        + container.envFrom.compactMap { $0[\.secretRef] }.map {
          ("\(user) envFrom referencing", SecretEnvSource($0).text(\.name))
        }
    }
  }

  private func check(_ uses: [Use], _ account: Value, _ chain: AdmissionChain) throws(APIError) {
    let listed = Set(ServiceAccount(account).secrets.map { $0.text(\.name) })
    guard let use = uses.first(where: { !listed.contains($0.secret) }) else { return }
    throw chain.forbidden(
      "\(use.user) secret.secretName=\"\(use.secret)\" is not allowed because service account"
        + " \(account.metadata.text(\.name)) does not reference that secret")
  }
}
