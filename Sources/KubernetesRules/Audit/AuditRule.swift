internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

struct AuditRule: Sendable {
  private struct Resources: Sendable {
    let group: ByteString
    /// Patterns such as `pods`, `pods/log`, `pods/*` or `*/scale`. An empty list or `*` matches everything.
    let resources: [ByteString]
    /// The rule's `resourceNames`. An empty list matches all names.
    let names: [ByteString]
  }

  let level: AuditLevel
  let omittedStages: Set<AuditStage>
  let omitsManagedFields: Bool
  private let users: [ByteString]
  private let groups: [ByteString]
  private let verbs: [ByteString]
  private let namespaces: [ByteString]
  private let resources: [Resources]
  /// Non-resource URLs. A trailing `*` matches any suffix.
  private let paths: [ByteString]

  /// Parses a rule. `stages` and `omitsManagedFields` are the policy-wide settings.
  init(
    _ node: SourceNode, omitting stages: Set<AuditStage>, omitsManagedFields: Bool
  ) throws(SyntaxError) {
    let fields = try StrictFields(
      node, "a rule",
      [
        "level", "namespaces", "nonResourceURLs", "omitManagedFields", "omitStages", "resources",
        "userGroups", "users", "verbs",
      ])
    level = try Self.level(node)
    omittedStages = stages.union(try fields.choices("omitStages", of: AuditStage.self))
    self.omitsManagedFields = try fields.boolValue("omitManagedFields") ?? omitsManagedFields
    users = try fields.strings("users")
    groups = try fields.strings("userGroups")
    verbs = try fields.strings("verbs")
    namespaces = try fields.strings("namespaces")
    paths = try fields.strings("nonResourceURLs")
    resources = try fields.nodes("resources").map(Self.resources)
    let isAboutObjects = !resources.isEmpty || !namespaces.isEmpty
    if !paths.isEmpty, isAboutObjects {
      throw SyntaxError(node.position, "a rule is about resources or about nonResourceURLs")
    }
    for path in paths where path != "*" && !path.hasPrefix("/") || path.dropLast().contains("*") {
      throw SyntaxError(
        node["nonResourceURLs"]?.position ?? node.position,
        "\(path) must start with a slash, and can have an asterisk at its end only")
    }
  }

  private static func level(_ rule: SourceNode) throws(SyntaxError) -> AuditLevel {
    let text = rule["level"]?.string ?? ""
    if let level = AuditLevel(rawValue: text) { return level }
    let position = rule["level"]?.position ?? rule.position
    let known = AuditLevel.allCases.map(\.rawValue).joined(separator: ", ")
    throw SyntaxError(position, "a rule has one of the levels \(known)")
  }

  private static func resources(_ node: SourceNode) throws(SyntaxError) -> Resources {
    let fields = try StrictFields(
      node, "an element of resources", ["group", "resourceNames", "resources"])
    let group = node["group"]?.string ?? ""
    // Appending a version to the group is a common mistake, and the rule would never match.
    if !group.isEmpty, !NameRules.isSubdomain(group) {
      throw SyntaxError(
        node["group"]?.position ?? node.position, "\(group) is not an API group, such as apps")
    }
    let found = Resources(
      group: group, resources: try fields.strings("resources"),
      names: try fields.strings("resourceNames"))
    if found.resources.isEmpty, !found.names.isEmpty {
      throw SyntaxError(node.position, "resourceNames need resources")
    }
    return found
  }

  /// Whether the rule matches a request. `sender` is the authenticated user, if any.
  func matches(_ request: RequestAttributes, by sender: UserInfo?) -> Bool {
    if !users.isEmpty, !(sender.map { users.contains($0.name) } ?? false) { return false }
    if !groups.isEmpty, !(sender?.groups.contains { groups.contains($0) } ?? false) {
      return false
    }
    if !verbs.isEmpty, !verbs.contains(request.verb) { return false }
    let isAboutObject = !request.resource.isEmpty
    if !paths.isEmpty {
      // An etcd API call on objects matches a non-resource URL too, unless the rule has the wildcard `*`.
      return (!isAboutObject || request.isEtcdCall && !paths.contains("*"))
        && paths.contains { PolicyRule.covers($0, path: request.path) }
    }
    if namespaces.isEmpty, resources.isEmpty { return true }
    // An etcd API call that spans all resources matches any resource rule, except one that would suppress logging.
    if request.isEtcdCall, request.resource == RequestAttributes.all { return level != .none }
    return isAboutObject
      && (namespaces.isEmpty || namespaces.contains(request.namespace))
      && (resources.isEmpty || resources.contains { Self.matchesResource($0, request) })
  }

  private static func matchesResource(_ rule: Resources, _ request: RequestAttributes) -> Bool {
    guard rule.group == request.group else { return false }
    if rule.resources.isEmpty { return true }
    guard rule.names.isEmpty || rule.names.contains(request.name) else { return false }
    let part = request.subresource
    let combined = part.isEmpty ? request.resource : "\(request.resource)/\(part)"
    return rule.resources.contains { resource in
      resource == "*" || resource == combined || resource == "\(request.resource)/*"
        || !part.isEmpty && resource == "*/\(part)"
    }
  }
}
