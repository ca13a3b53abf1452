internal import APIMachinery
internal import Documents
internal import Primitives

struct IngressStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["networking.k8s.io/Ingress"] }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.ingressCells }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    guard isNew, object[path: "metadata", "annotations", "kubernetes.io/ingress.class"] != nil,
      object[path: "spec", "ingressClassName"] == nil
    else { return [] }
    return [
      "annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
        + "'spec.ingressClassName' instead"
    ]
  }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.each(
        "status.loadBalancer.ingress", in: object.list("status", "loadBalancer", "ingress")
      ) { $0.checkLoadBalancerIngress($1) }
    }
  }

  var fieldRules: FieldRules {
    [
      "networking.v1.HTTPIngressRuleValue": ["paths": .nonEmptyList],
      "networking.v1.IngressServiceBackend networking.v1.HTTPIngressPath": ["*": .custom],
      "networking.v1.IngressTLS": ["secretName": .subdomain],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "networking.v1.IngressSpec": { $0.checkIngress($1) },
      "networking.v1.HTTPIngressPath": { $0.checkIngressPath($1) },
    ]
  }
}

extension RuleChecker {
  mutating func checkIngress(_ spec: Value) {
    if spec["rules"] == nil, spec["defaultBackend"] == nil {
      invalid("", nil, "either `defaultBackend` or `rules` must be specified")
    }
    checkBackend("defaultBackend", of: spec)
    each("rules", of: spec) { checker, _, rule in
      guard let host = rule["host"]?.string else { return }
      checker.checkIsNoAddress(host, at: "host")
      checker.checkHost(host, at: "host")
    }
    each("tls", of: spec) { checker, _, security in
      checker.each("hosts", in: security.list("hosts")) { $0.checkHost($1.string ?? "", at: "") }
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
    check(ifSet: "ingressClassName", of: spec, .alwaysSubdomain)
  }

  private mutating func checkHost(_ host: ByteString, at field: ByteString) {
    invalid(
      field, host,
      host.contains("*")
        ? NameRules.errorMessages(wildcard: host) : NameRules.errorMessages(subdomain: host))
  }

  mutating func checkIngressPath(_ path: Value) {
    guard let type = path["pathType"] else {
      return required("pathType", "pathType must be specified")
    }
    check(type, .alwaysOneOf(["Exact", "ImplementationSpecific", "Prefix"]), at: "pathType")
    let text = path.string("path")
    if type == "Exact" || type == "Prefix" {
      if text.utf8.first != UInt8(ascii: "/") {
        invalid("path", .string(text), "must be an absolute path")
      }
      for part in ["//", "/./", "/../", "%2f", "%2F"]
      where text.utf8.firstRange(of: part.utf8) != nil {
        invalid("path", .string(text), "must not contain '\(part)'")
      }
      for end in ["/..", "/."] where text.hasSuffix(end) {
        invalid("path", .string(text), "cannot end with '\(end)'")
      }
    } else if type == "ImplementationSpecific" {
      check(path["path"], .absolutePath, at: "path")
    }
    checkBackend("backend", of: path)
  }

  private mutating func checkBackend(_ field: ByteString, of owner: Value) {
    guard let backend = owner[field] else { return }
    switch (backend["service"], backend["resource"]) {
    case (nil, nil): invalid(field, "", "resource or service backend is required")
    case (_?, _?): invalid(field, "", "cannot set both resource and service backends")
    case (nil, let resource?):
      inside(.field(field), .field("resource")) { $0.checkIngressReference(resource) }
    case (let service?, nil):
      check(
        service["name"], Value.isMissing(service["name"]) ? .present : .label,
        at: "\(field).service.name")
      switch (service[path: "port", "name"], service[path: "port", "number"]) {
      case (nil, nil): required(field, "port name or number is required")
      case (_?, _?): invalid(field, "", "cannot set both port name & port number")
      case (let name?, nil): check(name, .portName, at: "\(field).service.port.name")
      case (nil, let number?): check(number, .port, at: "\(field).service.port.number")
      }
    }
  }

  /// Validates a reference to an object of any kind, from an Ingress or an IngressClass.
  mutating func checkIngressReference(_ reference: Value) {
    check(ifSet: "apiGroup", of: reference, .alwaysSubdomain)
    require(strings: "kind", "name", of: reference)
    check(pathSegments: "kind", "name", of: reference)
  }
}

extension Cells {
  fileprivate static let ingressCells: [ByteString: Cell] = [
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
