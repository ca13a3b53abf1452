internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// One line of `--authorization-policy-file`: what a user, a group, or a user in a group may do.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/abac.
struct ABACPolicy: Sendable {
  private static let group = "abac.authorization.kubernetes.io"
  private static let readVerbs = ["get", "list", "watch"]
  private static let allUsers = "system:authenticated"

  private var user: ByteString
  private var group: ByteString
  private let isReadOnly: Bool
  private var apiGroup: ByteString
  private var namespace: ByteString
  private var resource: ByteString
  private var path: ByteString

  /// Unlike kube-apiserver, this refuses unknown fields and versions. There, a line with a misspelt
  /// `kind` is an unversioned policy without conditions, which allows everything to every user.
  init(_ line: ConfigurationField) throws(ConfigurationField.Failure) {
    if line["apiVersion"].isSet || line["kind"].isSet || line["spec"].isSet {
      try line.allow("apiVersion", "kind", "spec")
      _ = try line["apiVersion"].choice("\(Self.group)/v1beta1")
      _ = try line["kind"].choice("Policy")
      try line["spec"].allow(
        "user", "group", "readonly", "apiGroup", "namespace", "resource", "nonResourcePath")
      try self.init(fields: line["spec"])
    } else {
      try line.allow("user", "group", "readonly", "namespace", "resource")
      try self.init(fields: line)
      applyUnversionedDefaults()
    }
  }

  private init(fields: ConfigurationField) throws(ConfigurationField.Failure) {
    user = try fields["user"].string()
    group = try fields["group"].string()
    isReadOnly = try fields["readonly"].boolean(or: false)
    apiGroup = try fields["apiGroup"].string()
    namespace = try fields["namespace"].string()
    resource = try fields["resource"].string()
    path = try fields["nonResourcePath"].string()

    // A wildcard in either field stands for the whole subject, and excludes anonymous users.
    if user == "*" || group == "*" {
      user = ""
      group = Self.allUsers
    }
  }

  /// In the unversioned format, a field that is left out matches everything.
  private mutating func applyUnversionedDefaults() {
    apiGroup = "*"
    if user.isEmpty, group.isEmpty {
      group = Self.allUsers
    }
    if namespace.isEmpty, resource.isEmpty {
      path = "*"
    }
    if namespace.isEmpty {
      namespace = "*"
    }
    if resource.isEmpty {
      resource = "*"
    }
  }

  func applies(to subject: UserInfo) -> Bool {
    if user.isEmpty, group.isEmpty { return false }
    return (user.isEmpty || user == subject.name)
      && (group.isEmpty || subject.groups.contains(group))
  }

  /// A policy for a resource also covers all its subresources.
  func covers(_ request: AuthorizationAttributes) -> Bool {
    if isReadOnly, !Self.readVerbs.contains(request.verb) { return false }
    if let requested = request.path { return coversPath(requested) }

    return Self.matches(namespace, request.namespace) && Self.matches(apiGroup, request.apiGroup)
      && Self.matches(resource, request.baseResource)
  }

  /// Returns what the policy allows in a namespace, in the form of RBAC's rules.
  func rules(in requested: ByteString) -> [PolicyRule] {
    guard Self.matches(namespace, requested) else { return [] }

    let verbs = isReadOnly ? Self.readVerbs : ["*"]
    var rules: [PolicyRule] = []
    if !resource.isEmpty {
      rules.append(PolicyRule(verbs: verbs, apiGroups: [apiGroup], resources: [resource]))
    }
    if !path.isEmpty {
      rules.append(PolicyRule(verbs: verbs, nonResourceURLs: [path]))
    }
    return rules
  }

  private func coversPath(_ requested: ByteString) -> Bool {
    var prefix = path.utf8[...]
    while prefix.last == UInt8(ascii: "*") {
      prefix = prefix.dropLast()
    }
    let hasWildcard = prefix.count < path.utf8.count
    return hasWildcard ? requested.utf8.starts(with: prefix) : requested == path
  }

  private static func matches(_ pattern: ByteString, _ value: ByteString) -> Bool {
    pattern == "*" || pattern == value
  }
}
