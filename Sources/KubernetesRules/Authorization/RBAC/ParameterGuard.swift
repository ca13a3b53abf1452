public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
public import KeelsonSerialization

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
    guard target.type.group == Self.group else { return }
    typealias Policy = ValidatingAdmissionPolicy
    typealias Binding = ValidatingAdmissionPolicyBinding
    func isUnchanged(_ field: AnyKeyPath) -> Bool {
      guard let before = old.flatMap(field.read) else { return false }
      return before == field.read(from: new) ?? .null
    }
    guard let policies = Self.policies(of: target) else {
      guard let kind = Policy(new).spec.paramKind, !isUnchanged(\Policy.spec.paramKind) else {
        return
      }
      if try allows("get", kind, name: "*", namespace: "*") { return }
      throw invalid(
        \Policy.spec.paramKind,
        "must have \"get\" permission on all objects of the referenced paramKind "
          + "(kind=\(kind.text(\.kind)), apiVersion=\(kind.text(\.apiVersion)))")
    }
    let spec = Binding(new).spec
    guard let parameters = spec.paramRef,
      !isUnchanged(\Binding.spec.paramRef) || !isUnchanged(\Binding.spec.policyName)
    else { return }
    let policy = records[policies.key(namespace: nil, name: spec.text(\.policyName))]
      .flatMap { StoredValue($0.value).object }
    let name = parameters.text(\.name)
    let verb = name.isEmpty ? "list" : "get"
    let isAllowed = try allows(
      verb, Policy(policy ?? .null).spec[\.paramKind].map(ParamKind.init(raw:)), name: name,
      namespace: parameters.text(\.namespace))
    if isAllowed { return }
    throw invalid(
      \Binding.spec.paramRef,
      "does not have \"\(verb)\" permission on the object referenced by paramRef")
  }

  /// Whether the user may read objects of a kind. An unknown kind requires permission on all resources.
  private func allows(
    _ verb: ByteString, _ kind: ParamKind?, name: ByteString, namespace: ByteString
  ) throws(APIError) -> Bool {
    var (group, resource) = ("*", "*")
    if let kind {
      let apiVersion = kind.text(\.apiVersion)
      group = apiVersion.contains("/") ? ByteString(apiVersion.prefix { $0 != "/" }) : ""
      let type = target.kinds.type(apiVersion: apiVersion, kind: kind.text(\.kind))
      resource = type?.plural ?? resource
    }
    let read = AuthorizationAttributes(
      verb, resource, apiGroup: group, name: name, namespace: namespace)
    return try authorizer.allows(anyOf: [read], to: target.options.requester)
  }

  private func invalid(_ field: AnyKeyPath, _ message: ByteString) -> APIError {
    let user = target.options.requester
    let extra = user.extra.map { "\($0.name):[\($0.values.joined(separator: " "))]" }
    // Formats the user like Go's `%v`.
    let text =
      "&{\(user.name) \(user.uid) [\(user.groups.joined(separator: " "))] "
      + "map[\(extra.joined(separator: " "))]}"
    return target.invalid([.forbidden(field.fieldPath, "user \(text) \(message)")])
  }
}
