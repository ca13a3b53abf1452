public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

public struct AccessExplanation: Hashable, Sendable {
  public let isAllowed: Bool
  public let lines: [ByteString]

  /// Explains the decision for a user's request. `nodes` is needed only if the user is a kubelet.
  public init(
    _ request: AuthorizationAttributes, by user: UserInfo, _ index: RBACIndex,
    _ nodes: NodeIndex = NodeIndex()
  ) {
    let verdict = NodeAuthorizer(index, nodes).verdict(request, user)
    isAllowed = verdict == .allowed || index.allows(request, to: user)
    if user.isAdministrator {
      lines = ["Group \(GoText.quoted(UserInfo.administrators)) may do everything"]
      return
    }
    if verdict == .allowed {
      lines = ["Kubelets need no role for this"]
      return
    }
    let grants = index.grantedRules(for: user, in: request.namespace)
    if isAllowed {
      lines = grants.flatMap { binding, rules in
        (rules ?? []).filter { $0.allows(request) }
          .map { "\(binding) allows it by the rule \($0.description)" }
      }
      return
    }
    let wanted =
      request.path.map { PolicyRule(verbs: [request.verb], nonResourceURLs: [$0]) }
      ?? PolicyRule(
        verbs: [request.verb], apiGroups: [request.apiGroup], resources: [request.resource])
    let denialReason = if case .denied(let reason)? = verdict { reason } else { "" }
    var missing =
      [request.forbidden(for: user.name, because: denialReason).message]
      + grants.flatMap { binding, rules in
        Self.shortfalls(of: rules, request).map { "\(binding) \($0)" }
      }
    // Do not suggest a role for kubelets, which the Node authorizer covers.
    if user.node == nil {
      missing.append("To allow it, add a binding to a role with the rule \(wanted.description)")
    }
    lines = missing
  }

  /// Describes the rules of a role that would allow the request if their verbs or resource names matched. `rules` is
  /// nil if the role is missing.
  private static func shortfalls(of rules: [PolicyRule]?, _ request: AuthorizationAttributes)
    -> [ByteString]
  {
    guard let rules else { return ["has no effect: this role does not exist"] }
    return rules.compactMap { rule in
      if rule.with(verbs: ["*"]).allows(request) {
        return "allows only \(rule.verbs.joined(separator: ", "))"
      }
      if rule.with(resourceNames: []).allows(request) {
        return "allows it only for \(PolicyRule.quoted(rule.resourceNames))"
      }
      return nil
    }
  }
}

extension PolicyRule {
  fileprivate func with(verbs: [ByteString]? = nil, resourceNames: [ByteString]? = nil)
    -> PolicyRule
  {
    PolicyRule(
      verbs: verbs ?? self.verbs, apiGroups: apiGroups, resources: resources,
      resourceNames: resourceNames ?? self.resourceNames, nonResourceURLs: nonResourceURLs)
  }
}
