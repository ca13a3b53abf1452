internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

extension ObjectDescription {
  mutating func describePod(_ pod: Value) {
    let summary = PodSummary(pod)
    describeIdentity(pod) { text in
      text.pair("Priority", ifSet: pod.string("spec", "priority"))
      text.pair("Priority Class Name", ifSet: pod.string("spec", "priorityClassName"))
      text.pair("Runtime Class Name", ifSet: pod.string("spec", "runtimeClassName"))
      text.pair("Service Account", ifSet: pod.string("spec", "serviceAccountName"))
      let host = pod.string("status", "hostIP")
      let node = pod.string("spec", "nodeName", or: Cells.none)
      text.pair("Node", host.isEmpty ? node : "\(node)/\(host)")
      text.pair("Start Time", ifSet: pod.string("status", "startTime"))
    }
    text.pair("Status", summary.reason)
    text.pair("Reason", ifSet: pod.string("status", "reason"))
    text.pair("Message", ifSet: pod.string("status", "message"))
    text.pair("IP", pod.string("status", "podIP"))
    let addresses = pod.list("status", "podIPs").map { $0.string("ip") }
    if addresses.count > 1 { text.pairs("IPs", addresses) }
    let owner = pod.list("metadata", "ownerReferences").first { $0["controller"] == true }
    if let owner { text.pair("Controlled By", owner.string("kind") + "/" + owner.string("name")) }
    describe(containersOf: pod)
    describeConditions(pod, details: false)
    describe(volumes: pod.list("spec", "volumes"))
    text.pair("QoS Class", ifSet: pod.string("status", "qosClass"))
    text.pairs("Node-Selectors", Self.entries(pod[path: "spec", "nodeSelector"], "="))
    text.pairs("Tolerations", pod.list("spec", "tolerations").map(Self.toleration))
  }

  /// Describes the containers of a pod or pod template.
  mutating func describe(containersOf pod: Value, indent: Int = 0) {
    for (title, kind) in [("Init Containers", "initContainer"), ("Containers", "container")] {
      let containers = pod.list("spec", kind + "s")
      if !containers.isEmpty { text.line("\(title):", indent: indent) }
      for container in containers {
        let name = container.string("name")
        let status = pod.list("status", kind + "Statuses").first { $0.string("name") == name }
        text.line("\(name):", indent: indent + 1)
        describe(container, status: status, indent: indent + 2)
      }
    }
  }

  private mutating func describe(_ container: Value, status: Value?, indent: Int) {
    text.pair("Container ID", ifSet: status?.string("containerID"), indent: indent)
    text.pair("Image", container.string("image"), indent: indent)
    text.pair("Image ID", ifSet: status?.string("imageID"), indent: indent)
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
    text.section("Limits", container[path: "resources", "limits"], indent: indent)
    text.section("Requests", container[path: "resources", "requests"], indent: indent)
    for label in ["Liveness", "Readiness", "Startup"] {
      let probe = container[label.lowercased() + "Probe"]
      text.pair(label, ifSet: probe.map(Self.probe), indent: indent)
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
      source["configMapRef"].map { ($0.string("name"), "ConfigMap") }
        ?? source["secretRef"].map { ($0.string("name"), "Secret") } ?? ("", "")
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
      return text.pair(label, "Waiting", indent: indent)
    }
    text.pair(label, Self.label(member.name), indent: indent)
    for (label, field) in [
      ("Reason", "reason"), ("Message", "message"), ("Exit Code", "exitCode"),
      ("Signal", "signal"), ("Started", "startedAt"), ("Finished", "finishedAt"),
    ] { text.pair(label, ifSet: member.value.string(field), indent: indent + 1) }
  }

  mutating func describe(volumes: [Value]) {
    if volumes.isEmpty { return text.pair("Volumes", Cells.none) }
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
