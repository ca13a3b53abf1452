internal import APIMachinery
internal import Documents

/// What the API server asks of roles, certificates and other API servers.
extension RuleChecker {
  private static let rbacGroup = "rbac.authorization.k8s.io"

  mutating func checkRole(_ role: Value) {
    let isNamespaced = kind.hasSuffix("/Role")
    each("rules", of: role) { checker, _, rule in
      if rule["verbs"] == nil { checker.required("verbs", "verbs must contain at least one value") }
      if let paths = rule["nonResourceURLs"] {
        if isNamespaced {
          checker.invalid(
            "nonResourceURLs", paths, "namespaced rules cannot apply to non-resource URLs")
        } else if rule["apiGroups"] != nil || rule["resources"] != nil {
          checker.invalid(
            "nonResourceURLs", paths,
            "rules cannot apply to both regular resources and non-resource URLs")
        }
        return
      }
      for (field, title) in [("apiGroups", "api group"), ("resources", "resource")]
      where rule[field] == nil {
        checker.required(field, "resource rules must supply at least one \(title)")
      }
    }
  }

  mutating func checkBinding(_ binding: Value) {
    let isNamespaced = kind.hasSuffix("/RoleBinding")
    let role = binding["roleRef"] ?? .emptyObject
    if role["apiGroup"]?.text != Self.rbacGroup {
      unsupported("roleRef.apiGroup", role["apiGroup"], [Self.rbacGroup])
    }
    let kinds = isNamespaced ? ["Role", "ClusterRole"] : ["ClusterRole"]
    if !kinds.contains(role["kind"]?.text ?? "") {
      unsupported("roleRef.kind", role["kind"] ?? "", kinds)
    }
    each("subjects", of: binding) { checker, _, subject in
      let group = subject["apiGroup"]?.text ?? ""
      switch subject["kind"]?.text ?? "" {
      case "ServiceAccount":
        if !group.isEmpty { checker.unsupported("apiGroup", .string(group), [""]) }
        // In a RoleBinding it is an account of the binding's own namespace.
        if !isNamespaced, Value.isMissing(subject["namespace"]) { checker.required("namespace") }
      case "User", "Group":
        if group != Self.rbacGroup {
          checker.unsupported("apiGroup", .string(group), [Self.rbacGroup])
        }
      case let other:
        checker.unsupported("kind", .string(other), ["ServiceAccount", "User", "Group"])
      }
    }
  }

  /// What a certificate may be for, as the certificates API names it.
  private static let usages = [
    "any", "cert sign", "client auth", "code signing", "content commitment", "crl sign",
    "data encipherment", "decipher only", "digital signature", "email protection", "encipher only",
    "ipsec end system", "ipsec tunnel", "ipsec user", "key agreement", "key encipherment",
    "microsoft sgc", "netscape sgc", "ocsp signing", "s/mime", "server auth", "signing",
    "timestamping",
  ]

  mutating func checkSigningRequest(_ spec: Value) {
    let signer = spec["signerName"]?.text ?? ""
    let parts = signer.split(separator: "/", omittingEmptySubsequences: false)
    if !signer.isEmpty,
      parts.count != 2 || !parts[0].contains(".") || !NameRules.isSubdomain(String(parts[0]))
        || !NameRules.isSubdomain(String(parts[1]))
    {
      invalid(
        "signerName", .string(signer),
        "must be a fully qualified domain and path of the form 'example.com/signer-name'")
    }
    if spec["usages"] == nil { required("usages") }
    check(spec["usages"], .eachOf(Self.usages), at: "usages")
    if let seconds = spec["expirationSeconds"]?.integerValue, seconds < 600 {
      invalid(
        "expirationSeconds", .integer(seconds),
        "may not specify a duration less than 600 seconds (10 minutes)")
    }
    let request = String(decoding: Base64.decoded(spec["request"]?.text ?? "") ?? [], as: UTF8.self)
    if !request.contains("-----BEGIN CERTIFICATE REQUEST-----") {
      invalid("request", "", ["PEM block type must be CERTIFICATE REQUEST"])
    }
  }

  mutating func checkAPIService(_ spec: Value) {
    let group = spec["group"]?.text ?? ""
    let version = spec["version"]?.text ?? ""
    if root[path: "metadata", "name"]?.text != "\(version).\(group)" {
      outside { checker in
        checker.invalid(
          "metadata.name", checker.root[path: "metadata", "name"],
          "must be `spec.version+\".\"+spec.group`: \"\(version).\(group)\"")
      }
    }
    let bounds: [(field: String, most: Int64)] = [
      ("groupPriorityMinimum", 20_000), ("versionPriority", 1_000),
    ]
    for bound in bounds {
      let priority = spec[bound.field]?.integerValue ?? 0
      if priority <= 0 || priority > bound.most {
        invalid(bound.field, .integer(priority), "must be positive and less than \(bound.most)")
      }
    }
    if let service = spec["service"] {
      for field in ["namespace", "name"] where Value.isMissing(service[field]) {
        required("service.\(field)")
      }
    }
    if spec["insecureSkipTLSVerify"] == .bool(true), spec["caBundle"] != nil {
      invalid("insecureSkipTLSVerify", true, "may not be true if caBundle is present")
    }
  }

  // MARK: Devices

  mutating func checkDeviceRequest(_ request: Value) {
    if (request["exactly"] == nil) == (request["firstAvailable"] == nil) {
      required("", "exactly one of `exactly` or `firstAvailable` is required")
    }
  }

  mutating func checkResourceSlice(_ spec: Value) {
    let fields = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"]
    let found = fields.filter { spec[$0] != nil && spec[$0] != .bool(false) }
    func list(_ names: [String]) -> String { names.map { "`\($0)`" }.joined(separator: ", ") }
    let rule = "exactly one of \(list(fields)) is required"
    if found.isEmpty { required("", rule) }
    if found.count > 1 {
      invalid("", shown: "\"{\(list(found))}\"", "\(rule), but multiple fields are set")
    }
  }
}
