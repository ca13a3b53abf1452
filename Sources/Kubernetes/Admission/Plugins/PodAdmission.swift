internal import APIMachinery
internal import Authorization
internal import Documents
internal import Kinds
internal import Requests

/// What a new pod gets from its namespace and its classes.
struct PodAdmission: Sendable {
  var admission: Admission

  private static let tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"

  /// The service account that a pod runs as.
  static func account(of pod: Value) -> String {
    let name = pod.text("spec", "serviceAccountName")
    return name.isEmpty ? pod.text("spec", "serviceAccount", or: "default") : name
  }

  /// The pod with all that it takes from others.
  func admitted(_ pod: Value) throws(APIError) -> Value {
    let pod = LimitRanger.defaulted(pod, admission.objects(.limitRanges))
    guard case .object(var spec)? = pod["spec"] else { return pod }
    try addAccount(to: &spec, pod)
    try addPriority(to: &spec)
    addTolerations(to: &spec)
    try addRuntime(to: &spec)
    return pod.with("spec", .object(spec))
  }

  private func refused(_ message: String) -> APIError {
    .forbidden(admission.target.type, admission.target.name, message)
  }

  // MARK: Identity

  private func addAccount(to spec: inout Value.Object, _ pod: Value) throws(APIError) {
    if PodReferences.isMirror(pod) { return try checkMirror(pod) }
    let name = Self.account(of: pod)
    let namespace = admission.target.namespace ?? ""
    guard let account = admission.object(.serviceAccounts, name) else {
      throw refused(
        "error looking up service account \(namespace)/\(name): serviceaccount \"\(name)\" not found"
      )
    }
    spec["serviceAccountName"] = .string(name)
    spec["serviceAccount"] = .string(name)
    if spec["imagePullSecrets"] == nil { spec["imagePullSecrets"] = account["imagePullSecrets"] }
    let mounts =
      spec["automountServiceAccountToken"] ?? account["automountServiceAccountToken"] ?? true
    if mounts == true { addToken(to: &spec) }
  }

  /// A pod that a kubelet runs already stays as it is, and can have nothing that its node would have to read.
  private func checkMirror(_ pod: Value) throws(APIError) {
    for (type, name) in [("serviceaccounts", "service accounts"), ("secrets", "secrets")]
    where PodReferences.has(type, in: pod) {
      throw refused("a mirror pod may not reference \(name)")
    }
    let hasToken = pod.list("spec", "volumes").contains { volume in
      volume.list("projected", "sources").contains { $0["serviceAccountToken"] != nil }
    }
    if hasToken { throw refused("a mirror pod may not use ServiceAccountToken volume projections") }
  }

  /// Gives the account's token to all containers that have nothing in its place.
  private func addToken(to spec: inout Value.Object) {
    let volumes = spec["volumes"]?.elements ?? []
    let known = volumes.map { $0.text("name") }.first { $0.hasPrefix("kube-api-access-") }
    let name = known ?? "kube-api-access-" + admission.target.stamp.nameSuffix(1)
    let mount = Self.tokenMount.with("name", .string(name))
    var isNeeded = false
    for list in ["initContainers", "containers"] {
      guard let containers = spec[list]?.elements else { continue }
      spec[list] = .array(
        containers.map { container in
          let mounts = container.list("volumeMounts")
          if mounts.contains(where: { $0.text("mountPath") == Self.tokenPath }) { return container }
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

  private static let tokenVolume: Value = .object(["projected": FixedPart.token.value])

  // MARK: Scheduling

  private func addPriority(to spec: inout Value.Object) throws(APIError) {
    let classes = admission.objects(.priorityClasses)
    let name = spec["priorityClassName"]?.text ?? ""
    var found: Value?
    if name.isEmpty {
      found = classes.filter { $0["globalDefault"] == true }
        .min { $0.number("value") < $1.number("value") }
    } else {
      found = classes.first { $0.text("metadata", "name") == name }
      if found == nil { throw refused("no PriorityClass with name \(name) was found") }
    }
    let priority = found?.number("value") ?? 0
    if let given = spec["priority"]?.integerValue, given != priority {
      throw refused(
        "the integer value of priority (\(given)) must not be provided in pod spec; priority "
          + "admission controller computed \(priority) from the given PriorityClass name")
    }
    let policy =
      found?.text("preemptionPolicy", or: "PreemptLowerPriority") ?? "PreemptLowerPriority"
    if let given = spec["preemptionPolicy"]?.text, given != policy {
      throw refused(
        "the string value of PreemptionPolicy (\(given)) must not be provided in pod spec; priority "
          + "admission controller computed \(policy) from the given PriorityClass name")
    }
    if let found { spec["priorityClassName"] = found[path: "metadata", "name"] }
    spec["priority"] = .integer(priority)
    spec["preemptionPolicy"] = .string(policy)
  }

  /// A pod stays for some minutes on a node that does not answer, unless it says otherwise.
  private func addTolerations(to spec: inout Value.Object) {
    var tolerations = spec["tolerations"]?.elements ?? []
    for (key, toleration) in Self.usualTolerations {
      let isTolerated = tolerations.contains {
        ["", key].contains($0.text("key")) && ["", "NoExecute"].contains($0.text("effect"))
      }
      if !isTolerated { tolerations.append(toleration) }
    }
    spec["tolerations"] = .array(tolerations)
  }

  private static let usualTolerations = FixedPart.tolerations.map { part in
    (key: part.value.text("key"), toleration: part.value)
  }

  private func addRuntime(to spec: inout Value.Object) throws(APIError) {
    guard let name = spec["runtimeClassName"]?.text, !name.isEmpty else { return }
    guard let runtime = admission.object(.runtimeClasses, name) else {
      throw refused("pod rejected: RuntimeClass \"\(name)\" not found")
    }
    if let overhead = runtime[path: "overhead", "podFixed"] {
      if let given = spec["overhead"], given != overhead {
        throw refused(
          "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
      }
      spec["overhead"] = overhead
    }
    let wanted = runtime[path: "scheduling", "nodeSelector"]?.object?.members ?? []
    if !wanted.isEmpty {
      var selector = spec["nodeSelector"]?.object ?? Value.Object()
      for member in wanted {
        if let given = selector[member.name], given != member.value {
          throw refused(
            "conflict: runtimeClass.scheduling.nodeSelector[\(member.name)] = "
              + "\(member.value.text ?? ""); pod.spec.nodeSelector[\(member.name)] = "
              + "\(given.text ?? "")")
        }
        selector[member.name] = member.value
      }
      spec["nodeSelector"] = .object(selector)
    }
    let tolerations = spec["tolerations"]?.elements ?? []
    let added = runtime.list("scheduling", "tolerations").filter { !tolerations.contains($0) }
    if !added.isEmpty { spec["tolerations"] = .array(tolerations + added) }
  }
}
