internal import KeelsonAPIMachinery
package import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  private static let onlyForBalancers = "may only be used when `type` is 'LoadBalancer'"

  mutating func checkService(_ spec: ServiceSpec) {
    // kube-apiserver checks these fields before it allocates, and then reports nothing else.
    let earlier = errors.count
    guard checkIPFamilies(spec) else { return discardErrors(first: earlier) }
    checkTopologyAnnotations()
    if spec.type == .externalName {
      checkExternalName(spec)
    } else if spec.clusterIP != "None" {
      check(\.ports, of: spec, .nonEmptyList)
    } else if spec.usesNodePorts {
      invalid(
        \ServiceSpec.clusterIPs[0], "None", "may not be set to 'None' for \(spec.type) services")
    }
    checkServicePorts(spec)
    checkLabels(spec.selector, at: \ServiceSpec.selector)
    check(\.sessionAffinity, of: spec, .oneOf(["ClientIP", "None"]))
    let timeout = \ServiceSpec.sessionAffinityConfig?.clientIP?.timeoutSeconds
    if spec.sessionAffinity == .clientIP, !(1...86_400).contains(spec.number(timeout)) {
      invalid(timeout, spec.number(timeout).raw, "must be greater than 0 and less than 86400")
    }
    each(\.externalIPs, of: spec) { checker, _, text in
      checker.checkRoutable(checker.checkStrictAddress(text, at: ""), text, at: "")
    }
    check(\.type, of: spec, .oneOf(["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]))
    checkLoadBalancerFields(spec)
    checkTrafficPolicies(spec)
  }

  private mutating func checkTopologyAnnotations() {
    guard let mode = root.metadata.annotations.object[ServiceStrategy.topologyMode],
      let hints = root.metadata.annotations.object[ServiceStrategy.topologyHints], mode != hints
    else { return }
    outside {
      $0.invalid(
        \Service.metadata.annotations[ServiceStrategy.topologyMode], mode,
        "must match annotations[\(ServiceStrategy.topologyHints)] when both are specified")
    }
  }

  private mutating func checkExternalName(_ spec: ServiceSpec) {
    forbid(
      \.clusterIPs, \.ipFamilies, \.ipFamilyPolicy, of: spec,
      "may not be set for ExternalName services")
    var name = spec.externalName
    // A trailing dot marks a fully qualified name.
    if name.hasSuffix(".") { name.removeLast() }
    check(.string(name), name.isEmpty ? .present : .subdomain, at: \ServiceSpec.externalName)
  }

  private mutating func checkServicePorts(_ spec: ServiceSpec) {
    var names: Set<ByteString> = []
    var keys: Set<ServicePort> = []
    each(\.ports, of: spec) { checker, _, port in
      checker.checkEndpointPort(port.as(EndpointPort.self), isOneOfMany: spec.ports.count > 1)
      checker.check(\.targetPort, of: port, .portOrName)
      if !port.name.isEmpty, !names.insert(port.name).inserted {
        checker.duplicate(\ServicePort.name, port.name.raw)
      }
      var key = ServicePort { $0.protocol = port.protocol }
      if port.nodePort != 0 {
        if spec.type == .clusterIP {
          checker.forbidden(\ServicePort.nodePort, "may not be used when `type` is 'ClusterIP'")
        }
        if !keys.insert(key.changed { $0.nodePort = port.nodePort }).inserted {
          checker.duplicate(\ServicePort.nodePort, port.nodePort.raw)
        }
      }
      key.port = port.port
      if !keys.insert(key).inserted {
        checker.report(
          .duplicate, "", "Duplicate value: \(GoStruct.text(key.raw, as: .servicePort))")
      }
    }
  }

  private mutating func checkLoadBalancerFields(_ spec: ServiceSpec) {
    let isBalancer = spec.type == .loadBalancer
    let annotation = "service.beta.kubernetes.io/load-balancer-source-ranges"
    if !spec.loadBalancerSourceRanges.isEmpty {
      // kube-apiserver capitalizes this field in errors.
      if !isBalancer { forbidden("LoadBalancerSourceRanges", Self.onlyForBalancers) }
      each(spec.loadBalancerSourceRanges.values, at: "LoadBalancerSourceRanges") {
        $0.checkStrictRange(ByteString(raw: $2).trimmed, at: "")
      }
    } else if let text = root.metadata.annotations[annotation]?.trimmed {
      outside { checker in
        let field = "\(\Service.metadata.annotations)[\(annotation)]"
        if !isBalancer { checker.forbidden(field, Self.onlyForBalancers) }
        for range in text.split(separator: ",", omittingEmptySubsequences: text.isEmpty) {
          checker.checkStrictRange(ByteString(range).trimmed, at: field)
        }
      }
    }
    if isBalancer { return check(ifSet: \.loadBalancerClass, of: spec, .qualifiedName) }
    forbid(\.allocateLoadBalancerNodePorts, \.loadBalancerClass, of: spec, Self.onlyForBalancers)
  }

  private mutating func checkTrafficPolicies(_ spec: ServiceSpec) {
    if spec.isExternallyAccessible {
      allowChoice(\.externalTrafficPolicy, of: spec, ["Cluster", "Local"])
    } else if spec[\.externalTrafficPolicy] != nil {
      invalid(
        \.externalTrafficPolicy, of: spec, "may only be set for externally-accessible services")
    }
    if spec.hasHealthCheckPort {
      check(ifSet: \.healthCheckNodePort, of: spec, .port)
    } else if spec.healthCheckNodePort != 0 {
      invalid(
        \.healthCheckNodePort, of: spec,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'")
    }
    allowChoice(\.internalTrafficPolicy, of: spec, ["Cluster", "Local"])
    allowChoice(
      \.trafficDistribution, of: spec, ["PreferClose", "PreferSameZone", "PreferSameNode"])
  }

  // MARK: ClusterIPs and IP families

  /// Checks that the ClusterIPs, the IP families and their policy agree. Returns whether they do.
  mutating func checkIPFamilies(_ spec: ServiceSpec) -> Bool {
    if spec.type == .externalName { return true }
    let count = errors.count
    var families: Set<ByteString> = []
    each(\.ipFamilies, of: spec) { checker, _, family in
      checker.check(family.raw, .alwaysOneOf(["IPv4", "IPv6"]), at: "")
      if !families.insert(family).inserted { checker.duplicate("", family.raw) }
    }
    allowChoice(\.ipFamilyPolicy, of: spec, ["PreferDualStack", "RequireDualStack", "SingleStack"])
    let before = Service(old ?? .null).spec
    checkClusterIPs(spec, replacing: before)
    if errors.count > count { return false }
    let policy = spec.ipFamilyPolicy
    for (field, noun, plural) in [
      (\ServiceSpec.clusterIPs, "cluster IP", "cluster IPs"),
      (\ServiceSpec.ipFamilies, "IP family", "IP families"),
    ] {
      let length = spec[keyPath: field].count
      if policy == .singleStack, length == 2 {
        invalid(
          \.ipFamilyPolicy, of: spec,
          "must be 'RequireDualStack' or 'PreferDualStack' when multiple \(plural) are specified")
      } else if policy != .singleStack, length == 1, before[keyPath: field].count == 2 {
        invalid(
          \.ipFamilyPolicy, of: spec, "must be 'SingleStack' to release the secondary \(noun)")
      }
    }
    return errors.count == count
  }

  private mutating func checkClusterIPs(_ spec: ServiceSpec, replacing before: ServiceSpec) {
    let texts = spec.clusterIPs
    if texts.isEmpty { return }
    if spec.clusterIP.isEmpty {
      invalid(\.clusterIPs, of: spec, "must be empty when `clusterIP` is not specified")
    } else if spec.clusterIP != texts.first {
      invalid(\.clusterIPs, of: spec, "first value must match `clusterIP`")
    }
    var families: [ByteString] = []
    each(\.clusterIPs, of: spec) { checker, index, text in
      if text == "None", index == 0 || before.clusterIP == text { return }
      if let address = checker.checkStrictAddress(text, at: "") {
        families.append(address.family)
      }
    }
    if texts.count > 1, texts[0] == "None" {
      invalid(\.clusterIPs, of: spec, "'None' must be the first and only value")
    }
    if texts.count > 2 { invalid(\.clusterIPs, of: spec, "may only hold up to 2 values") }
    guard families.count == texts.count else { return }
    if families.count > 1, Set(families).count == 1 {
      invalid(\.clusterIPs, of: spec, "may specify no more than one IP for each IP family")
    }
    for (index, (actual, wanted)) in zip(families, spec.ipFamilies).enumerated()
    where actual != wanted && (wanted == "IPv4" || wanted == "IPv6") {
      invalid(
        \.clusterIPs[index], of: spec,
        "expected an \(wanted) value as indicated by `ipFamilies[\(index)]`")
    }
  }

  // MARK: Updates

  mutating func checkServiceUpdate(from old: ServiceSpec, to new: ServiceSpec) {
    let fixed = "may not change once set"
    let headless = [old, new].count { $0.clusterIP == "None" }
    if old.type != .externalName, new.type != .externalName {
      // The secondary address and family can be added or removed, but not replaced.
      for (index, pair) in zip(old.clusterIPs, new.clusterIPs).enumerated()
      where pair.0 != pair.1 {
        invalid(\ServiceSpec.clusterIPs[index], new.clusterIPs.raw, fixed)
      }
      if headless == 0, zip(old.ipFamilies, new.ipFamilies).contains(where: !=) {
        invalid(\ServiceSpec.ipFamilies[0], new.ipFamilies.raw, fixed)
      }
    }
    if old.type == .loadBalancer, new.type == .loadBalancer,
      old.loadBalancerClass != new.loadBalancerClass
    {
      invalid(\.loadBalancerClass, of: new, fixed)
    }
    if old.hasHealthCheckPort, new.hasHealthCheckPort, old.healthCheckNodePort != 0,
      old.healthCheckNodePort != new.healthCheckNodePort
    {
      forbidden(\ServiceSpec.healthCheckNodePort, "field is immutable")
    }
  }
}

extension ServiceSpec {
  package var hasHealthCheckPort: Bool { type == .loadBalancer && externalTrafficPolicy == .local }

  var usesNodePorts: Bool { type == .nodePort || type == .loadBalancer }

  var isExternallyAccessible: Bool { usesNodePorts || type == .clusterIP && !externalIPs.isEmpty }
}
