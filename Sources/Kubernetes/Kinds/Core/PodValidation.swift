internal import APIMachinery
internal import Documents

extension RuleChecker {
  mutating func checkPod(_ spec: Value) {
    // A StatefulSet's pods get a volume for each claim template.
    let claims = kind == "apps/StatefulSet" ? root.list("spec", "volumeClaimTemplates") : []
    let volumes = (spec["volumes"]?.elements ?? []).compactMap { $0["name"]?.string }
    pod = PodScope(
      volumes: Set(volumes + claims.compactMap { $0[path: "metadata", "name"]?.string }),
      graceSeconds: spec["terminationGracePeriodSeconds"]?.integerValue ?? 30)
    checkRepeated(volumes, "volumes")
    checkContainerNames(spec)
    checkPorts(spec)
    checkNetwork(spec)
    checkScheduling(spec)
    if let system = spec["os"]?["name"]?.string, !["linux", "windows"].contains(system) {
      unsupported("os", .string(system), ["linux", "windows"])
    }
    if kind == "/Pod", isNew, spec["ephemeralContainers"] != nil {
      forbidden("ephemeralContainers", "cannot be set on create")
    }
  }

  private mutating func checkRepeated(_ names: [String], _ field: String) {
    if names.count < 2 { return }
    var seen: Set<String> = []
    for (index, name) in names.enumerated() where !name.isEmpty && !seen.insert(name).inserted {
      duplicate("\(field)[\(index)].name", .string(name))
    }
  }

  private mutating func checkContainerNames(_ spec: Value) {
    let lists = ["containers", "initContainers", "ephemeralContainers"].map { (list: String) in
      (name: list, containers: spec[list]?.elements ?? [])
    }
    let isAlone = lists[0].containers.count == 1 && lists[1...].allSatisfy { $0.containers.isEmpty }
    var seen: Set<String> = []
    for (list, containers) in isAlone ? [] : lists {
      for (index, container) in containers.enumerated() {
        guard let name = container["name"]?.string, !name.isEmpty else { continue }
        if !seen.insert(name).inserted { duplicate("\(list)[\(index)].name", .string(name)) }
      }
    }
    each("initContainers", of: spec) { checker, _, container in
      if container["restartPolicy"] == "Always" { return }
      for field in ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"]
      where container[field] != nil {
        checker.forbidden(field, "may not be set for init containers without restartPolicy=Always")
      }
    }
  }

  /// Checks that host ports are unique and, with `hostNetwork`, equal to their container ports.
  private mutating func checkPorts(_ spec: Value) {
    var seen: Set<String> = []
    each("containers", of: spec) { checker, _, container in
      checker.each("ports", of: container) { checker, _, port in
        guard let hostPort = port["hostPort"]?.integerValue, hostPort != 0 else { return }
        let text =
          "\(port["protocol"]?.string ?? "TCP")/\(port["hostIP"]?.string ?? "")/\(hostPort)"
        if !seen.insert(text).inserted { checker.duplicate("hostPort", .string(text)) }
        if spec["hostNetwork"] == .bool(true), port["containerPort"] != port["hostPort"] {
          checker.invalid(
            "hostPort", port["hostPort"], "must match `containerPort` when `hostNetwork` is true")
        }
      }
    }
  }

  private mutating func checkNetwork(_ spec: Value) {
    if spec["hostUsers"] == .bool(false) {
      for field in ["hostNetwork", "hostPID", "hostIPC"] where spec[field] == .bool(true) {
        forbidden(field, "when `hostUsers` is false")
      }
    }
    let servers = spec[path: "dnsConfig", "nameservers"]?.elements ?? []
    if spec["dnsPolicy"] == "None" {
      if spec["dnsConfig"] == nil {
        required("dnsConfig", "must provide `dnsConfig` when `dnsPolicy` is None")
      } else if servers.isEmpty {
        required("dnsConfig.nameservers", "must have one when `dnsPolicy` is None")
      }
    }
    if servers.count > 3 {
      invalid("dnsConfig.nameservers", .array(servers), "must not have more than 3 nameservers")
    }
    for (index, server) in servers.enumerated() {
      check(server, .address, at: "dnsConfig.nameservers[\(index)]")
    }
    for (number, alias) in (spec["hostAliases"]?.elements ?? []).enumerated() {
      for (index, name) in (alias["hostnames"]?.elements ?? []).enumerated() {
        check(name, .alwaysSubdomain, at: "hostAliases[\(number)].hostnames[\(index)]")
      }
    }
  }

