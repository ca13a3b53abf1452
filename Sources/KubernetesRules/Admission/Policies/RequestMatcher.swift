internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Matches requests against the rules and selectors of a policy, binding or webhook.
///
/// Source: "Matching requests" in
/// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
struct RequestMatcher: Sendable {
  private struct Rule: Sendable {
    var operations: [ByteString]
    var groups: [ByteString]
    var versions: [ByteString]
    var resources: [(name: ByteSubstring, subresource: ByteSubstring)]
    var scope: ByteString
    /// The rule's `resourceNames`. An empty list matches all names.
    var names: [ByteString]

    init(_ rule: NamedRuleWithOperations) {
      operations = rule.operations.strings
      groups = rule.apiGroups.strings
      versions = rule.apiVersions.strings
      resources = rule.resources.strings.map { resource in
        let parts = resource.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        return (parts[0], parts.count > 1 ? parts[1] : "")
      }
      scope = rule.text(\.scope, or: "*")
      names = rule.resourceNames.strings
    }

    func matches(_ matched: MatchedResource, _ subresource: ByteString, isNamespaced: Bool) -> Bool
    {
      (scope == "*" || (scope == "Namespaced") == isNamespaced)
        && Self.has(groups, matched.group) && Self.has(versions, matched.version)
        && resources.contains {
          ($0.name == "*" || $0.name == matched.plural)
            && ($0.subresource == "*" || $0.subresource == subresource)
        }
    }

    func matches(_ operations: [AdmissionAttributes.Operation]) -> Bool {
      operations.contains { Self.has(self.operations, $0.rawValue) }
    }

    private static func has(_ items: [ByteString], _ item: ByteString) -> Bool {
      items.contains { $0 == "*" || $0 == item }
    }
  }

  private let rules: [Rule]
  private let exclusions: [Rule]
  let namespaceSelector: Value?
  let objectSelector: Value?
  private let matchesEquivalents: Bool
  /// Whether an empty rule list matches every request, as it does in bindings.
  private let matchesAllWithoutRules: Bool

  /// Reads a policy's `matchConstraints`, a binding's `matchResources`, or a webhook.
  init(_ constraints: MatchResources?, webhookRules: ListView<NamedRuleWithOperations>? = nil) {
    rules = (webhookRules ?? constraints?.resourceRules ?? []).map(Rule.init)
    exclusions = (constraints?.excludeResourceRules ?? []).map(Rule.init)
    namespaceSelector = Self.selector(constraints?.namespaceSelector)
    objectSelector = Self.selector(constraints?.objectSelector)
    matchesEquivalents = constraints?.matchPolicy != .exact
    matchesAllWithoutRules = webhookRules == nil
  }

  /// Returns the label selector, or nil if it is empty and so matches everything.
  private static func selector(_ selector: MetaV1LabelSelector?) -> Value? {
    selector.flatMap { $0.matchExpressions.isEmpty && $0.matchLabels.isEmpty ? nil : $0.raw }
  }

  /// Whether a request may match as any of `operations`, without examining the request's objects.
  func mayMatch(
    _ target: WriteTarget, _ subresource: ByteString, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    if rules.isEmpty { return matchesAllWithoutRules }
    let candidates = rules.filter { $0.matches(operations) }
    return !candidates.isEmpty && matchedResource(of: target, subresource, in: candidates) != nil
  }

  /// Returns the resource and version under which the request matches, or nil if it does not.
  func match(_ request: AdmissionAttributes, in namespace: Value?) -> MatchedResource? {
    guard matchesNamespace(of: request, namespace), matchesObjects(of: request) else { return nil }
    func fitting(_ rules: [Rule]) -> [Rule] {
      rules.filter {
        $0.matches([request.operation])
          && ($0.names.isEmpty || $0.names.contains(request.target.name))
      }
    }
    if matchedResource(of: request.target, request.subresource, in: fitting(exclusions)) != nil {
      return nil
    }
    if rules.isEmpty { return matchesAllWithoutRules ? MatchedResource(request.target) : nil }
    return matchedResource(of: request.target, request.subresource, in: fitting(rules))
  }

  private func matchedResource(
    of target: WriteTarget, _ subresource: ByteString, in rules: [Rule]
  ) -> MatchedResource? {
    if rules.isEmpty { return nil }
    let (isNamespaced, subresource) = (
      target.namespace != nil, target.isLegacyBinding ? "" : subresource
    )
    func isMatched(_ matched: MatchedResource) -> Bool {
      rules.contains { $0.matches(matched, subresource, isNamespaced: isNamespaced) }
    }
    let own = MatchedResource(target)
    if isMatched(own) { return own }
    return matchesEquivalents
      ? MatchedResource.equivalents(of: target).first(where: isMatched) : nil
  }

  private func matchesNamespace(of request: AdmissionAttributes, _ namespace: Value?) -> Bool {
    // A namespace selector never excludes cluster-scoped objects other than Namespaces.
    guard let namespaceSelector, !request.namespace.isEmpty else { return true }
    let object = request.selectedNamespace(namespace)
    return ObjectRules.selects(namespaceSelector, object?.metadata[\.labels])
  }

  private func matchesObjects(of request: AdmissionAttributes) -> Bool {
    guard let objectSelector else { return true }
    return [request.object, request.old].contains { object in
      object.map { ObjectRules.selects(objectSelector, $0.metadata[\.labels]) } ?? false
    }
  }
}
