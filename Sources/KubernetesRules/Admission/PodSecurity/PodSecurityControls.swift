internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// The controls of the Pod Security Standards. Clients match on the messages, so they are those of kube-apiserver.
///
/// Source: https://kubernetes.io/docs/concepts/security/pod-security-standards.
struct PodSecurityControls {
  typealias Finding = (control: ByteString, detail: ByteString)

  private let spec: PodSpec
  private let annotations: Value?
  private let containers: [Container]
  private let version: Int
  private var findings: [Finding] = []

  /// Returns the controls that a pod or a pod template violates.
  static func findings(in pod: Value, _ standard: PodSecurityStandard) -> [Finding] {
    if standard.level == .privileged { return [] }
    var controls = PodSecurityControls(
      spec: Pod(pod).spec, annotations: pod.metadata[\.annotations],
      containers: Array(Pod(pod).spec.containersByList.joined()), version: standard.version)
    // A restricted control replaces its baseline counterpart from the version that introduced it.
    let isRestricted = standard.level == .restricted
    func isReplaced(since version: Int) -> Bool { isRestricted && standard.version >= version }
    let hasUserNamespace = standard.version >= 35 && controls.spec[\.hostUsers] == false
    let isWindows = standard.version >= 25 && controls.spec.os?.name == "windows"

    controls.checkAppArmor()
    if !isReplaced(since: 22) { controls.checkCapabilities() }
    controls.checkHostNamespaces()
    if !isRestricted { controls.checkHostPaths() }
    controls.checkHostPorts()
    if standard.version >= 34 { controls.checkProbeHosts() }
    controls.forbid("privileged", path: \.privileged, true, onPod: false)
    if !isReplaced(since: 35), !hasUserNamespace { controls.checkProcMount() }
    controls.checkSELinux()
    if !isReplaced(since: 19) { controls.checkSeccomp(isRequired: false) }
    controls.checkSysctls()
    controls.forbid("hostProcess", path: \.windowsOptions?.hostProcess, true)
    guard isRestricted else { return controls.findings }

    if standard.version >= 8, !isWindows { controls.checkPrivilegeEscalation() }
    if standard.version >= 22, !isWindows { controls.checkDroppedCapabilities() }
    if standard.version >= 35 { controls.checkProcMount() }
    controls.checkVolumeTypes()
    if !hasUserNamespace { controls.checkUser() }
    if standard.version >= 19, !isWindows { controls.checkSeccomp(isRequired: true) }
    return controls.findings
  }

  // MARK: Baseline

