internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests

/// An RBAC rule. In `verbs`, `apiGroups` and `resources`, `*` matches everything.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/rbac.
public struct PolicyRule: Hashable, Sendable {
  public let verbs: [ByteString]
  public let apiGroups: [ByteString]
  /// Patterns such as `pods`, `pods/log` or `*/scale`.
  public let resources: [ByteString]
  /// The object names that the rule is limited to; empty for all names.
  public let resourceNames: [ByteString]
  /// The URL patterns, in which a trailing `*` matches any suffix.
  public let nonResourceURLs: [ByteString]
  /// The standard verbs in `verbs` as a bit set, so that most rules are skipped without comparing strings.
  let commonVerbs: VerbSet

  public init(
    verbs: [ByteString], apiGroups: [ByteString] = [], resources: [ByteString] = [],
    resourceNames: [ByteString] = [], nonResourceURLs: [ByteString] = []
  ) {
    self.verbs = verbs
    self.apiGroups = apiGroups
    self.resources = resources
    self.resourceNames = resourceNames
    self.nonResourceURLs = nonResourceURLs
    commonVerbs = VerbSet(verbs)
  }

  init(_ rule: RbacV1PolicyRule) {
    self.init(
      verbs: rule.verbs.strings, apiGroups: rule.apiGroups.strings,
      resources: rule.resources.strings,
      resourceNames: rule.resourceNames.strings, nonResourceURLs: rule.nonResourceURLs.strings)
  }

  public static func all(of role: Value) -> [PolicyRule] {
    ClusterRole(role).rules.map(PolicyRule.init)
  }

  public var value: Value {
    var value = Value.Object()
    for (field, strings) in fields where !strings.isEmpty {
      value[field.fieldPath] = .array(strings.map(Value.string))
    }
    return .object(value)
  }

  private var fields: KeyValuePairs<RbacV1PolicyRule.Field, [ByteString]> {
    [
      \.apiGroups: apiGroups, \.resources: resources, \.nonResourceURLs: nonResourceURLs,
      \.resourceNames: resourceNames, \.verbs: verbs,
    ]
  }

  /// The rule as error messages show it: `{APIGroups:["apps"], Resources:["deployments"], Verbs:["get" "list"]}`.
  var description: ByteString {
    let parts = fields.filter { !$0.value.isEmpty }.map { field, strings in
      let field = field.fieldPath
      let name =
        field == "apiGroups" ? "APIGroups" : field.prefix(1).uppercased() + field.dropFirst()
      return name + ":" + Self.quoted(strings)
    }
    return "{" + parts.joined(separator: ", ") + "}"
  }

  /// Formats strings like Go's `%q`.
  static func quoted(_ strings: [ByteString]) -> ByteString {
    "[" + strings.map(GoText.quoted).joined(separator: " ") + "]"
  }

  /// Whether the rule allows a request. Cost: a comparison for most rules; no allocation.
  package func allows(_ request: AuthorizationAttributes) -> Bool {
    guard commonVerbs.isSuperset(of: request.commonVerb) else { return false }
    if request.commonVerb.isEmpty, !commonVerbs.contains(.all), !verbs.contains(request.verb) {
      return false
    }
    if let path = request.path { return nonResourceURLs.contains { Self.covers($0, path: path) } }
    return Self.matches(apiGroups, request.apiGroup) && matchesResource(request)
      && (resourceNames.isEmpty || resourceNames.contains(request.name))
  }

  private func matchesResource(_ request: AuthorizationAttributes) -> Bool {
    resources.contains { resource in
      resource == "*" || resource == request.resource
        || !request.subresource.isEmpty && Self.isAny(resource, with: request.subresource)
    }
  }

  /// Whether `resource` is the pattern `*/SUBRESOURCE`.
  private static func isAny(_ resource: ByteString, with part: ByteString) -> Bool {
    resource.utf8.count == part.utf8.count + 2 && resource.utf8.starts(with: "*/".utf8)
      && resource.utf8.dropFirst(2).elementsEqual(part.utf8)
  }

  static func matches(_ strings: [ByteString], _ text: ByteString) -> Bool {
    strings.contains { $0 == "*" || $0 == text }
  }

  /// Whether a non-resource URL pattern matches a path, or covers another pattern.
  package static func covers(_ pattern: ByteString, path: ByteString) -> Bool {
    if pattern == path { return true }
    guard pattern.utf8.last == UInt8(ascii: "*") else { return false }
    var start = pattern.utf8[...]
    while start.last == UInt8(ascii: "*") { start.removeLast() }
    return path.utf8.starts(with: start)
  }
}
