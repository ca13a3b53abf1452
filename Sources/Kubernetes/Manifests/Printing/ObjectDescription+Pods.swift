internal import Documents
internal import Kinds
internal import Primitives

extension ObjectDescription {
  mutating func describePod(_ pod: Value) {
    let summary = PodSummary(pod)
    describeIdentity(pod) { text in
      if let priority = pod[path: "spec", "priority"]?.integerValue {
        text.pair("Priority", ByteString(priority))
      }
      for (label, field) in [
        ("Priority Class Name", "priorityClassName"), ("Runtime Class Name", "runtimeClassName"),
        ("Service Account", "serviceAccountName"),
      ] where !pod.string("spec", field).isEmpty { text.pair(label, pod.string("spec", field)) }
      let host = pod.string("status", "hostIP")
      let node = pod.string("spec", "nodeName", or: Cells.none)
      text.pair("Node", host.isEmpty ? node : "\(node)/\(host)")
      let start = pod.string("status", "startTime")
      if !start.isEmpty { text.pair("Start Time", start) }
    }
    text.pair("Status", summary.reason)
    for (label, field) in [("Reason", "reason"), ("Message", "message")]
    where !pod.string("status", field).isEmpty { text.pair(label, pod.string("status", field)) }
    text.pair("IP", pod.string("status", "podIP"))
    let addresses = pod.list("status", "podIPs").map { $0.string("ip") }
    if addresses.count > 1 { text.pairs("IPs", addresses) }
    let owner = pod.list("metadata", "ownerReferences").first {
      $0["controller"]?.boolValue == true
    }
    if let owner { text.pair("Controlled By", owner.string("kind") + "/" + owner.string("name")) }
    describe(
      containers: pod.list("spec", "initContainers"),
      statuses: pod.list("status", "initContainerStatuses"), title: "Init Containers")
    describe(
      containers: pod.list("spec", "containers"), statuses: pod.list("status", "containerStatuses"),
      title: "Containers")
    describeConditions(pod, details: false)
    describe(volumes: pod.list("spec", "volumes"))
    let quality = pod.string("status", "qosClass")
    if !quality.isEmpty { text.pair("QoS Class", quality) }
    text.pairs("Node-Selectors", Self.entries(pod[path: "spec", "nodeSelector"], "="))
    text.pairs("Tolerations", pod.list("spec", "tolerations").map(Self.toleration))
  }

  /// Describes the containers of a pod or pod template.
  mutating func describe(containers: [Value], statuses: [Value], title: ByteString, indent: Int = 0)
  {
    if containers.isEmpty { return }
    text.line("\(title):", indent: indent)
    for container in containers {
      let name = container.string("name")
      text.line("\(name):", indent: indent + 1)
      describe(
        container, status: statuses.first { $0.string("name") == name }, indent: indent + 2)
    }
  }

  private mutating func describe(_ container: Value, status: Value?, indent: Int) {
    if let id = status?.string("containerID"), !id.isEmpty {
      text.pair("Container ID", id, indent: indent)
    }
    text.pair("Image", container.string("image"), indent: indent)
    if let id = status?.string("imageID"), !id.isEmpty { text.pair("Image ID", id, indent: indent) }
    let ports = container.list("ports").map {
      "\($0.number("containerPort"))/\($0.string("protocol", or: "TCP"))"
        + ($0.string("name").isEmpty ? "" : " (\($0.string("name")))")
    }
    text.pair(
      ports.count > 1 ? "Ports" : "Port",
      ports.isEmpty ? Cells.none : ports.joined(separator: ", "), indent: indent)
    for (label, field) in [("Command", "command"), ("Args", "args")] {
      let words = container.list(field).map(GoText.text)
      if words.isEmpty { continue }
      text.line("\(label):", indent: indent)
      for word in words { text.line(word, indent: indent + 1) }
    }
    if let status {
      describe(state: status["state"], label: "State", indent: indent)
      if let last = status["lastState"], last.object?.isEmpty == false {
        describe(state: last, label: "Last State", indent: indent)
      }
      text.pair("Ready", status["ready"]?.boolValue == true ? "True" : "False", indent: indent)
      text.pair("Restart Count", ByteString(status.number("restartCount")), indent: indent)
    }
    for (label, field) in [("Limits", "limits"), ("Requests", "requests")] {
      let amounts = container[path: "resources", field]?.object?.members ?? []
      if amounts.isEmpty { continue }
      text.line("\(label):", indent: indent)
      for amount in amounts {
        text.pair(amount.name, GoText.text(amount.value), indent: indent + 1)
      }
    }
    for (label, field) in [
      ("Liveness", "livenessProbe"), ("Readiness", "readinessProbe"), ("Startup", "startupProbe"),
    ] {
      if let probe = container[field] { text.pair(label, Self.probe(probe), indent: indent) }
    }
    describe(environment: container, indent: indent)
    let mounts = container.list("volumeMounts")
    if mounts.isEmpty { text.pair("Mounts", Cells.none, indent: indent) }
    if !mounts.isEmpty { text.line("Mounts:", indent: indent) }
    for mount in mounts {
      let mode = mount["readOnly"]?.boolValue == true ? "ro" : "rw"
      text.line(
        "\(mount.string("mountPath")) from \(mount.string("name")) (\(mode))", indent: indent + 1)
    }
  }

