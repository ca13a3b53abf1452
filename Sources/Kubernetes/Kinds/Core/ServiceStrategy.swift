internal import APIMachinery
internal import Documents
internal import Primitives

/// The strategy for Services. `ServiceAllocator` in the Registry module allocates their ClusterIPs and NodePorts.
struct ServiceStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Service"] }
  var nameRule: NameRules.Rule { .label }
  var allowsCreateOnUpdate: Bool { true }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.serviceCells }
  var warnsOnEveryUpdate: Bool { true }
  var allocatesAddresses: Bool { true }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    guard case .object(var spec)? = object["spec"] else { return }
    if let address = spec["clusterIP"], spec["clusterIPs"] == nil {
      spec["clusterIPs"] = .array([address])
    }
    defaultRouting(&spec, from: .emptyObject)
    object["spec"] = .object(spec)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    guard case .object(var spec)? = object["spec"], let before = old["spec"] else { return }
    keepClusterIPs(&spec, from: before)
    keepNodePorts(&spec, from: before)
    defaultRouting(&spec, from: before)
    dropFieldsOfFormerType(&spec, from: before)
    object["spec"] = .object(spec)
    // A status that differs comes from a write to the subresource, and is validated instead.
    if spec["type"] != "LoadBalancer", object["status"] == old["status"] {
      setStatus(&object, "loadBalancer", .emptyObject)
    }
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    guard let before = old["spec"], let spec = new["spec"],
      RuleChecker.collect(new, replacing: old, { _ = $0.checkIPFamilies(spec) }).isEmpty
    else { return [] }
    return RuleChecker.collect(new) { checker in
      checker.inside(.field("spec")) { $0.checkServiceUpdate(from: before, to: spec) }
    }
  }

  func validateStatus(of object: Value) -> [FieldError] {
    guard let status = object[path: "status", "loadBalancer"], status["ingress"] != nil else {
      return []
    }
    if object[path: "spec", "type"] != "LoadBalancer" {
      return forbiddenUpdate(
        "status.loadBalancer.ingress", "may only be used when `spec.type` is 'LoadBalancer'")
    }
    return RuleChecker.collect(object) { checker in
      checker.each("status.loadBalancer.ingress", in: status.list("ingress")) { checker, ingress in
        checker.checkLoadBalancerIngress(ingress)
        if ingress["ip"] != nil {
          checker.check(ingress["ipMode"], .alwaysOneOf(["Proxy", "VIP"]), at: "ipMode")
        } else if ingress["ipMode"] != nil {
          checker.forbidden("ipMode", "may not be specified when `ip` is not set")
        }
      }
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    let spec = object["spec"] ?? .emptyObject
    let isHeadless = spec["type"] == "ClusterIP" && spec["clusterIP"] == "None"
    let (isAlias, hasIPs) = (spec["type"] == "ExternalName", spec["externalIPs"] != nil)
    let ignored = " is ignored for headless services"
    let rules: KeyValuePairs<Bool, ByteString> = [
      object.annotation(named: Self.topologyHints) != nil:
        "annotation \(Self.topologyHints) is deprecated, please use \(Self.topologyMode) instead",
      isHeadless && spec["loadBalancerIP"] != nil: "spec.loadBalancerIP" + ignored,
      isHeadless && hasIPs: "spec.externalIPs" + ignored,
      isHeadless && spec["sessionAffinity"] != "None": "spec.SessionAffinity" + ignored,
      hasIPs && !isHeadless && !isAlias:
        "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
      hasIPs && isAlias: "spec.externalIPs is ignored when spec.type is \"ExternalName\"",
      !isAlias && spec["externalName"] != nil:
        "spec.externalName is ignored when spec.type is not \"ExternalName\"",
      spec["trafficDistribution"] == "PreferClose":
        "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"",
    ]
    var warnings = ["clusterIPs", "externalIPs", "loadBalancerSourceRanges"].flatMap { field in
      spec.list(field).enumerated().map { index, address in
        IPAddress.warning(for: address.string ?? "", at: "spec.\(field)[\(index)]")
      }
    }
    warnings.append(
      IPAddress.warning(for: spec.string("loadBalancerIP"), at: "spec.loadBalancerIP"))
    return rules.filter(\.key).map(\.value) + warnings.compactMap(\.self)
  }

  static let topologyHints = "service.kubernetes.io/topology-aware-hints"
  static let topologyMode = "service.kubernetes.io/topology-mode"

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable("spec.clusterIP", "spec.type")
  }

  var defaults: DefaultValues {
    [
      "core.v1.ServiceSpec": ["type": "ClusterIP", "sessionAffinity": "None"],
      "core.v1.ServicePort": ["protocol": "TCP"],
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

  var fieldRules: FieldRules { ["core.v1.ServicePort core.v1.ServiceSpec": ["*": .custom]] }
  var typeChecks: TypeChecks { ["core.v1.ServiceSpec": { $0.checkService($1) }] }

  private func defaultService(_ service: inout Value.Object) {
    let type = service["type"]
    if type == "ClusterIP" || Value.object(service).usesNodePorts,
      service["internalTrafficPolicy"] == nil
    {
      service["internalTrafficPolicy"] = "Cluster"
    }
    if Value.object(service).isExternallyAccessible, service["externalTrafficPolicy"] == nil {
      service["externalTrafficPolicy"] = "Cluster"
    }
    if type == "LoadBalancer", service["allocateLoadBalancerNodePorts"] == nil {
      service["allocateLoadBalancerNodePorts"] = .bool(true)
    }
    if service["sessionAffinity"] == "None" {
      service["sessionAffinityConfig"] = nil
    } else if service["sessionAffinity"] == "ClientIP",
      service["sessionAffinityConfig"]?["clientIP"]?["timeoutSeconds"] == nil
    {
      service["sessionAffinityConfig"] = .object(["clientIP": .object(["timeoutSeconds": 10_800])])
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
  fileprivate static let serviceCells: [ByteString: Cell] = [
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
  static func balancers(_ object: Value, _ context: CellContext) -> ByteString {
    let addresses = Set(
      object.list("status", "loadBalancer", "ingress").map {
        $0.string("ip", or: $0.string("hostname"))
      }
      .filter { !$0.isEmpty })
    let text = addresses.sorted().joined(separator: ",")
    return !context.isWide && text.count > 16 ? text.prefix(13) + "..." : text
  }
}
