internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct IngressStrategy: SubresourceStrategy {
  typealias Object = Ingress

  static let traits = KindTraits { $0.generation = .countsChanges }

  func warnings(for ingress: Ingress, replacing old: Ingress?) -> [ByteString] {
    guard old == nil, ingress.metadata.annotations["kubernetes.io/ingress.class"] != nil,
      ingress.spec.ingressClassName == nil
    else { return [] }
    return [
      "annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
        + "'spec.ingressClassName' instead"
    ]
  }

  func validateStatus(of ingress: Ingress, _ checker: inout RuleChecker) {
    checker.each(\.status.loadBalancer.ingress, of: ingress) {
      $0.checkLoadBalancerIngress($2.as(LoadBalancerIngress.self))
    }
  }

  static let typeRules: [TypeRule] = [
    .fields(HTTPIngressRuleValue.self, rules: [\.paths: .nonEmptyList]),
    .fields(IngressServiceBackend.self, also: HTTPIngressPath.self, replacesSchema: true),
    .fields(IngressTLS.self, rules: [\.secretName: .subdomain]),
    .check(IngressSpec.self) { $0.checkIngress($1) },
    .check(HTTPIngressPath.self) { $0.checkIngressPath($1) },
  ]
}

extension RuleChecker {
  mutating func checkIngress(_ spec: IngressSpec) {
    if spec.rules.isEmpty, spec.defaultBackend == nil {
      invalid("", nil, "either `defaultBackend` or `rules` must be specified")
    }
    ifSet(\.defaultBackend, of: spec) { $0.checkBackend($1) }
    each(\.rules, of: spec) { checker, _, rule in
      if rule.host.isEmpty { return }
      checker.checkIsNoAddress(rule.host, at: \IngressRule.host)
      checker.checkHost(rule.host, at: \IngressRule.host)
    }
    each(\.tls, of: spec) { $0.each(\.hosts, of: $2) { $0.checkHost($2, at: "") } }
    let annotation = "kubernetes.io/ingress.class"
    if isNew, let written = root.metadata.annotations[annotation],
      let name = spec.ingressClassName, written != name
    {
      outside { checker in
        checker.invalid(
          "\(\ObjectMeta.annotations).\(annotation)", written.raw,
          "must match `ingressClassName` when both are specified")
      }
    }
    check(ifSet: \.ingressClassName, of: spec, .alwaysSubdomain)
  }

  private mutating func checkHost(_ host: ByteString, at field: any FieldName) {
    invalid(
      field, host,
      host.contains("*")
        ? NameRules.errorMessages(wildcard: host) : NameRules.errorMessages(subdomain: host))
  }

  mutating func checkIngressPath(_ path: HTTPIngressPath) {
    guard let type = path.pathType else {
      return required(\HTTPIngressPath.pathType, "pathType must be specified")
    }
    allowChoice(\.pathType, of: path, ["Exact", "ImplementationSpecific", "Prefix"])
    let (text, field) = (path.path, \HTTPIngressPath.path)
    if type == .exact || type == .prefix {
      if !text.hasPrefix("/") { invalid(field, text.raw, "must be an absolute path") }
      for part in ["//", "/./", "/../", "%2f", "%2F"] where text.contains(part) {
        invalid(field, text.raw, "must not contain '\(part)'")
      }
      for end in ["/..", "/."] where text.hasSuffix(end) {
        invalid(field, text.raw, "cannot end with '\(end)'")
      }
    } else if type == .implementationSpecific {
      check(field, of: path, .absolutePath)
    }
    ifSet(\.backend, of: path) { $0.checkBackend($1) }
  }

  private mutating func checkBackend(_ backend: IngressBackend) {
    switch (backend.service, backend.resource) {
    case (nil, nil): invalid("", "", "resource or service backend is required")
    case (_?, _?): invalid("", "", "cannot set both resource and service backends")
    case (nil, _?): ifSet(\.resource, of: backend) { $0.checkIngressReference($1) }
    case (let service?, nil):
      check(\.service?.name, of: backend, service.name.isEmpty ? .present : .label)
      switch (service.port.name, service.port.number) {
      case ("", 0): required("", "port name or number is required")
      case (_, 0): check(\.service?.port.name, of: backend, .portName)
      case ("", _): check(\.service?.port.number, of: backend, .port)
      default: invalid("", "", "cannot set both port name & port number")
      }
    }
  }

  /// Validates a reference to an object of any kind, from an Ingress or an IngressClass.
  mutating func checkIngressReference(_ reference: TypedLocalObjectReference) {
    check(ifSet: \.apiGroup, of: reference, .alwaysSubdomain)
    require(\.kind, \.name, of: reference)
    check(pathSegments: \.kind, \.name, of: reference)
  }
}

extension IngressStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Ingress>] = [
    "Class": { ingress, _ in Cells.text(ingress.spec.ingressClassName) },
    "Hosts": { ingress, _ in
      let rules = ingress.spec.rules
      let hosts = rules.map(\.host).filter { !$0.isEmpty }
      if hosts.isEmpty { return "*" }
      let text = hosts.prefix(3).joined(separator: ",")
      return hosts.count > 3 ? "\(text) + \(rules.count - 3) more..." : text
    },
    "Address": { ingress, context in
      Cells.balancers(ingress.status.loadBalancer.as(LoadBalancerStatus.self), context)
    },
    "Ports": { ingress, _ in ingress.spec.tls.isEmpty ? "80" : "80, 443" },
  ]
}
