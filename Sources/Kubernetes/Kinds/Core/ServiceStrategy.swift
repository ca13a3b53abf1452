internal import APIMachinery
internal import Documents

/// The strategy for Services. `ServiceAllocator` in the Registry module allocates their ClusterIPs and NodePorts.
struct ServiceStrategy: ResourceStrategy {
  var kinds: [String] { ["/Service"] }
  var nameRule: NameRules.Rule { .label }
  var allowsCreateOnUpdate: Bool { true }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.serviceCells }
  var allocatesAddresses: Bool { true }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    defaultIPFamilies(&object)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    keepAllocatedFields(&object, from: old)
    defaultIPFamilies(&object)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var errors: [FieldError] = []
    if old["spec"]?.hasHealthCheckPort == true, new["spec"]?.hasHealthCheckPort == true,
      let before = old[path: "spec", "healthCheckNodePort"],
      before != new[path: "spec", "healthCheckNodePort"]
    {
      errors.append(.forbidden("spec.healthCheckNodePort", "field is immutable"))
    }
    guard new[path: "spec", "type"] != "ExternalName",
      let before = old[path: "spec", "clusterIP"], before != "",
      let after = new[path: "spec", "clusterIP"], after != before
    else { return errors }
    errors.append(
      FieldError(
        reason: .invalid, field: "spec.clusterIPs[0]",
        message: "Invalid value: [\(FieldError.text(after))]: may not change once set"))
    return errors
  }

  func validateStatus(of object: Value) -> [FieldError] {
    guard object[path: "spec", "type"] != "LoadBalancer",
      !object.list("status", "loadBalancer", "ingress").isEmpty
    else { return [] }
    return [
      .forbidden(
        "status.loadBalancer.ingress", "may only be used when `spec.type` is 'LoadBalancer'")
    ]
  }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    guard object[path: "spec", "trafficDistribution"] == "PreferClose" else { return [] }
    return ["spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\""]
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    selectable("spec.clusterIP", "spec.type")
  }

  var defaults: DefaultValues {
    [
      "core.v1.ServiceSpec": [
        "type": "ClusterIP", "sessionAffinity": "None", "internalTrafficPolicy": "Cluster",
      ],
      "core.v1.ServicePort": ["protocol": "TCP"],
      "core.v1.ClientIPConfig": ["timeoutSeconds": 10_800],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "core.v1.LoadBalancerIngress": { ingress, _ in
        if ingress["ip"] != nil, ingress["ipMode"] == nil { ingress["ipMode"] = "VIP" }
      },
      "core.v1.ServiceSpec": { service, _ in defaultService(&service) },
    ]
  }

  var fieldRules: FieldRules {
    [
      "core.v1.ServicePort": [
        "port": .port, "targetPort": .portOrName, "name": .label,
      ],
      "core.v1.ServiceSpec": [
        "trafficDistribution": .oneOf(["PreferClose", "PreferSameZone", "PreferSameNode"])
      ],
    ]
  }

  var typeRules: TypeChecks { ["core.v1.ServiceSpec": { $0.checkService($1) }] }

  /// Defaults `clusterIPs`, `ipFamilies` and `ipFamilyPolicy` from the requested ClusterIPs. A Service that requests
  /// none defaults as in a single-stack IPv4 cluster. No address is allocated here.
  private func defaultIPFamilies(_ service: inout Value.Object) {
    guard case .object(var spec)? = service["spec"], spec["type"] != "ExternalName" else { return }
    let address = spec["clusterIP"] ?? spec["clusterIPs"]?.elements?.first
    if let address, address != "" {
      spec["clusterIP"] = address
      if spec["clusterIPs"] == nil { spec["clusterIPs"] = .array([address]) }
    }
    let isHeadless = address == "None"
    let isOpen = isHeadless && spec["selector"] == nil
    if spec["ipFamilyPolicy"] == nil {
      spec["ipFamilyPolicy"] = isOpen ? "RequireDualStack" : "SingleStack"
    }
    if spec["ipFamilies"] == nil {
      var named: [Value] = []
      for address in (spec["clusterIPs"]?.elements ?? []).compactMap({ IPAddress($0.string ?? "") })
      {
        let family: Value = address.isVersion6 ? "IPv6" : "IPv4"
        if !named.contains(family) { named.append(family) }
      }
      let hasBoth = spec["ipFamilyPolicy"] == "RequireDualStack"
      spec["ipFamilies"] = .array(!named.isEmpty ? named : hasBoth ? ["IPv4", "IPv6"] : ["IPv4"])
    }
    service["spec"] = .object(spec)
  }

  /// Clears the NodePort and load balancer fields that the new type does not use, unless the update changes them.
  private func dropExternalAccessFields(_ spec: inout Value.Object, from old: Value) {
    let isReachable = spec["type"] == "NodePort" || spec["type"] == "LoadBalancer"
    if !isReachable {
      let given = Set((old["ports"]?.elements ?? []).compactMap { $0["nodePort"] })
      if let ports = spec["ports"]?.elements {
        spec["ports"] = .array(
          ports.map { port in
            guard case .object(var object) = port, let number = object["nodePort"],
              given.contains(number)
            else { return port }
            object["nodePort"] = nil
            return .object(object)
          })
      }
    }
    var fields: [String] = []
    if !isReachable, (spec["externalIPs"]?.elements ?? []).isEmpty {
      fields = ["externalTrafficPolicy"]
    }
    if spec["type"] != "LoadBalancer" {
      fields += ["allocateLoadBalancerNodePorts", "loadBalancerClass", "healthCheckNodePort"]
    } else if spec["externalTrafficPolicy"] != "Local" {
      fields += ["healthCheckNodePort"]
    }
    for field in fields where spec[field] == old[field] { spec[field] = nil }
  }

  /// Restores the allocated ClusterIPs and NodePorts that an update omits.
  private func keepAllocatedFields(_ service: inout Value.Object, from old: Value) {
    guard case .object(var spec)? = service["spec"], let before = old["spec"] else { return }
    // `clusterIP` is the first element of `clusterIPs`, so an update of only `clusterIP` changes both.
    if let address = spec["clusterIP"], address != before["clusterIP"],
      let list = spec["clusterIPs"]?.elements, spec["clusterIPs"] == before["clusterIPs"]
    {
      spec["clusterIPs"] = .array([address] + list.dropFirst())
    }
    if spec["type"] == "ExternalName" {
      for field in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"] { spec[field] = nil }
    } else if spec["clusterIP"] == nil {
      for field in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"] {
        spec[field] = before[field]
      }
    }
    dropExternalAccessFields(&spec, from: before)
    if spec["type"] == "NodePort" || spec["type"] == "LoadBalancer" {
      let given = Dictionary(
        (before["ports"]?.elements ?? []).map { ([$0["port"], $0["protocol"]], $0["nodePort"]) }
      ) { first, _ in first }
      spec["ports"] = .array(
        (spec["ports"]?.elements ?? []).map { port in
          guard case .object(var object) = port, object["nodePort"] == nil else { return port }
          object["nodePort"] = given[[object["port"], object["protocol"]]] ?? nil
          return .object(object)
        })
    }
    if spec["healthCheckNodePort"] == nil, Value.object(spec).hasHealthCheckPort {
      spec["healthCheckNodePort"] = before["healthCheckNodePort"]
    }
    service["spec"] = .object(spec)
  }

  private func defaultService(_ service: inout Value.Object) {
    let kind = service["type"]
    if kind == "ExternalName" {
      service["internalTrafficPolicy"] = nil
    } else if kind == "NodePort" || kind == "LoadBalancer", service["externalTrafficPolicy"] == nil
    {
      service["externalTrafficPolicy"] = "Cluster"
    }
    if kind == "LoadBalancer", service["allocateLoadBalancerNodePorts"] == nil {
      service["allocateLoadBalancerNodePorts"] = .bool(true)
    }
    if service["sessionAffinity"] == "ClientIP", service["sessionAffinityConfig"] == nil {
      service["sessionAffinityConfig"] = .object([
        "clientIP": .object(["timeoutSeconds": 10_800])
      ])
    }
    guard let ports = service["ports"]?.elements else { return }
    service["ports"] = .array(
      ports.map { port in
        guard case .object(var object) = port,
          object["targetPort"] == nil
            || object["targetPort"] == 0 || object["targetPort"] == ""
        else { return port }
        object["targetPort"] = object["port"]
        return .object(object)
      })
  }
}

