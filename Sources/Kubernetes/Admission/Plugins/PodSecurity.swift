internal import Documents

/// Checks pods against the Pod Security Standards.
///
/// Source: https://kubernetes.io/docs/concepts/security/pod-security-standards.
struct PodSecurity {
  /// The spec of a pod or pod template.
  private let spec: Value
  private let annotations: Value?
  private let containers: [Value]
  private var errorMessages: [String] = []

  /// Describes how a pod violates the level that the namespace's labels set for a mode; nil if it complies.
  static func violation(of pod: Value, _ labels: Value, _ mode: String) -> String? {
    let label = "pod-security.kubernetes.io/\(mode)"
    guard let level = labels[label]?.string, level != "privileged" else { return nil }
    var check = PodSecurity(pod)
    check.checkBaseline(isRestricted: level == "restricted")
    if level == "restricted" { check.checkRestricted() }
    if check.errorMessages.isEmpty { return nil }
    let version = labels["\(label)-version"]?.string ?? "latest"
    return "PodSecurity \"\(level):\(version)\": \(check.errorMessages.joined(separator: ", "))"
  }

  private init(_ pod: Value) {
    spec = pod["spec"] ?? .emptyObject
    annotations = pod[path: "metadata", "annotations"]
    containers = ["initContainers", "containers", "ephemeralContainers"]
      .flatMap { list in pod.list("spec", list) }
  }

  private static func quoted(_ names: [String]) -> String {
    names.map { "\"\($0)\"" }.joined(separator: ", ")
  }

  /// Returns `container "a"` or `containers "a", "b"`.
  private static func title(_ containers: [Value]) -> String {
    "container\(containers.count == 1 ? "" : "s") \(quoted(containers.map { $0.string("name") }))"
  }

  private mutating func report(_ what: String, _ details: [String]) {
    if !details.isEmpty { errorMessages.append("\(what) (\(details.joined(separator: "; ")))") }
  }

  private mutating func report(
    _ what: String, _ rule: String, where violates: (Value) -> Bool
  ) {
    let violators = containers.filter(violates)
    if !violators.isEmpty { report(what, ["\(Self.title(violators)) \(rule)"]) }
  }

  private static func context(_ container: Value, _ field: String) -> Value? {
    container[path: "securityContext", field]
  }

  // MARK: Baseline

