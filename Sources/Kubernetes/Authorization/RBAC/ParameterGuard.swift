public import APIMachinery
public import Documents
public import Primitives
public import Requests
public import Serialization

/// Prevents users from reading objects through admission policy parameters, whose contents a policy's expressions can
/// reveal.
///
/// Source: "Parameter resources" in https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy.
public struct ParameterGuard: Sendable {
  public var authorizer: any Authorizer
  public var target: WriteTarget

  public init(authorizer: any Authorizer, target: WriteTarget) {
    self.authorizer = authorizer
    self.target = target
  }

  public static let group = "admissionregistration.k8s.io"
  /// Returns the policy type that a binding refers to, or nil if the target is not a binding.
  public static func policies(of target: WriteTarget) -> ResourceType? {
    switch target.type {
    case .mutatingAdmissionPolicyBindings: .mutatingAdmissionPolicies
    case .validatingAdmissionPolicyBindings: .validatingAdmissionPolicies
    default: nil
    }
  }

  /// Checks that the user may read the parameters of a policy or binding. `records` must include the stored policies.
  public func check(
    _ new: Value, replacing old: Value?, _ records: [Bytes: StoredRecord]
  ) throws(APIError) {
    guard target.type.group == Self.group, let spec = new["spec"] else { return }
    func isUnchanged(_ field: ByteString) -> Bool {
      guard let before = old?[path: "spec", field] else { return false }
      return before == spec[field] ?? .null
    }
    guard let policies = Self.policies(of: target) else {
      guard let kind = spec["paramKind"], kind != .null, !isUnchanged("paramKind") else { return }
      if allows("get", kind, name: "*", namespace: "*") { return }
      throw invalid(
        "paramKind",
        "must have \"get\" permission on all objects of the referenced paramKind "
          + "(kind=\(kind.string("kind")), apiVersion=\(kind.string("apiVersion")))")
    }
    guard let parameters = spec["paramRef"], parameters != .null,
      !isUnchanged("paramRef") || !isUnchanged("policyName")
    else { return }
    let policy = records[policies.key(namespace: nil, name: spec.string("policyName"))]
      .flatMap { StoredValue($0.value).object }
    let name = parameters.string("name")
    let verb = name.isEmpty ? "list" : "get"
    let isAllowed = allows(
      verb, policy?[path: "spec", "paramKind"], name: name,
      namespace: parameters.string("namespace"))
    if isAllowed { return }
    throw invalid(
      "paramRef", "does not have \"\(verb)\" permission on the object referenced by paramRef")
  }

  /// Whether the user may read objects of a kind. An unknown kind requires permission on all resources.
  private func allows(
    _ verb: ByteString, _ kind: Value?, name: ByteString, namespace: ByteString
  ) -> Bool {
    var (group, resource) = ("*", "*")
    if let kind {
      let apiVersion = kind.string("apiVersion")
      group = apiVersion.contains("/") ? ByteString(apiVersion.prefix { $0 != "/" }) : ""
      let type = target.kinds.type(apiVersion: apiVersion, kind: kind.string("kind"))
      resource = type?.plural ?? resource
    }
    return authorizer.allows(
      AuthorizationAttributes(verb, resource, apiGroup: group, name: name, namespace: namespace),
      to: target.options.requester)
  }

  private func invalid(_ field: ByteString, _ message: ByteString) -> APIError {
    let user = target.options.requester
    let extra = user.extra.map { "\($0.name):[\($0.values.joined(separator: " "))]" }
    // Formats the user like Go's `%v`.
    let text =
      "&{\(user.name) \(user.uid) [\(user.groups.joined(separator: " "))] "
      + "map[\(extra.joined(separator: " "))]}"
    return target.invalid([.forbidden("spec.\(field)", "user \(text) \(message)")])
  }
}