extension Cells {
  fileprivate static let serviceCells: [String: Cell] = [
    "Type": { object, _ in object.string("spec", "type", or: "ClusterIP") },
    "Cluster-IP": { object, _ in
      object.list("spec", "clusterIPs").first?.string
        ?? object.string("spec", "clusterIP", or: none)
    },
    "External-IP": { object, context in
      let external = object.list("spec", "externalIPs").map(GoText.text)
      switch object.string("spec", "type", or: "ClusterIP") {
      case "ClusterIP", "NodePort": return list(external)
      case "ExternalName": return object.string("spec", "externalName")
      case "LoadBalancer":
        let balancers = balancers(object, context)
        let all = (balancers.isEmpty ? [] : [balancers]) + external
        return all.isEmpty ? "<pending>" : all.joined(separator: ",")
      default: return unknown
      }
    },
    "Port(s)": { object, _ in
      list(
        object.list("spec", "ports").map { port in
          let node = port.number("nodePort")
          return "\(port.number("port"))" + (node > 0 ? ":\(node)" : "") + "/"
            + port.string("protocol", or: "TCP")
        })
    },
    "Selector": { object, _ in labels(object[path: "spec", "selector"]) },
  ]

  /// Formats the load balancer's ingress addresses, truncated to 16 characters unless the table is wide.
  static func balancers(_ object: Value, _ context: CellContext) -> String {
    let addresses = Set(
      object.list("status", "loadBalancer", "ingress").map {
        $0.string("ip", or: $0.string("hostname"))
      }
      .filter { !$0.isEmpty })
    let text = addresses.sorted().joined(separator: ",")
    return !context.isWide && text.count > 16 ? text.prefix(13) + "..." : text
  }
}