  private static let baselineCapabilities: Set<Value> = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE",
    "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
  ]
  private static let safeSysctls: Set<Value> = [
    "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_unprivileged_port_start",
    "net.ipv4.tcp_syncookies", "net.ipv4.ping_group_range", "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout", "net.ipv4.tcp_keepalive_intvl",
    "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem",
  ]
  private static let seLinuxTypes: Set<Value> = [
    "", "container_t", "container_init_t", "container_kvm_t", "container_engine_t",
  ]

  /// Runs the checks of the baseline level. `isRestricted` skips those that the restricted level supersedes.
  private mutating func checkBaseline(isRestricted: Bool) {
    checkAppArmor()
    if !isRestricted { checkCapabilities() }
    let shared = ["hostNetwork", "hostPID", "hostIPC"].filter { spec[$0] == true }
    report(
      "host namespaces", shared.isEmpty ? [] : [shared.map { "\($0)=true" }.joined(separator: ", ")]
    )
    if !isRestricted {
      let volumes = spec.list("volumes").filter { $0["hostPath"] != nil }.map { $0.string("name") }
      report(
        "hostPath volumes",
        volumes.isEmpty ? [] : ["volume\(volumes.count == 1 ? "" : "s") \(Self.quoted(volumes))"])
    }
    checkPorts()
    report("privileged", "must not set securityContext.privileged=true") {
      Self.context($0, "privileged") == true
    }
    report("procMount", "must not set securityContext.procMount to \"Unmasked\"") {
      Self.context($0, "procMount") == "Unmasked"
    }
    checkSELinux()
    if !isRestricted { checkSeccomp() }
    let settings = spec.list("securityContext", "sysctls").compactMap { $0["name"] }
      .filter { !Self.safeSysctls.contains($0) }.compactMap(\.string)
    report("forbidden sysctls", settings.isEmpty ? [] : [settings.joined(separator: ", ")])
    checkWindows()
  }

  private mutating func checkAppArmor() {
    func violates(_ owner: Value) -> Bool {
      owner[path: "securityContext", "appArmorProfile", "type"] == "Unconfined"
    }
    var details: [String] = []
    let rule = "must not set AppArmor profile type to \"Unconfined\""
    if violates(spec) { details.append("pod \(rule)") }
    let violators = containers.filter(violates)
    if !violators.isEmpty { details.append("\(Self.title(violators)) \(rule)") }
    let prefix = "container.apparmor.security.beta.kubernetes.io/"
    for annotation in annotations?.object?.members ?? []
    where annotation.name.hasPrefix(prefix) && annotation.value == "unconfined" {
      details.append("annotation \(annotation.name)=\"unconfined\"")
    }
    report("forbidden AppArmor profile\(details.count == 1 ? "" : "s")", details)
  }

  private mutating func checkCapabilities() {
    var names: [String] = []
    let violators = containers.filter { container in
      let added = container.list("securityContext", "capabilities", "add")
        .filter { !Self.baselineCapabilities.contains($0) }.compactMap(\.string)
      names += added.filter { !names.contains($0) }
      return !added.isEmpty
    }
    if violators.isEmpty { return }
    report(
      "non-default capabilities",
      [
        "\(Self.title(violators)) must not include \(Self.quoted(names.sorted())) in "
          + "securityContext.capabilities.add"
      ])
  }

  private mutating func checkPorts() {
    var ports: [Int64] = []
    let violators = containers.filter { container in
      let used = container.list("ports").compactMap { $0["hostPort"]?.integerValue }
        .filter { $0 != 0 }
      ports += used.filter { !ports.contains($0) }
      return !used.isEmpty
    }
    if violators.isEmpty { return }
    let texts = ports.sorted().map(String.init).joined(separator: ", ")
    report(
      "hostPort",
      [
        "\(Self.title(violators)) use\(violators.count == 1 ? "s" : "") hostPort\(ports.count == 1 ? "" : "s") "
          + texts
      ])
  }

  private mutating func checkSELinux() {
    func violates(_ owner: Value) -> Bool {
      guard let options = owner[path: "securityContext", "seLinuxOptions"] else { return false }
      return !Self.seLinuxTypes.contains(options["type"] ?? "") || !options.string("user").isEmpty
        || !options.string("role").isEmpty
    }
    var details: [String] = []
    let rule = "set forbidden securityContext.seLinuxOptions"
    if violates(spec) { details.append("pod \(rule)") }
    let violators = containers.filter(violates)
    if !violators.isEmpty { details.append("\(Self.title(violators)) \(rule)") }
    report("seLinuxOptions", details)
  }

  private mutating func checkSeccomp() {
    func violates(_ owner: Value) -> Bool {
      owner[path: "securityContext", "seccompProfile", "type"] == "Unconfined"
    }
    var details: [String] = []
    let rule = "must not set securityContext.seccompProfile.type to \"Unconfined\""
    if violates(spec) { details.append("pod \(rule)") }
    let violators = containers.filter(violates)
    if !violators.isEmpty { details.append("\(Self.title(violators)) \(rule)") }
    report("seccompProfile", details)
  }

  private mutating func checkWindows() {
    func violates(_ owner: Value) -> Bool {
      owner[path: "securityContext", "windowsOptions", "hostProcess"] == true
    }
    var details: [String] = []
    let rule = "must not set securityContext.windowsOptions.hostProcess=true"
    if violates(spec) { details.append("pod \(rule)") }
    let violators = containers.filter(violates)
    if !violators.isEmpty { details.append("\(Self.title(violators)) \(rule)") }
    report("hostProcess", details)
  }

  // MARK: Restricted

  private static let restrictedVolumeTypes: Set<String> = [
    "name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image",
    "persistentVolumeClaim", "projected", "secret",
  ]

  private mutating func checkRestricted() {
    report(
      "allowPrivilegeEscalation != false",
      "must set securityContext.allowPrivilegeEscalation=false"
    ) { Self.context($0, "allowPrivilegeEscalation") != false }
    checkDroppedCapabilities()
    checkVolumes()
    checkUser()
    let isSafe = { (owner: Value) -> Bool? in
      owner[path: "securityContext", "seccompProfile", "type"]
        .map { $0 == "RuntimeDefault" || $0 == "Localhost" }
    }
    let rule =
      "must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\""
    checkInherited("seccompProfile", rule, rule, isSafe)
  }

  /// Checks a pod-level setting that each container can override.
  private mutating func checkInherited(
    _ what: String, _ rule: String, _ ownRule: String, _ isSafe: (Value) -> Bool?
  ) {
    let ofPod = isSafe(spec)
    var details: [String] = []
    if ofPod == false { details.append("pod \(ownRule)") }
    let violators = containers.filter { isSafe($0) == false }
    if !violators.isEmpty { details.append("\(Self.title(violators)) \(ownRule)") }
    let open = ofPod == nil ? containers.filter { isSafe($0) == nil } : []
    if details.isEmpty, !open.isEmpty { details.append("pod or \(Self.title(open)) \(rule)") }
    report(what, details)
  }

  private mutating func checkDroppedCapabilities() {
    let open = containers.filter {
      !$0.list("securityContext", "capabilities", "drop").contains("ALL")
    }
    var names: [String] = []
    let violators = containers.filter { container in
      let added = container.list("securityContext", "capabilities", "add")
        .filter { $0 != "NET_BIND_SERVICE" }.compactMap(\.string)
      names += added.filter { !names.contains($0) }
      return !added.isEmpty
    }
    var details: [String] = []
    if !open.isEmpty {
      details.append("\(Self.title(open)) must set securityContext.capabilities.drop=[\"ALL\"]")
    }
    if !violators.isEmpty {
      details.append(
        "\(Self.title(violators)) must not include \(Self.quoted(names.sorted())) in "
          + "securityContext.capabilities.add")
    }
    report("unrestricted capabilities", details)
  }

  private mutating func checkVolumes() {
    let violators = spec.list("volumes").compactMap { volume -> String? in
      let kind = volume.object?.members.first { !Self.restrictedVolumeTypes.contains($0.name) }?
        .name
      return kind.map {
        "volume \"\(volume.string("name"))\" uses restricted volume type \"\($0)\""
      }
    }
    report("restricted volume types", violators)
  }

  private mutating func checkUser() {
    checkInherited(
      "runAsNonRoot != true", "must set securityContext.runAsNonRoot=true",
      "must not set securityContext.runAsNonRoot=false"
    ) { $0[path: "securityContext", "runAsNonRoot"]?.boolValue }
    func isRoot(_ owner: Value) -> Bool { owner[path: "securityContext", "runAsUser"] == 0 }
    var details: [String] = []
    if isRoot(spec) { details.append("pod must not set runAsUser=0") }
    let violators = containers.filter(isRoot)
    if !violators.isEmpty { details.append("\(Self.title(violators)) must not set runAsUser=0") }
    report("runAsUser=0", details)
  }
}
