internal import APIMachinery
internal import Documents

/// What the API server asks of routes into a cluster, and of rules inside it.
extension RuleChecker {
  // MARK: Ingresses

  mutating func checkIngress(_ spec: Value) {
    if spec["rules"] == nil, spec["defaultBackend"] == nil {
      invalid("", spec, "either `defaultBackend` or `rules` must be specified")
    }
    for (index, rule) in (spec["rules"]?.elements ?? []).enumerated() {
      checkHost(rule["host"]?.text ?? "", at: "rules[\(index)].host")
    }
    for (index, security) in (spec["tls"]?.elements ?? []).enumerated() {
      for (place, host) in (security["hosts"]?.elements ?? []).enumerated() {
        checkHost(host.text ?? "", at: "tls[\(index)].hosts[\(place)]", isRoute: false)
      }
    }
    let annotation = "kubernetes.io/ingress.class"
    if isNew, let written = root[path: "metadata", "annotations", annotation],
      let name = spec["ingressClassName"], written != name
    {
      outside { checker in
        checker.invalid(
          "annotations.\(annotation)", written,
          "must match `ingressClassName` when both are specified")
      }
    }
    check(spec["ingressClassName"], .subdomain, at: "ingressClassName")
  }

  private mutating func checkHost(_ host: String, at field: String, isRoute: Bool = true) {
    if host.isEmpty { return }
    if isRoute, IPAddressText.isValid(host) {
      return invalid(field, .string(host), "must be a DNS name, not an IP address")
    }
    invalid(
      field, host,
      host.contains("*")
        ? NameRules.errorMessages(wildcard: host) : NameRules.errorMessages(subdomain: host))
  }

  mutating func checkIngressPath(_ path: Value) {
    let text = path["path"]?.text ?? ""
    let type = path["pathType"]
    let isExact = type == "Exact" || type == "Prefix"
    if !text.hasPrefix("/"), isExact || !text.isEmpty {
      return invalid("path", .string(text), "must be an absolute path")
    }
    guard isExact else { return }
    for part in ["//", "/./", "/../", "%2f", "%2F"] where text.contains(part) {
      invalid("path", .string(text), "must not contain '\(part)'")
    }
    for end in ["/..", "/."] where text.hasSuffix(end) {
      invalid("path", .string(text), "cannot end with '\(end)'")
    }
  }

  mutating func checkBackend(_ backend: Value) {
    switch (backend["service"], backend["resource"]) {
    case (nil, nil): invalid("", "", "resource or service backend is required")
    case (_?, _?): invalid("", "", "cannot set both resource and service backends")
    case (let service?, nil):
      let name = service[path: "port", "name"]?.text ?? ""
      let number = service[path: "port", "number"]?.integerValue ?? 0
      if !name.isEmpty, number != 0 {
        invalid("", "", "cannot set both port name & port number")
      } else if name.isEmpty, number == 0 {
        invalid("", "", "port name or number is required")
      } else if number != 0 {
        check(.integer(number), .port, at: "service.port.number")
      } else {
        invalid("service.port.name", name, NameRules.errorMessages(portName: name))
      }
    default: break
    }
  }

  mutating func checkClassParameters(_ parameters: Value) {
    let namespace = parameters["namespace"]
    if parameters["scope"] == "Namespace", Value.isMissing(namespace) {
      required("namespace", "`parameters.scope` is set to 'Namespace'")
    } else if parameters["scope"] == "Cluster", namespace != nil {
      forbidden("namespace", "`parameters.scope` is set to 'Cluster'")
    }
  }

  // MARK: Network policies

  mutating func checkPeer(_ peer: Value) {
    let selects = peer["podSelector"] != nil || peer["namespaceSelector"] != nil
    if peer["ipBlock"] == nil, !selects { required("", "must specify a peer") }
    if peer["ipBlock"] != nil, selects {
      forbidden("", "may not specify both ipBlock and another peer")
    }
  }

  mutating func checkBlock(_ block: Value) {
    guard let text = block["cidr"]?.text, !text.isEmpty else { return }
    guard let range = IPRange(text) else {
      return invalid(
        "cidr", .string(text), IPAddressText.rangeRule)
    }
    for (index, exception) in (block["except"]?.elements ?? []).enumerated() {
      let field = "except[\(index)]"
      guard let inner = IPRange(exception.text ?? "") else {
        invalid(field, exception, IPAddressText.rangeRule)
        continue
      }
      if !range.isLarger(than: inner) {
        invalid(field, exception, "must be a strict subset of `cidr`")
      }
    }
  }

  mutating func checkPolicyPort(_ port: Value) {
    if let number = port["port"] { check(number, .portOrName, at: "port") }
    guard let end = port["endPort"] else { return }
    guard let start = port["port"] else {
      return invalid("endPort", end, "may not be specified when `port` is not specified")
    }
    guard let first = start.integerValue else {
      return invalid("endPort", end, "may not be specified when `port` is non-numeric")
    }
    if let last = end.integerValue, last < first {
      invalid("endPort", end, "must be greater than or equal to `port`")
    }
    check(end, .port, at: "endPort")
  }

  // MARK: Ranges of services

  mutating func checkServiceRanges(_ spec: Value) {
    let texts = spec["cidrs"]?.elements ?? []
    if texts.isEmpty { return required("cidrs", "at least one CIDR required") }
    var versions: [Bool] = []
    for (index, text) in texts.enumerated() {
      guard let range = IPRange(text.text ?? "") else {
        invalid("cidrs[\(index)]", text, IPAddressText.rangeRule)
        continue
      }
      versions.append(range.address.isVersion6)
      if range.hasHostBits {
        invalid("cidrs[\(index)]", text, "must not have bits set beyond the prefix length")
      }
    }
    if versions.count > Set(versions).count {
      invalid(
        "cidrs", .array(texts),
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64")
    }
  }
}
