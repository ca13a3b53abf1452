internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

extension ObjectDescription {
  mutating func describeNode(_ node: Value) {
    let roles = TableColumns.builtInCell("Roles", of: .nodes).map { $0(node, context) } ?? ""
    describeIdentity(node) { $0.pair("Roles", roles) }
    text.pair("CreationTimestamp", node.string("metadata", "creationTimestamp"))
    text.pairs(
      "Taints",
      node.list("spec", "taints").map {
        $0.string("key") + ($0.string("value").isEmpty ? "" : "=\($0.string("value"))") + ":"
          + $0.string("effect")
      })
    text.pair("Unschedulable", Cells.boolValue(node[path: "spec", "unschedulable"], or: false))
    describeConditions(node, details: true)
    text.line("Addresses:")
    for address in node.list("status", "addresses") {
      text.pair(address.string("type"), address.string("address"), indent: 1)
    }
    text.section("Capacity", node[path: "status", "capacity"])
    text.section("Allocatable", node[path: "status", "allocatable"])
    let system = node[path: "status", "nodeInfo"]?.object?.members ?? []
    if !system.isEmpty { text.line("System Info:") }
    for member in system where member.value.string != nil {
      text.pair(Self.label(member.name), GoText.text(member.value), indent: 1)
    }
    let ranges = node.list("spec", "podCIDRs").map(GoText.text)
    if !ranges.isEmpty { text.pair("PodCIDRs", ranges.joined(separator: ",")) }
    text.pair("ProviderID", ifSet: node.string("spec", "providerID"))
  }

  mutating func describeService(_ service: Value) {
    describeIdentity(service)
    text.pair("Selector", Cells.labels(service[path: "spec", "selector"]))
    text.pair("Type", service.string("spec", "type", or: "ClusterIP"))
    for (label, field) in [
      ("IP Family Policy", "ipFamilyPolicy"), ("External Name", "externalName"),
      ("Session Affinity", "sessionAffinity"), ("External Traffic Policy", "externalTrafficPolicy"),
      ("Internal Traffic Policy", "internalTrafficPolicy"),
    ] { text.pair(label, ifSet: service.string("spec", field)) }
    let families = service.list("spec", "ipFamilies").map(GoText.text)
    if !families.isEmpty { text.pair("IP Families", families.joined(separator: ",")) }
    text.pair("IP", service.string("spec", "clusterIP"))
    let addresses = service.list("spec", "clusterIPs").map(GoText.text)
    if addresses.count > 1 { text.pair("IPs", addresses.joined(separator: ",")) }
    let external = service.list("spec", "externalIPs").map(GoText.text)
    if !external.isEmpty { text.pair("External IPs", external.joined(separator: ",")) }
    let balancers = service.list("status", "loadBalancer", "ingress").map {
      $0.string("ip", or: $0.string("hostname"))
    }
    if !balancers.isEmpty { text.pair("LoadBalancer Ingress", balancers.joined(separator: ", ")) }
    for port in service.list("spec", "ports") {
      let `protocol` = port.string("protocol", or: "TCP")
      text.add([
        "Port:", port.string("name", or: "<unset>"), "\(port.number("port"))/\(`protocol`)",
      ])
      text.pair("TargetPort", "\(port.string("targetPort", or: port.string("port")))/\(`protocol`)")
      if let node = port["nodePort"]?.integerValue, node > 0 {
        text.add(["NodePort:", port.string("name", or: "<unset>"), "\(node)/\(`protocol`)"])
      }
    }
  }

  mutating func describeDeployment(_ deployment: Value) {
    describeIdentity(deployment)
    text.pair("CreationTimestamp", deployment.string("metadata", "creationTimestamp"))
    text.pair("Selector", Cells.selector(deployment[path: "spec", "selector"]))
    let status = deployment["status"]
    text.pair(
      "Replicas",
      "\(deployment.number("spec", "replicas", or: 1)) desired | "
        + "\(status?.number("updatedReplicas") ?? 0) updated | "
        + "\(status?.number("replicas") ?? 0) total | "
        + "\(status?.number("availableReplicas") ?? 0) available | "
        + "\(status?.number("unavailableReplicas") ?? 0) unavailable")
    text.pair("StrategyType", deployment.string("spec", "strategy", "type", or: "RollingUpdate"))
    text.pair("MinReadySeconds", ByteString(deployment.number("spec", "minReadySeconds")))
    if let rolling = deployment[path: "spec", "strategy", "rollingUpdate"] {
      text.pair(
        "RollingUpdateStrategy",
        "\(rolling.string("maxUnavailable", or: "25%")) max unavailable, "
          + "\(rolling.string("maxSurge", or: "25%")) max surge")
    }
    text.line("Pod Template:")
    let template = deployment[path: "spec", "template"] ?? .emptyObject
    text.pairs("Labels", Self.entries(template[path: "metadata", "labels"], "="), indent: 1)
    let annotations = Self.entries(template[path: "metadata", "annotations"], ": ")
    if !annotations.isEmpty { text.pairs("Annotations", annotations, indent: 1) }
    text.pair("Service Account", ifSet: template.string("spec", "serviceAccountName"), indent: 1)
    describe(containersOf: template, indent: 1)
    describe(volumes: template.list("spec", "volumes"))
    describeConditions(deployment, details: false)
  }
}
