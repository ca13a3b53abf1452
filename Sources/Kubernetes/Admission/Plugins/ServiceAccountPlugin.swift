internal import APIMachinery
internal import Authorization
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests

/// Sets a Pod's ServiceAccount, and adds the account's image pull secrets and a token volume.
struct ServiceAccountPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .serviceAccount }
  var resources: [ResourceType]? { [.pods] }

  private static let tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"

  private static func account(of pod: Value) -> ByteString {
    let name = pod.string("spec", "serviceAccountName")
    return name.isEmpty ? pod.string("spec", "serviceAccount", or: "default") : name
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
    guard object["spec"]?.object != nil else { return }
    if PodReferences.isMirror(object) { return try checkMirror(object, chain) }
    let name = Self.account(of: object)
    try object.withSpec { (spec) throws(APIError) in
      let isImplied = name == "default" && chain.settings.assumesDefaultAccount
      guard let account = chain.object(.serviceAccounts, name) ?? (isImplied ? .emptyObject : nil)
      else {
        throw Self.missingAccount(name, chain)
      }
      spec["serviceAccountName"] = .string(name)
      spec["serviceAccount"] = .string(name)
      if spec["imagePullSecrets"] == nil { spec["imagePullSecrets"] = account["imagePullSecrets"] }
      let mounts =
        spec["automountServiceAccountToken"] ?? account["automountServiceAccountToken"] ?? true
      if mounts == true { addToken(to: &spec, chain) }
    }
  }

  static func missingAccount(_ name: ByteString, _ chain: AdmissionChain) -> APIError {
    chain.forbidden(
      "error looking up service account \(chain.target.namespace ?? "")/\(name): serviceaccount \"\(name)\" not found"
    )
  }

  /// Checks that a mirror pod references no service account or Secret.
  private func checkMirror(_ pod: Value, _ chain: AdmissionChain) throws(APIError) {
    for (type, name) in [("serviceaccounts", "service accounts"), ("secrets", "secrets")]
    where PodReferences.has(type, in: pod) {
      throw chain.forbidden("a mirror pod may not reference \(name)")
    }
    let hasToken = pod.list("spec", "volumes").contains { volume in
      volume.list("projected", "sources").contains { $0["serviceAccountToken"] != nil }
    }
    if hasToken {
      throw chain.forbidden("a mirror pod may not use ServiceAccountToken volume projections")
    }
  }

  /// Mounts the token volume in every container that has no mount at the token path.
  private func addToken(to spec: inout Value.Object, _ chain: AdmissionChain) {
    let volumes = spec["volumes"]?.elements ?? []
    let known = volumes.map { $0.string("name") }.first { $0.hasPrefix("kube-api-access-") }
    let name = known ?? "kube-api-access-" + chain.target.stamp.nameSuffix(1)
    let mount = Self.tokenMount.with("name", .string(name))
    var isNeeded = false
    for list in ["initContainers", "containers"] {
      guard let containers = spec[list]?.elements else { continue }
      spec[list] = .array(
        containers.map { container in
          let mounts = container.list("volumeMounts")
          if mounts.contains(where: { $0.string("mountPath") == Self.tokenPath }) {
            return container
          }
          isNeeded = true
          return container.with("volumeMounts", .array(mounts + [mount]))
        })
    }
    if isNeeded, known == nil {
      spec["volumes"] = .array(volumes + [Self.tokenVolume.with("name", .string(name))])
    }
  }

  private static let tokenMount: Value = .object([
    "mountPath": .string(tokenPath), "name": "", "readOnly": true,
  ])

  private static let tokenVolume: Value = .object(["projected": InjectedValue.token.value])
}
