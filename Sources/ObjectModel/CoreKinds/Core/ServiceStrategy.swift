internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The strategy for Services. `ServiceAllocator` in the Registry module allocates their ClusterIPs and NodePorts.
struct ServiceStrategy: SubresourceStrategy, SelectorStrategy {
  typealias Object = Service

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.nameRule = .label
    $0.allowsCreateOnUpdate = true
    $0.returnsDeletedObject = true
    $0.warnsOnEveryUpdate = true
    $0.allocatesAddresses = true
  }

  /// A Service from before Kubernetes 1.20 has only `clusterIP`.
  func prepareForRead(_ service: inout Service, stored: Service, prefersIPv6: Bool) {
    if service.spec.type == .externalName {
      // Some releases stored this policy, which an ExternalName cannot have.
      service.spec.internalTrafficPolicy = nil
      return
    }
    if service.spec.clusterIPs.isEmpty {
      guard !service.spec.clusterIP.isEmpty else { return }
      service.spec.clusterIPs = [service.spec.clusterIP]
    }
    guard service.spec.ipFamilies.isEmpty else { return }

    let families: [ByteString]
    if service.spec.clusterIP == "None" {
      let both: [ByteString] = prefersIPv6 ? ["IPv6", "IPv4"] : ["IPv4", "IPv6"]
      families = service.spec.selector.isEmpty ? both : [both[0]]
    } else {
      families = service.spec.clusterIPs.map { $0.contains(":") ? "IPv6" : "IPv4" }
    }
    service.spec.ipFamilies = ListView(families)
    service.spec.ipFamilyPolicy = families.count == 1 ? .singleStack : .requireDualStack
  }

  func prepareForCreate(_ service: inout Service, now: ByteString) {
    guard service.spec.isPresent else { return }
    if service.spec.clusterIPs.isEmpty, !service.spec.clusterIP.isEmpty {
      service.spec.clusterIPs = [service.spec.clusterIP]
    }
    defaultRouting(&service.spec, from: ServiceSpec())
  }

  func prepareForUpdate(_ service: inout Service, from old: Service, now: ByteString) {
    guard service.spec.isPresent, old.spec.isPresent else { return }
    keepClusterIPs(&service.spec, from: old.spec)
    keepNodePorts(&service.spec, from: old.spec)
    defaultRouting(&service.spec, from: old.spec)
    dropFieldsOfFormerType(&service.spec, from: old.spec)
    // A status that differs comes from a write to the subresource, and is validated instead.
    if service.spec.type != .loadBalancer, service.status == old.status {
      service.status.loadBalancer = LoadBalancerStatus()
    }
  }

  func validateUpdate(from old: Service, to new: Service, _ checker: inout RuleChecker) {
    let errors = RuleChecker.collect(new.raw, replacing: old.raw) {
      _ = $0.checkIPFamilies(new.spec)
    }
    guard errors.isEmpty else { return }
    checker.ifSet(\.spec, of: new) { $0.checkServiceUpdate(from: old.spec, to: $1) }
  }

  func validateStatus(of service: Service, _ checker: inout RuleChecker) {
    let field = \Service.status.loadBalancer.ingress
    if service[field] != nil, service.spec.type != .loadBalancer {
      return checker.forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'")
    }
    checker.each(field, of: service) { checker, _, ingress in
      checker.checkLoadBalancerIngress(ingress)
      if !ingress.ip.isEmpty {
        checker.check(\.ipMode, of: ingress, .alwaysOneOf(["Proxy", "VIP"]))
      } else {
        checker.forbid(\.ipMode, of: ingress, "may not be specified when `ip` is not set")
      }
    }
  }

  func warnings(for service: Service, replacing old: Service?) -> [ByteString] {
    let spec = service.spec
    let isHeadless = spec.type == .clusterIP && spec.clusterIP == "None"
    let (isAlias, hasIPs) = (spec.type == .externalName, !spec.externalIPs.isEmpty)
    let ignored = " is ignored for headless services"
    let rules: KeyValuePairs<Bool, ByteString> = [
      service.metadata.annotations[Self.topologyHints] != nil:
        "annotation \(Self.topologyHints) is deprecated, please use \(Self.topologyMode) instead",
      isHeadless && !spec.loadBalancerIP.isEmpty: "spec.loadBalancerIP" + ignored,
      isHeadless && hasIPs: "spec.externalIPs" + ignored,
      isHeadless && spec.sessionAffinity != .noneValue: "spec.SessionAffinity" + ignored,
      hasIPs && !isHeadless && !isAlias:
        "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
      hasIPs && isAlias: "spec.externalIPs is ignored when spec.type is \"ExternalName\"",
      !isAlias && !spec.externalName.isEmpty:
        "spec.externalName is ignored when spec.type is not \"ExternalName\"",
      spec.trafficDistribution == "PreferClose":
        "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"",
    ]
    let lists = [\Service.spec.clusterIPs, \.spec.externalIPs, \.spec.loadBalancerSourceRanges]
    var warnings = lists.flatMap { list in
      service[keyPath: list].enumerated().map { IPAddress.warning(for: $1, at: "\(list)[\($0)]") }
    }
    warnings.append(
      IPAddress.warning(for: spec.loadBalancerIP, at: "\(\Service.spec.loadBalancerIP)"))
    return rules.filter(\.key).map(\.value) + warnings.compactMap(\.self)
  }

  static let topologyHints = "service.kubernetes.io/topology-aware-hints"
  static let topologyMode = "service.kubernetes.io/topology-mode"

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.spec.clusterIP, \.spec.type)
  }

  static let typeRules: [TypeRule] = [
    .defaults(ServiceSpec.self, values: [\.type: "ClusterIP", \.sessionAffinity: "None"]),
    .defaults(ServicePort.self, values: [\.protocol: "TCP"]),
    .computedDefaults(LoadBalancerIngress.self) { ingress, _ in
      if !ingress.ip.isEmpty, ingress.ipMode == nil { ingress.ipMode = "VIP" }
    },
    .computedDefaults(ServiceSpec.self) { spec, _ in defaultService(&spec) },
    .fields(ServicePort.self, also: ServiceSpec.self, replacesSchema: true),
    .check(ServiceSpec.self) { $0.checkService($1) },
  ]

  private static func defaultService(_ spec: inout ServiceSpec) {
    if spec.type == .clusterIP || spec.usesNodePorts, spec.internalTrafficPolicy == nil {
      spec.internalTrafficPolicy = .cluster
    }
    if spec.isExternallyAccessible { spec.setDefaults([\.externalTrafficPolicy: "Cluster"]) }
    if spec.type == .loadBalancer { spec.setDefaults([\.allocateLoadBalancerNodePorts: true]) }
    if spec.sessionAffinity == .noneValue {
      spec.sessionAffinityConfig = nil
    } else if spec.sessionAffinity == .clientIP,
      spec.sessionAffinityConfig?.clientIP?.timeoutSeconds == nil
    {
      spec.sessionAffinityConfig = .init { $0.clientIP = .init { $0.timeoutSeconds = 10_800 } }
    }
    spec.ports.updateEach { port in
      if Value.isMissing(port.targetPort) || port.targetPort == 0 { port.targetPort = port[\.port] }
    }
  }
}

extension ServiceStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Service>] = [
    "Type": { service, _ in Cells.text(service.spec.type.rawValue, or: "ClusterIP") },
    "Cluster-IP": { service, _ in
      service.spec.clusterIPs.first ?? Cells.text(service.spec.clusterIP)
    },
    "External-IP": { service, context in
      let external = Array(service.spec.externalIPs)
      switch service.spec.type {
      case .clusterIP, .nodePort, ServiceType(""): return Cells.list(external)
      case .externalName: return service.spec.externalName
      case .loadBalancer:
        let balancers = Cells.balancers(service.status.loadBalancer, context)
        let all = (balancers.isEmpty ? [] : [balancers]) + external
        return all.isEmpty ? "<pending>" : all.joined(separator: ",")
      default: return Cells.unknown
      }
    },
    "Port(s)": { service, _ in
      Cells.list(
        service.spec.ports.map { port in
          let node = port.nodePort > 0 ? ":\(port.nodePort)" : ""
          return "\(port.port)\(node)/\(Cells.text(port.protocol.rawValue, or: "TCP"))"
        })
    },
    "Selector": { service, _ in Cells.labels(service.spec.selector.raw) },
  ]
}
