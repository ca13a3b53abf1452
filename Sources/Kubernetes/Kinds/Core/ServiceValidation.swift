internal import APIMachinery
public import Documents
internal import Primitives

extension RuleChecker {
  private static let onlyForBalancers = "may only be used when `type` is 'LoadBalancer'"

  mutating func checkService(_ spec: Value) {
    // kube-apiserver checks these fields before it allocates, and then reports nothing else.
    let earlier = errors.count
    guard checkIPFamilies(spec) else { return discardErrors(first: earlier) }
    checkTopologyAnnotations()
    let type = spec.string("type")
    if type == "ExternalName" {
      checkExternalName(spec)
    } else if spec["clusterIP"] != "None" {
      check(spec["ports"], .nonEmptyList, at: "ports")
    } else if spec.usesNodePorts {
      invalid("clusterIPs[0]", "None", "may not be set to 'None' for \(type) services")
    }
    checkServicePorts(spec)
    checkLabels(spec["selector"], at: "selector")
    check(spec["sessionAffinity"], .oneOf(["ClientIP", "None"]), at: "sessionAffinity")
    if spec["sessionAffinity"] == "ClientIP",
      case let seconds = spec.number("sessionAffinityConfig", "clientIP", "timeoutSeconds"),
      !(1...86_400).contains(seconds)
    {
      invalid(
        "sessionAffinityConfig.clientIP.timeoutSeconds", .integer(seconds),
        "must be greater than 0 and less than 86400")
    }
    each("externalIPs", of: spec) { checker, _, address in
      let text = address.string ?? ""
      checker.checkRoutable(checker.checkStrictAddress(text, at: ""), text, at: "")
    }
    check(
      spec["type"], .oneOf(["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]), at: "type")
    checkLoadBalancerFields(spec)
    checkTrafficPolicies(spec)
  }

  private mutating func checkTopologyAnnotations() {
    guard let mode = root.annotation(named: ServiceStrategy.topologyMode),
      let hints = root.annotation(named: ServiceStrategy.topologyHints), mode != hints
    else { return }
    outside {
      $0.invalid(
        "metadata.annotations[\(ServiceStrategy.topologyMode)]", mode,
        "must match annotations[\(ServiceStrategy.topologyHints)] when both are specified")
    }
  }

  private mutating func checkExternalName(_ spec: Value) {
    for field in ["clusterIPs", "ipFamilies", "ipFamilyPolicy"] where spec[field] != nil {
      forbidden(field, "may not be set for ExternalName services")
    }
    var name = spec.string("externalName")
    // A trailing dot marks a fully qualified name.
    if name.hasSuffix(".") { name.removeLast() }
    check(.string(name), name.isEmpty ? .present : .subdomain, at: "externalName")
  }

  private mutating func checkServicePorts(_ spec: Value) {
    var names: Set<Value> = []
    var keys: Set<Value> = []
    each("ports", of: spec) { checker, _, port in
      checker.checkEndpointPort(port, isOneOfMany: spec.list("ports").count > 1)
      checker.check(port["targetPort"], .portOrName, at: "targetPort")
      if let name = port["name"], !names.insert(name).inserted { checker.duplicate("name", name) }
      if let number = port["nodePort"] {
        if spec["type"] == "ClusterIP" {
          checker.forbidden("nodePort", "may not be used when `type` is 'ClusterIP'")
        }
        if !keys.insert(.object(["protocol": port["protocol"] ?? "", "nodePort": number])).inserted
        {
          checker.duplicate("nodePort", number)
        }
      }
      let key = Value.object(["protocol": port["protocol"] ?? "", "port": port["port"] ?? 0])
      if !keys.insert(key).inserted {
        checker.report(.duplicate, "", "Duplicate value: \(GoStruct.text(key, as: .servicePort))")
      }
    }
  }

  private mutating func checkLoadBalancerFields(_ spec: Value) {
    let isBalancer = spec["type"] == "LoadBalancer"
    let annotation = "service.beta.kubernetes.io/load-balancer-source-ranges"
    if let ranges = spec["loadBalancerSourceRanges"]?.elements {
      // kube-apiserver capitalizes this field in errors.
      if !isBalancer { forbidden("LoadBalancerSourceRanges", Self.onlyForBalancers) }
      each("LoadBalancerSourceRanges", in: ranges) {
        $0.checkStrictRange(Self.trimmed($1.string ?? ""), at: "")
      }
    } else if let text = root.annotation(named: annotation)?.string.map(Self.trimmed) {
      outside { checker in
        let field = "metadata.annotations[\(annotation)]"
        if !isBalancer { checker.forbidden(field, Self.onlyForBalancers) }
        for range in text.split(separator: ",", omittingEmptySubsequences: text.isEmpty) {
          checker.checkStrictRange(Self.trimmed(ByteString(range)), at: field)
        }
      }
    }
    if isBalancer { return check(ifSet: "loadBalancerClass", of: spec, .qualifiedName) }
    for field in ["allocateLoadBalancerNodePorts", "loadBalancerClass"] where spec[field] != nil {
      forbidden(field, Self.onlyForBalancers)
    }
  }

  private mutating func checkTrafficPolicies(_ spec: Value) {
    let policies = FieldRule.alwaysOneOf(["Cluster", "Local"])
    if spec.isExternallyAccessible {
      check(ifSet: "externalTrafficPolicy", of: spec, policies)
    } else if let policy = spec["externalTrafficPolicy"] {
      invalid("externalTrafficPolicy", policy, "may only be set for externally-accessible services")
    }
    if spec.hasHealthCheckPort {
      check(ifSet: "healthCheckNodePort", of: spec, .port)
    } else if let port = spec["healthCheckNodePort"] {
      invalid(
        "healthCheckNodePort", port,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'")
    }
    check(ifSet: "internalTrafficPolicy", of: spec, policies)
    check(
      ifSet: "trafficDistribution", of: spec,
      .alwaysOneOf(["PreferClose", "PreferSameZone", "PreferSameNode"]))
  }

  private static func trimmed(_ text: ByteString) -> ByteString {
    var text = text.drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    return ByteString(text)
  }

  // MARK: ClusterIPs and IP families

  /// Checks that the ClusterIPs, the IP families and their policy agree. Returns whether they do.
  mutating func checkIPFamilies(_ spec: Value) -> Bool {
    if spec["type"] == "ExternalName" { return true }
    let count = errors.count
    var families: Set<Value> = []
    each("ipFamilies", of: spec) { checker, _, family in
      checker.check(family, .alwaysOneOf(["IPv4", "IPv6"]), at: "")
      if !families.insert(family).inserted { checker.duplicate("", family) }
    }
    check(
      ifSet: "ipFamilyPolicy", of: spec,
      .alwaysOneOf(["PreferDualStack", "RequireDualStack", "SingleStack"]))
    checkClusterIPs(spec)
    if errors.count > count { return false }
    let policy = spec["ipFamilyPolicy"]
    for (field, noun, plural) in [
      ("clusterIPs", "cluster IP", "cluster IPs"), ("ipFamilies", "IP family", "IP families"),
    ] {
      let length = spec.list(field).count
      if policy == "SingleStack", length == 2 {
        invalid(
          "ipFamilyPolicy", policy,
          "must be 'RequireDualStack' or 'PreferDualStack' when multiple \(plural) are specified")
      } else if policy != "SingleStack", length == 1, old?.list("spec", field).count == 2 {
        invalid("ipFamilyPolicy", policy, "must be 'SingleStack' to release the secondary \(noun)")
      }
    }
    return errors.count == count
  }

  private mutating func checkClusterIPs(_ spec: Value) {
    guard let list = spec["clusterIPs"], let texts = list.elements else { return }
    if spec["clusterIP"] == nil {
      invalid("clusterIPs", list, "must be empty when `clusterIP` is not specified")
    } else if spec["clusterIP"] != texts.first {
      invalid("clusterIPs", list, "first value must match `clusterIP`")
    }
    var families: [Value] = []
    each("clusterIPs", of: spec) { checker, index, text in
      if text == "None", index == 0 || checker.old?[path: "spec", "clusterIP"] == text { return }
      if let address = checker.checkStrictAddress(text.string ?? "", at: "") {
        families.append(address.family)
      }
    }
    if texts.count > 1, texts[0] == "None" {
      invalid("clusterIPs", list, "'None' must be the first and only value")
    }
    if texts.count > 2 { invalid("clusterIPs", list, "may only hold up to 2 values") }
    guard families.count == texts.count else { return }
    if families.count > 1, Set(families).count == 1 {
      invalid("clusterIPs", list, "may specify no more than one IP for each IP family")
    }
    for (index, (actual, wanted)) in zip(families, spec.list("ipFamilies")).enumerated()
    where actual != wanted && (wanted == "IPv4" || wanted == "IPv6") {
      invalid(
        "clusterIPs[\(index)]", texts[index],
        "expected an \(wanted.string ?? "") value as indicated by `ipFamilies[\(index)]`")
    }
  }

  // MARK: Updates

  mutating func checkServiceUpdate(from old: Value, to new: Value) {
    let fixed = "may not change once set"
    let headless = [old, new].count { $0["clusterIP"] == "None" }
    if old["type"] != "ExternalName", new["type"] != "ExternalName" {
      // The secondary address and family can be added or removed, but not replaced.
      for (index, pair) in zip(old.list("clusterIPs"), new.list("clusterIPs")).enumerated()
      where pair.0 != pair.1 {
        invalid("clusterIPs[\(index)]", new["clusterIPs"], fixed)
      }
      if headless == 0, zip(old.list("ipFamilies"), new.list("ipFamilies")).contains(where: !=) {
        invalid("ipFamilies[0]", new["ipFamilies"], fixed)
      }
    }
    if old["type"] == "LoadBalancer", new["type"] == "LoadBalancer",
      old["loadBalancerClass"] != new["loadBalancerClass"]
    {
      invalid("loadBalancerClass", new["loadBalancerClass"], fixed)
    }
    if old.hasHealthCheckPort, new.hasHealthCheckPort, let port = old["healthCheckNodePort"],
      port != new["healthCheckNodePort"]
    {
      forbidden("healthCheckNodePort", "field is immutable")
    }
  }
}

/// Properties of a Service's `spec`.
extension Value {
  public var hasHealthCheckPort: Bool {
    self["type"] == "LoadBalancer" && self["externalTrafficPolicy"] == "Local"
  }

  var usesNodePorts: Bool { self["type"] == "NodePort" || self["type"] == "LoadBalancer" }

  var isExternallyAccessible: Bool {
    usesNodePorts || self["type"] == "ClusterIP" && self["externalIPs"] != nil
  }
}
