public import APIMachinery
public import Documents
public import Requests

/// Keeps people from giving others, or themselves, more rights than they have.
///
/// Source: "Privilege escalation prevention and bootstrapping" in
/// https://kubernetes.io/docs/reference/access-authn-authz/rbac.
public struct EscalationGuard: Sendable {
  public var authorizer: any Authorizer
  public var target: WriteTarget
  /// The part of the object that the request's path names; nil for the object as a whole.
  public var subresource: String?

  public init(authorizer: any Authorizer, target: WriteTarget, subresource: String? = nil) {
    self.authorizer = authorizer
    self.target = target
    self.subresource = subresource
  }

  private static let group = "rbac.authorization.k8s.io"
  /// What only administrators have.
  static let everything = [
    PolicyRule(verbs: ["*"], apiGroups: ["*"], resources: ["*"]),
    PolicyRule(verbs: ["*"], nonResourceURLs: ["*"]),
  ]

  private var user: UserInfo { target.options.requester }
  private var namespace: String { target.namespace ?? "" }

  /// Holds an object that is to be written to what the requester may hand on.
  /// - Parameter new: as the request wants it.
  /// - Parameter old: as it is; nil if there is none.
  public func check(_ new: Value, replacing old: Value?) throws(APIError) {
    switch target.type {
    case .roles, .clusterRoles: try checkRole(new, old)
    case .roleBindings, .clusterRoleBindings:
      try checkBinding(new, old)
    case .certificateSigningRequests:
      if let old { try checkSigner(new, old) }
    default: return
    }
  }

  /// Who replaces an object that is not there must be allowed to make it.
  public func checkCreation() throws(APIError) {
    try authorizer.check(
      AuthorizationAttributes(
        "create", target.type.plural, apiGroup: target.type.group, name: target.name,
        namespace: namespace), for: user)
  }

  // MARK: Roles

  private func checkRole(_ new: Value, _ old: Value?) throws(APIError) {
    let escalation = AuthorizationAttributes(
      "escalate", target.type.plural, apiGroup: Self.group, name: old == nil ? "" : target.name,
      namespace: namespace)
    if authorizer.allows(escalation, to: user) || changesOnlyGCFields(new, old) { return }
    try confirm(PolicyRule.all(of: new))
    // It may come to hold anything.
    let isAggregated = new["aggregationRule"] != nil || old?["aggregationRule"] != nil
    if isAggregated, !missing(Self.everything).isEmpty {
      throw forbidden("must have cluster-admin privileges to use the aggregationRule")
    }
  }

  private func checkBinding(_ new: Value, _ old: Value?) throws(APIError) {
    if changesOnlyGCFields(new, old) { return }
    let kind = new.text("roleRef", "kind")
    let name = new.text("roleRef", "name")
    let resources = ["ClusterRole": "clusterroles", "Role": "roles"]
    // What names no role is refused for that.
    guard let resource = resources[kind] else { return }
    let binding = AuthorizationAttributes(
      "bind", resource, apiGroup: new.text("roleRef", "apiGroup", or: Self.group), name: name,
      namespace: namespace)
    if authorizer.allows(binding, to: user) { return }
    let rules = authorizer.rules(ofRole: name, in: kind == "Role" ? namespace : "")
    guard let rules else { throw .notFound(target.type, name) }
    try confirm(rules)
  }

  private func missing(_ rules: [PolicyRule]) -> [PolicyRule] {
    PolicyRule.missing(rules, in: authorizer.rules(for: user, in: namespace).rules)
  }

  private func confirm(_ rules: [PolicyRule]) throws(APIError) {
    let missing = missing(rules)
    if missing.isEmpty { return }
    let lines = Set(PolicyRule.compact(missing).map(\.description))
      .sorted { isOrdered($0, before: $1) }
    let resolutionError = authorizer.rules(for: user, in: namespace).resolutionError
    throw forbidden(
      "user \(GoText.quoted(user.name)) (groups=\(PolicyRule.quoted(user.groups))) is "
        + "attempting to grant RBAC permissions not currently held:\n"
        + lines.joined(separator: "\n")
        + (resolutionError.isEmpty ? "" : "; resolution errors: [\(resolutionError)]"))
  }

  private func forbidden(_ message: String) -> APIError {
    .forbidden(target.type, target.name, message)
  }

  /// Whether nothing changes but who owns the object and what holds it back: whoever collects garbage has no rights to give.
  private func changesOnlyGCFields(_ new: Value, _ old: Value?) -> Bool {
    guard let old else { return false }
    let same = new.withMetadata { metadata in
      for field in ["finalizers", "managedFields", "ownerReferences"] {
        metadata[field] = old[path: "metadata", field]
      }
    }
    return same.isIdentical(to: old)
  }

  // MARK: Certificates

  /// Whether a signer's work differs: the certificate, or what is said of the request.
  private func isSigned(_ new: Value, _ old: Value) -> Bool {
    new.text("status", "certificate") != old.text("status", "certificate")
      || new.list("status", "conditions") != old.list("status", "conditions")
  }

  private func checkSigner(_ new: Value, _ old: Value) throws(APIError) {
    let verb: String
    switch subresource {
    case "approval": verb = "approve"
    case "status" where isSigned(new, old): verb = "sign"
    default: return
    }
    let name = old.text("spec", "signerName")
    let domain = name.prefix { $0 != "/" }
    let isAllowed = [name, "\(domain)/*"].contains {
      authorizer.allows(
        AuthorizationAttributes(verb, "signers", apiGroup: "certificates.k8s.io", name: $0),
        to: user)
    }
    if isAllowed { return }
    throw forbidden("user not permitted to \(verb) requests with signerName \(GoText.quoted(name))")
  }
}
