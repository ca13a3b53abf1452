internal import APIMachinery
internal import Documents

struct IngressStrategy: ResourceStrategy {
  var kinds: [String] { ["networking.k8s.io/Ingress"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.ingressCells }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    guard isNew, object[path: "metadata", "annotations", "kubernetes.io/ingress.class"] != nil
    else { return [] }
    return [
      "annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
        + "'spec.ingressClassName' instead"
    ]
  }

  var fieldRules: FieldRules {
    [
      "networking.v1.HTTPIngressRuleValue": ["paths": .nonEmptyList],
      "networking.v1.IngressServiceBackend": ["name": .label],
    ]
  }

  var typeRules: TypeChecks {
    [
      "networking.v1.IngressSpec": { $0.checkIngress($1) },
      "networking.v1.IngressBackend": { $0.checkBackend($1) },
      "networking.v1.HTTPIngressPath": { $0.checkIngressPath($1) },
    ]
  }
}

extension RuleChecker {
  mutating func checkIngress(_ spec: Value) {
    if spec["rules"] == nil, spec["defaultBackend"] == nil {
      invalid("", spec, "either `defaultBackend` or `rules` must be specified")
    }
    for (index, rule) in (spec["rules"]?.elements ?? []).enumerated() {
      checkHost(rule["host"]?.string ?? "", at: "rules[\(index)].host")
    }
    for (index, security) in (spec["tls"]?.elements ?? []).enumerated() {
      for (number, host) in (security["hosts"]?.elements ?? []).enumerated() {
        checkHost(host.string ?? "", at: "tls[\(index)].hosts[\(number)]", isRoute: false)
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
    let text = path["path"]?.string ?? ""
    let type = path["pathType"]
    let isExact = type == "Exact" || type == "Prefix"
    if text.utf8.first != UInt8(ascii: "/"), isExact || !text.isEmpty {
      return invalid("path", .string(text), "must be an absolute path")
    }
    guard isExact else { return }
    for part in ["//", "/./", "/../", "%2f", "%2F"] where text.utf8.firstRange(of: part.utf8) != nil
    {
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
      let name = service[path: "port", "name"]?.string ?? ""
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
}

extension Cells {
  fileprivate static let ingressCells: [String: Cell] = [
    "Class": { object, _ in object.string("spec", "ingressClassName", or: none) },
    "Hosts": { object, _ in
      let rules = object.list("spec", "rules")
      let hosts = rules.map { $0.string("host") }.filter { !$0.isEmpty }
      if hosts.isEmpty { return "*" }
      let text = hosts.prefix(3).joined(separator: ",")
      return hosts.count > 3 ? "\(text) + \(rules.count - 3) more..." : text
    },
    "Address": { object, context in balancers(object, context) },
    "Ports": { object, _ in object.list("spec", "tls").isEmpty ? "80" : "80, 443" },
  ]
}