  private mutating func checkScheduling(_ spec: Value) {
    let gates = spec["schedulingGates"]?.elements ?? []
    if !gates.isEmpty, spec["nodeName"] != nil {
      forbidden("nodeName", "cannot be set until all schedulingGates have been cleared")
    }
    var seen: Set<Value> = []
    for (index, gate) in gates.enumerated() where !seen.insert(gate).inserted {
      duplicate("schedulingGates[\(index)]", gate["name"])
    }
    seen = []
    for (index, constraint) in (spec["topologySpreadConstraints"]?.elements ?? []).enumerated() {
      let pair = Value.array(
        [constraint["topologyKey"], constraint["whenUnsatisfiable"]].map { $0 ?? .null })
      if !seen.insert(pair).inserted {
        duplicate("topologySpreadConstraints[\(index)].{topologyKey, whenUnsatisfiable}", pair)
      }
    }
  }

  /// Checks that `localhostProfile` is set if and only if the profile's type is `Localhost`.
  mutating func checkProfile(_ profile: Value, _ title: String) {
    let isLocal = profile["type"] == "Localhost"
    if isLocal, profile["localhostProfile"] == nil {
      required("localhostProfile", "must be set when \(title) type is Localhost")
    } else if !isLocal, profile["localhostProfile"] != nil {
      invalid(
        "localhostProfile", profile["localhostProfile"],
        "can only be set when \(title) type is Localhost")
    }
  }

  mutating func checkNodeSelector(_ selector: Value) {
    if (selector["nodeSelectorTerms"]?.elements ?? []).isEmpty {
      required("nodeSelectorTerms", "must have at least one node selector term")
    }
  }

  mutating func checkNodeSelectorTerm(_ term: Value) {
    each("matchExpressions", of: term) { checker, _, requirement in
      let values = requirement["values"]?.elements ?? []
      switch requirement["operator"]?.string ?? "" {
      case "In", "NotIn":
        if values.isEmpty {
          checker.required("values", "must be specified when `operator` is 'In' or 'NotIn'")
        }
      case "Exists", "DoesNotExist": checker.forbidValues(values)
      case "Gt", "Lt":
        if values.count != 1 {
          checker.required(
            "values", "must be specified single value when `operator` is 'Lt' or 'Gt'")
        }
      default:
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      }
      let key = requirement["key"]?.string ?? ""
      checker.invalid("key", key, NameRules.errorMessages(qualifiedName: key))
    }
    each("matchFields", of: term) { checker, _, requirement in
      if requirement["key"] != "metadata.name" {
        checker.invalid("key", requirement["key"] ?? "", "must be metadata.name")
      }
      if !["In", "NotIn"].contains(requirement["operator"]?.string ?? "") {
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      } else if requirement["values"]?.elements?.count != 1 {
        checker.required("values", "must be only one value when `operator` is 'In' or 'NotIn'")
      }
    }
  }

  mutating func checkAffinityTerm(_ term: Value) {
    for (index, namespace) in (term["namespaces"]?.elements ?? []).enumerated() {
      let text = namespace.string ?? ""
      invalid("namespaces[\(index)]", text, NameRules.errorMessages(label: text))
    }
  }

  mutating func checkToleration(_ toleration: Value) {
    let key = toleration["key"]?.string ?? ""
    let comparison = toleration["operator"]?.string ?? "Equal"
    let value = toleration["value"]?.string ?? ""
    if !key.isEmpty { invalid("key", key, NameRules.errorMessages(qualifiedName: key)) }
    if key.isEmpty, comparison != "Exists" {
      invalid(
        "operator", toleration["operator"] ?? "",
        "operator must be Exists when `key` is empty, which means \"match all values and all keys\""
      )
    }
    if toleration["tolerationSeconds"] != nil, toleration["effect"] != "NoExecute" {
      invalid(
        "effect", toleration["effect"] ?? "",
        "effect must be 'NoExecute' when `tolerationSeconds` is set")
    }
    switch comparison {
    case "Equal": invalid("operator", value, NameRules.errorMessages(labelValue: value))
    case "Exists":
      if !value.isEmpty {
        invalid("operator", .string(value), "value must be empty when `operator` is 'Exists'")
      }
    default: unsupported("operator", toleration["operator"], ["Equal", "Exists"])
    }
  }

  /// Checks that a workload's pods always restart and have no `activeDeadlineSeconds`.
  mutating func checkLongRunningPods(_ template: Value?) {
    let spec = template?["spec"]
    if let policy = spec?["restartPolicy"], policy != "Always" {
      unsupported("template.spec.restartPolicy", policy, ["Always"])
    }
    if spec?["activeDeadlineSeconds"] != nil {
      forbidden(
        "template.spec.activeDeadlineSeconds",
        "activeDeadlineSeconds in ReplicaSet is not Supported")
    }
  }
}