  private static let baselineCapabilities: Set = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE",
    "SETFCAP", "SETGID", "SETPCAP",
    "SETUID", "SYS_CHROOT",
  ]
  /// The allowed values, each with the minor version that first allows it.
  private static let safeSysctls = [
    "kernel.shm_rmid_forced": 0, "net.ipv4.ip_local_port_range": 0,
    "net.ipv4.ip_unprivileged_port_start": 0,
    "net.ipv4.tcp_syncookies": 0, "net.ipv4.ping_group_range": 0,
    "net.ipv4.ip_local_reserved_ports": 27,
    "net.ipv4.tcp_keepalive_time": 29, "net.ipv4.tcp_fin_timeout": 29,
    "net.ipv4.tcp_keepalive_intvl": 29,
    "net.ipv4.tcp_keepalive_probes": 29, "net.ipv4.tcp_rmem": 32, "net.ipv4.tcp_wmem": 32,
  ]
  private static let seLinuxTypes = [
    "": 0, "container_t": 0, "container_init_t": 0, "container_kvm_t": 0, "container_engine_t": 31,
  ]

  private func isAllowed(_ value: ByteString, by table: [ByteString: Int]) -> Bool {
    table[value].map { $0 <= version } ?? false
  }

  private mutating func checkAppArmor() {
    let fields = violators { Self.unconfined($0[\.appArmorProfile]) }
    let legacy = legacyProfiles(["", "runtime/default"]) {
      $0.hasPrefix("container.apparmor.security.beta.kubernetes.io/")
    }
    let values = (fields?.values ?? []) + legacy
    if values.isEmpty { return }
    let setters = [fields?.subject, legacy.isEmpty ? nil : plural("annotation", legacy)].compactMap(
      \.self
    ).joined(separator: " and ")
    report(
      plural("forbidden AppArmor profile", values),
      "\(setters) must not set AppArmor profile type to \(quoted(values))")
  }

  private mutating func checkCapabilities() {
    addedCapabilities(beyond: Self.baselineCapabilities).map {
      report("non-default capabilities", $0)
    }
  }

  private mutating func checkHostNamespaces() {
    let shared = [\PodSpec.hostNetwork, \.hostPID, \.hostIPC].filter { spec[keyPath: $0] }
    report("host namespaces", shared.map { "\($0.fieldPath)=true" }.joined(separator: ", "))
  }

  private mutating func checkHostPaths() {
    let names = spec.volumes.filter { $0[\.hostPath] != nil }.map { $0.text(\.name) }
    if !names.isEmpty { report("hostPath volumes", counted("volume", names)) }
  }

  private mutating func checkHostPorts() {
    guard
      let (names, ports) = offenders(
        in: containers, { $0.ports.map { "\($0.hostPort)" }.filter { $0 != "0" } }
      )
    else { return }
    report(
      "hostPort",
      "\(using("container", names)) \(plural("hostPort", ports)) \(ports.joined(separator: ", "))")
  }

  private mutating func checkProbeHosts() {
    let found = offenders(in: containers) { container in
      let probes = [container.livenessProbe, container.readinessProbe, container.startupProbe]
      let hooks = [container.lifecycle?.postStart, container.lifecycle?.preStop]
      let handlers: [Probe] = (probes + hooks.map { $0?.as(Probe.self) }).compactMap(\.self)
      return handlers.flatMap { [$0.text(\.httpGet?.host), $0.text(\.tcpSocket?.host)] }
        .filter { !$0.isEmpty }
    }
    guard let (names, hosts) = found else { return }
    report(
      "probe or lifecycle host",
      "\(using("container", sorted(names))) \(counted("probe or lifecycle host", hosts))")
  }

  private mutating func checkProcMount() {
    guard
      let found = violators(
        onPod: false, { [$0.text(\.procMount, or: "Default")].filter { $0 != "Default" } })
    else { return }
    report(
      "procMount",
      "\(found.subject) must not set securityContext.procMount to \(quoted(found.values))")
  }

  private mutating func checkSELinux() {
    func types(_ context: SecurityContext) -> [ByteString] {
      [context.text(\.seLinuxOptions?.type)].filter { !isAllowed($0, by: Self.seLinuxTypes) }
    }
    func fields(_ context: SecurityContext) -> [ByteString] {
      let options = context.seLinuxOptions ?? SELinuxOptions()
      return [\SELinuxOptions.user, \.role].filter { !options.text($0).isEmpty }.map(\.fieldPath)
    }
    guard let subject = violators({ types($0) + fields($0) })?.subject else { return }
    let reasons =
      (violators(types).map { [counted("type", $0.values)] } ?? [])
      + (violators(fields)?.values ?? []).reversed().map { "\($0) may not be set" }
    report(
      "seLinuxOptions",
      "\(subject) set forbidden securityContext.seLinuxOptions: \(reasons.joined(separator: "; "))")
  }

  private mutating func checkSeccomp(isRequired: Bool) {
    if version < 19 {
      let keys =
        ["seccomp.security.alpha.kubernetes.io/pod"]
        + containers.map { "container.seccomp.security.alpha.kubernetes.io/" + $0.text(\.name) }
      let legacy = legacyProfiles(["runtime/default", "docker/default"], under: keys.contains)
      if !legacy.isEmpty {
        report(
          "seccompProfile",
          "forbidden \(plural("annotation", legacy)) \(legacy.joined(separator: ", "))")
      }
    } else if let found = violators({ Self.unconfined($0[\.seccompProfile]) }) {
      report(
        "seccompProfile",
        "\(found.subject) must not set securityContext.seccompProfile.type to \(quoted(found.values))"
      )
    } else if isRequired {
      require(
        "seccompProfile", field: \.seccompProfile, #".type to "RuntimeDefault" or "Localhost""#)
    }
  }

  private mutating func checkSysctls() {
    let names = (spec.securityContext?.sysctls ?? []).map { $0.text(\.name) }.filter {
      !isAllowed($0, by: Self.safeSysctls)
    }
    report("forbidden sysctls", names.joined(separator: ", "))
  }

  // MARK: Restricted

  private static let safeVolumeTypes: [Volume.Field] = [
    \.configMap, \.csi, \.downwardAPI, \.emptyDir, \.ephemeral, \.image, \.persistentVolumeClaim,
    \.projected, \.secret,
  ]

  private mutating func checkPrivilegeEscalation() {
    guard
      let found = violators(onPod: false, { $0[\.allowPrivilegeEscalation] == false ? [] : [""] })
    else { return }
    report(
      "allowPrivilegeEscalation != false",
      "\(found.subject) must set securityContext.allowPrivilegeEscalation=false")
  }

  private mutating func checkDroppedCapabilities() {
    let kept = violators(onPod: false) {
      ($0.capabilities?.drop ?? []).contains("ALL") ? [] : [""]
    }
    .map { #"\#($0.subject) must set securityContext.capabilities.drop=["ALL"]"# }
    report(
      "unrestricted capabilities",
      [kept, addedCapabilities(beyond: ["NET_BIND_SERVICE"])].compactMap(\.self).joined(
        separator: "; "))
  }

  private mutating func checkVolumeTypes() {
    let found = offenders(in: spec.volumes) { volume in
      Self.safeVolumeTypes.contains { volume[$0] != nil }
        ? [] : [volume.changed { $0[\.name] = nil }.raw.object?.members.first?.name ?? "unknown"]
    }
    guard let (names, types) = found else { return }
    report(
      "restricted volume types",
      "\(using("volume", names)) \(counted("restricted volume type", types))")
  }

  private mutating func checkUser() {
    if !forbid("runAsNonRoot != true", path: \.runAsNonRoot, false) {
      require("runAsNonRoot != true", field: \.runAsNonRoot, "=true")
    }
    if version >= 23, let found = violators({ $0[\.runAsUser] == 0 ? [""] : [] }) {
      report("runAsUser=0", "\(found.subject) must not set runAsUser=0")
    }
  }

  // MARK: Shared rules

  /// The pod's context, for the fields that it shares with a container's.
  private var podContext: SecurityContext { SecurityContext(spec[\.securityContext] ?? .null) }

  private mutating func report(_ control: ByteString, _ detail: ByteString) {
    if !detail.isEmpty { findings.append((control, detail)) }
  }

  /// Returns the names of the containers or volumes that have forbidden values, and those values.
  private func offenders<Item: ObjectView>(
    in items: some Sequence<Item>, _ forbidden: (Item) -> [ByteString]
  ) -> (
    names: [ByteString], values: [ByteString]
  )? {
    let found = items.map { (name: $0.as(Container.self).text(\.name), values: forbidden($0)) }
      .filter {
        !$0.values.isEmpty
      }
    return found.isEmpty ? nil : (found.map(\.name), sorted(found.flatMap(\.values)))
  }

  /// Returns who has forbidden values in their `securityContext`, as in `pod and container "a"`, and those values.
  private func violators(onPod: Bool = true, _ forbidden: (SecurityContext) -> [ByteString]) -> (
    subject: ByteString, values: [ByteString]
  )? {
    let own = onPod ? forbidden(podContext) : []
    let others = offenders(in: containers) { forbidden($0.securityContext ?? SecurityContext()) }
    let subjects =
      (own.isEmpty ? [] : ["pod"]) + (others.map { [counted("container", $0.names)] } ?? [])
    return subjects.isEmpty
      ? nil : (subjects.joined(separator: " and "), sorted(own + (others?.values ?? [])))
  }

  /// Reports a flag in a `securityContext`. Returns whether it is set anywhere.
  @discardableResult
  private mutating func forbid(
    _ control: ByteString, path: SecurityContext.Field, _ value: Bool, onPod: Bool = true
  )
    -> Bool
  {
    guard
      let found = violators(onPod: onPod, { $0[path]?.boolValue == value ? [""] : [] })
    else { return false }
    report(control, "\(found.subject) must not set securityContext.\(path)=\(value)")
    return true
  }

  /// Reports the containers that neither set a field of `securityContext` nor inherit it from the pod.
  private mutating func require(
    _ control: ByteString, field: SecurityContext.Field, _ setting: ByteString
  ) {
    guard podContext[field] == nil,
      let found = violators(onPod: false, { $0[field] == nil ? [""] : [] })
    else { return }
    report(control, "pod or \(found.subject) must set securityContext.\(field)\(setting)")
  }

  private func addedCapabilities(beyond allowed: Set<ByteString>) -> ByteString? {
    violators(onPod: false) {
      ($0.capabilities?.add.strings ?? []).filter { !allowed.contains($0) }
    }
    .map {
      "\($0.subject) must not include \(quoted($0.values)) in securityContext.capabilities.add"
    }
  }

  /// Returns the type of an AppArmor or seccomp profile, unless it confines the container.
  private static func unconfined(_ profile: Value?) -> [ByteString] {
    [profile.map { SeccompProfile($0).text(\.type) }].compactMap(\.self).filter {
      $0 != "RuntimeDefault" && $0 != "Localhost"
    }
  }

  /// Returns the profile annotations that name neither an allowed nor a local profile.
  private func legacyProfiles(_ allowed: [ByteString], under isProfile: (ByteString) -> Bool)
    -> [ByteString]
  {
    sorted(
      (annotations?.object?.members ?? []).compactMap { member in
        guard isProfile(member.name), let text = member.value.string, !allowed.contains(text),
          !text.hasPrefix("localhost/")
        else { return nil }
        return "\(member.name)=\(GoText.quoted(text))"
      })
  }
}

private func sorted(_ texts: [ByteString]) -> [ByteString] {
  Set(texts).sorted()
}
private func quoted(_ texts: [ByteString]) -> ByteString {
  texts.map { "\"\($0)\"" }.joined(separator: ", ")
}
private func plural(_ noun: ByteString, _ items: [ByteString]) -> ByteString {
  items.count == 1 ? noun : noun + "s"
}
/// Returns `container "a"` or `containers "a", "b"`.
private func counted(_ noun: ByteString, _ names: [ByteString]) -> ByteString {
  "\(plural(noun, names)) \(quoted(names))"
}
private func using(_ noun: ByteString, _ names: [ByteString]) -> ByteString {
  counted(noun, names) + (names.count == 1 ? " uses" : " use")
}
