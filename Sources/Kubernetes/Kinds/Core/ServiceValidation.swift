internal import APIMachinery
public import Documents

extension RuleChecker {
  mutating func checkService(_ spec: Value) {
    let type = spec["type"]?.string ?? ""
    let isHeadless = spec["clusterIP"] == "None"
    if type == "ExternalName" {
      checkExternalName(spec)
    } else {
      checkClusterIPs(spec, type)
      if (spec["ports"]?.elements ?? []).isEmpty, !isHeadless { required("ports") }
    }
    checkServicePorts(spec["ports"]?.elements ?? [], type)
    checkLabels(spec["selector"], at: "selector")
    let isExternal = type == "NodePort" || type == "LoadBalancer"
    if let policy = spec["externalTrafficPolicy"], !isExternal,
      (spec["externalIPs"]?.elements ?? []).isEmpty
    {
      invalid(
        "externalTrafficPolicy", policy, "may only be set for externally-accessible services")
    }
    if let port = spec["healthCheckNodePort"], port != 0, !spec.hasHealthCheckPort {
      invalid(
        "healthCheckNodePort", port,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'")
    }
    if type != "LoadBalancer" {
      for field in ["loadBalancerClass", "allocateLoadBalancerNodePorts"] where spec[field] != nil {
        forbidden(field, "may only be used when `type` is 'LoadBalancer'")
      }
    }
    checkAffinity(spec)
    for (index, address) in (spec["externalIPs"]?.elements ?? []).enumerated() {
      check(address, .address, at: "externalIPs[\(index)]")
    }
    for (index, range) in (spec["loadBalancerSourceRanges"]?.elements ?? []).enumerated()
    where IPRange(range.string?.trimmed ?? "") == nil {
      invalid("loadBalancerSourceRanges[\(index)]", range, IPAddressText.rangeRule)
    }
  }

  private mutating func checkExternalName(_ spec: Value) {
    var name = spec["externalName"]?.string ?? ""
    if name.isEmpty { return required("externalName") }
    // A trailing dot marks a fully qualified name.
    if name.hasSuffix(".") { name.removeLast() }
    invalid("externalName", name, NameRules.errorMessages(subdomain: name))
    if spec["clusterIPs"] != nil || spec["clusterIP"] != nil {
      forbidden("clusterIPs", "may not be set when `type` is 'ExternalName'")
    }
  }

  private mutating func checkClusterIPs(_ spec: Value, _ type: String) {
    var families: Set<Value> = []
    for (index, family) in (spec["ipFamilies"]?.elements ?? []).enumerated() {
      if family != "IPv4", family != "IPv6" {
        unsupported("ipFamilies[\(index)]", family, ["IPv4", "IPv6"])
      } else if !families.insert(family).inserted {
        duplicate("ipFamilies[\(index)]", family)
      }
    }
    let listed = spec["clusterIPs"]?.elements ?? []
    let addresses = listed.isEmpty ? [spec["clusterIP"]].compactMap { $0 } : listed
    for (index, address) in addresses.enumerated() {
      let text = address.string ?? ""
      if text == "None", index == 0 {
        if type != "ClusterIP" {
          invalid("clusterIPs[\(index)]", address, "may not be set to 'None' for \(type) services")
        }
      } else if !text.isEmpty {
        check(address, .address, at: "clusterIPs[\(index)]")
      }
    }
    checkDualStack(listed)
  }

  /// Checks that a Service has at most one ClusterIP of each IP family, and none if it is headless.
  private mutating func checkDualStack(_ addresses: [Value]) {
    if addresses.count < 2 { return }
    let list = Value.array(addresses)
    if addresses[0] == "None" {
      invalid("clusterIPs", list, "'None' must be the first and only value")
    }
    if addresses.count > 2 { invalid("clusterIPs", list, "may only hold up to 2 values") }
    let known = addresses.compactMap { IPAddress($0.string ?? "") }
    if known.count == addresses.count, Set(known.map(\.isVersion6)).count == 1 {
      invalid("clusterIPs", list, "may specify no more than one IP for each IP family")
    }
  }

  private mutating func checkServicePorts(_ ports: [Value], _ type: String) {
    var names: Set<String> = []
    var seen: Set<[Value?]> = []
    var seenOnNodes: Set<[Value?]> = []
    for (index, port) in ports.enumerated() {
      let name = port["name"]?.string ?? ""
      if name.isEmpty {
        if ports.count > 1 { required("ports[\(index)].name") }
      } else if !names.insert(name).inserted {
        duplicate("ports[\(index)].name", .string(name))
      }
      if !seen.insert([port["protocol"], port["port"]]).inserted {
        // The error shows only the fields that must be unique.
        let key = Value.object(["protocol": port["protocol"] ?? "", "port": port["port"] ?? 0])
        report(
          .duplicate, "ports[\(index)]",
          "Duplicate value: \(GoStruct.text(key, as: .servicePort))")
      }
      if type == "ClusterIP", port["nodePort"] != nil {
        forbidden("ports[\(index)].nodePort", "may not be used when `type` is 'ClusterIP'")
      }
      if let number = port["nodePort"], number != 0,
        !seenOnNodes.insert([port["protocol"], number]).inserted
      {
        duplicate("ports[\(index)].nodePort", number)
      }
    }
  }

  private mutating func checkAffinity(_ spec: Value) {
    let field = "sessionAffinityConfig.clientIP.timeoutSeconds"
    guard let seconds = spec[path: "sessionAffinityConfig", "clientIP", "timeoutSeconds"] else {
      return
    }
    if !(1...86_400).contains(seconds.integerValue ?? 0) {
      invalid(field, seconds, "must be greater than 0 and less than 86400")
    }
  }
}

extension Value {
  public var hasHealthCheckPort: Bool {
    self["type"] == "LoadBalancer" && self["externalTrafficPolicy"] == "Local"
  }
}
extension String {
  fileprivate var trimmed: String {
    var text = self[...]
    while text.first == " " { text.removeFirst() }
    while text.last == " " { text.removeLast() }
    return String(text)
  }
}