  private mutating func describe(environment container: Value, indent: Int) {
    let sources = container.list("envFrom").map { source in
      let reference =
        source["configMapRef"].map { ($0.string("name"), "ConfigMap") }
        ?? source["secretRef"].map { ($0.string("name"), "Secret") } ?? ("", "")
      return (reference.0, reference.1)
    }
    if !sources.isEmpty { text.line("Environment Variables from:", indent: indent) }
    for (name, kind) in sources { text.add([name, kind], indent: indent + 1) }
    let variables = container.list("env")
    if variables.isEmpty { text.pair("Environment", Cells.none, indent: indent) }
    if !variables.isEmpty { text.line("Environment:", indent: indent) }
    for variable in variables {
      var value = variable.string("value")
      if let field = variable[path: "valueFrom", "fieldRef"] {
        value = "(\(field.string("apiVersion", or: "v1")):\(field.string("fieldPath")))"
      } else if let key = variable[path: "valueFrom", "secretKeyRef"] {
        value = "<set to the key '\(key.string("key"))' in secret '\(key.string("name"))'>"
      } else if let key = variable[path: "valueFrom", "configMapKeyRef"] {
        value = "<set to the key '\(key.string("key"))' of config map '\(key.string("name"))'>"
      } else if let field = variable[path: "valueFrom", "resourceFieldRef"] {
        value = "(\(field.string("resource")))"
      }
      text.pair(variable.string("name"), value, indent: indent + 1)
    }
  }

  private mutating func describe(state: Value?, label: ByteString, indent: Int) {
    guard let member = state?.object?.members.first else {
      text.pair(label, "Waiting", indent: indent)
      return
    }
    text.pair(label, Self.label(member.name), indent: indent)
    for (label, field) in [
      ("Reason", "reason"), ("Message", "message"), ("Exit Code", "exitCode"),
      ("Signal", "signal"), ("Started", "startedAt"), ("Finished", "finishedAt"),
    ] where !member.value.string(field).isEmpty {
      text.pair(label, member.value.string(field), indent: indent + 1)
    }
  }

  mutating func describe(volumes: [Value]) {
    if volumes.isEmpty {
      text.pair("Volumes", Cells.none)
      return
    }
    text.line("Volumes:")
    for volume in volumes {
      text.line("\(volume.string("name")):", indent: 1)
      for member in volume.object?.members ?? [] where member.name != "name" {
        text.pair("Type", Self.label(member.name), indent: 2)
        for field in member.value.object?.members ?? [] {
          text.pair(Self.label(field.name), GoText.text(field.value), indent: 2)
        }
      }
    }
  }

  private static func probe(_ probe: Value) -> ByteString {
    var kind = "unknown"
    if let get = probe["httpGet"] {
      kind =
        "http-get \(get.string("scheme", or: "HTTP").lowercased())://\(get.string("host")):"
        + "\(get.string("port"))\(get.string("path"))"
    } else if let command = probe["exec"] {
      kind = "exec [\(command.list("command").map(GoText.text).joined(separator: " "))]"
    } else if let socket = probe["tcpSocket"] {
      kind = "tcp-socket \(socket.string("host")):\(socket.string("port"))"
    } else if let call = probe["grpc"] {
      kind = "grpc <pod>:\(call.string("port")) \(call.string("service"))"
    }
    return "\(kind) delay=\(probe.number("initialDelaySeconds"))s "
      + "timeout=\(probe.number("timeoutSeconds", or: 1))s "
      + "period=\(probe.number("periodSeconds", or: 10))s "
      + "#success=\(probe.number("successThreshold", or: 1)) "
      + "#failure=\(probe.number("failureThreshold", or: 3))"
  }

  private static func toleration(_ toleration: Value) -> ByteString {
    let value = toleration.string("value")
    let effect = toleration.string("effect")
    var text =
      toleration.string("key") + (value.isEmpty ? "" : "=\(value)")
      + (effect.isEmpty ? "" : ":\(effect)")
    if toleration.string("operator") == "Exists", value.isEmpty { text += " op=Exists" }
    if let seconds = toleration["tolerationSeconds"]?.integerValue { text += " for \(seconds)s" }
    return text
  }
}
