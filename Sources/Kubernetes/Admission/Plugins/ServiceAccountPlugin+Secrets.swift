internal import APIMachinery
internal import Documents
internal import Primitives

/// A ServiceAccount with the annotation `kubernetes.io/enforce-mountable-secrets` limits its Pods to the Secrets that it lists.
extension ServiceAccountPlugin {
  var updates: [ByteString] { ["ephemeralcontainers"] }

  func validate(_ pod: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    guard let account = chain.object(.serviceAccounts, pod.string("spec", "serviceAccountName")),
      Self.limitsSecrets(account)
    else { return [] }
    let volumes = pod.list("spec", "volumes").compactMap { $0["secret"] }.map {
      (user: "volume with", secret: $0.string("secretName"))
    }
    try check(
      volumes + Self.uses(in: pod, "initContainers", "init container")
        + Self.uses(in: pod, "containers", "container"), account, chain)
    let listed = Set(account.list("imagePullSecrets"))
    for (index, secret) in pod.list("spec", "imagePullSecrets").enumerated()
    where !listed.contains(secret) {
      throw chain.forbidden(
        "imagePullSecrets[\(index)].name=\"\(secret.string("name"))\" is not allowed because service account"
          + " \(account.string("metadata", "name")) does not reference that imagePullSecret")
    }
    return []
  }

  func validate(
    _ pod: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  )
    throws(APIError) -> [ByteString]
  {
    let (name, uses) = (
      pod.string("spec", "serviceAccountName"),
      Self.uses(in: pod, "ephemeralContainers", "ephemeral container")
    )
    if uses.isEmpty { return [] }
    guard let account = try chain.storedObject(.serviceAccounts, name) else {
      throw Self.missingAccount(name, chain)
    }
    if Self.limitsSecrets(account) { try check(uses, account, chain) }
    return []
  }

  private static func limitsSecrets(_ account: Value) -> Bool {
    guard
      let text = account[
        path: "metadata", "annotations", "kubernetes.io/enforce-mountable-secrets"]?.string
    else { return false }
    return ["1", "t", "T", "true", "True", "TRUE"].contains(text)
  }

  /// Returns the Secrets in the environment of one list of containers.
  private static func uses(in pod: Value, _ list: ByteString, _ title: ByteString) -> [(
    user: ByteString, secret: ByteString
  )] {
    pod.list("spec", list).flatMap { container in
      let user = "\(title) \(container.string("name")) with"
      let variables = container.list("env").compactMap { variable in
        variable[path: "valueFrom", "secretKeyRef"].map {
          ("\(user) envVar \(variable.string("name")) referencing", $0.string("name"))
        }
      }
      return variables
        + container.list("envFrom").compactMap { $0["secretRef"] }.map {
          ("\(user) envFrom referencing", $0.string("name"))
        }
    }
  }

  private func check(
    _ uses: [(user: ByteString, secret: ByteString)], _ account: Value, _ chain: AdmissionChain
  ) throws(APIError) {
    let listed = Set(account.list("secrets").map { $0.string("name") })
    guard let use = uses.first(where: { !listed.contains($0.secret) }) else { return }
    throw chain.forbidden(
      "\(use.user) secret.secretName=\"\(use.secret)\" is not allowed because service account"
        + " \(account.string("metadata", "name")) does not reference that secret")
  }
}
