internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What a process in a pod has access to, besides the pod's Secrets.
struct PodPrivileges: Hashable {
  var account = "default"
  var mountsToken = true
  var reachesNode = false
}

extension PodPrivileges {
  /// The Linux capabilities that open the node's kernel, devices or files.
  private static let escapes: Set<ByteString> = [
    "ALL", "SYS_ADMIN", "SYS_MODULE", "SYS_RAWIO", "DAC_READ_SEARCH",
  ]

  /// - Parameter isTemplate: whether admission has yet to add the token's volume.
  init(of pod: Value, isTemplate: Bool) {
    let spec = pod["spec"] ?? .null
    let accounts = [spec.string("serviceAccountName"), spec.string("serviceAccount")]
    if let name = accounts.first(where: { !$0.isEmpty }) { account = name }

    let volumes = spec.list("volumes")
    let sources = volumes.flatMap { $0.list("projected", "sources") }
    let getsToken = isTemplate && spec["automountServiceAccountToken"] != false
    mountsToken = getsToken || sources.contains { $0["serviceAccountToken"] != nil }

    let containers = ["containers", "initContainers", "ephemeralContainers"].flatMap {
      spec.list($0)
    }
    let contexts = (containers + [spec]).compactMap { $0["securityContext"] }
    let seesHost = spec["hostPID"] == true || volumes.contains { $0["hostPath"] != nil }
    reachesNode = seesHost || contexts.contains(where: Self.isPrivileged)
  }

  private static func isPrivileged(_ context: Value) -> Bool {
    if context["privileged"] == true || context[path: "windowsOptions", "hostProcess"] == true {
      return true
    }
    // Container runtimes accept several spellings.
    let added = context.list("capabilities", "add").compactMap { $0.string?.uppercased() }
    return added.contains {
      escapes.contains($0.hasPrefix("CAP_") ? ByteString($0.dropFirst(4)) : $0)
    }
  }
}
