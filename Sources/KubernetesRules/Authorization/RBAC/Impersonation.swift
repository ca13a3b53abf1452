public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The user that a request's `Impersonate-*` headers name.
///
/// Source: "User impersonation" in https://kubernetes.io/docs/reference/access-authn-authz/user-impersonation.
public struct Impersonation: Sendable {
  private let wanted: UserInfo

  public static let headerPrefix = "impersonate-"

  /// Parses the impersonation headers, whose names must be lowercase; nil if there are none.
  public init?(_ headers: [(name: ByteString, value: ByteString)]) throws(APIError) {
    var wanted = UserInfo()
    var extra: [ByteString: [ByteString]] = [:]
    for header in headers where header.name.hasPrefix(Self.headerPrefix) {
      let name = header.name.dropFirst(Self.headerPrefix.count)
      switch name {
      case "user": if wanted.name.isEmpty { wanted.name = header.value }
      case "uid": if wanted.uid.isEmpty { wanted.uid = header.value }
      case "group": wanted.groups.append(header.value)
      default:
        guard name.hasPrefix("extra-") else { continue }
        let key = name.dropFirst("extra-".count)
        extra[(try? PercentEncoding.decoded(key)) ?? ByteString(key), default: []].append(
          header.value)
      }
    }
    wanted.extra = extra.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    if wanted.name.isEmpty {
      if wanted.uid.isEmpty, wanted.groups.isEmpty, wanted.extra.isEmpty { return nil }
      throw .badRequest("requested \(Self.text(wanted)) without impersonating a user name")
    }
    self.wanted = wanted
  }

  /// Formats the user like Go's `%#v`.
  private static func text(_ user: UserInfo) -> ByteString {
    func list(_ texts: [ByteString]) -> ByteString {
      "{" + texts.map(GoText.quoted).joined(separator: ", ") + "}"
    }
    let groups = user.groups.isEmpty ? "(nil)" : list(user.groups)
    let extra =
      user.extra.isEmpty
      ? "(nil)"
      : "{"
        + user.extra.map { "\(GoText.quoted($0.name)):[]string\(list($0.values))" }
        .joined(separator: ", ") + "}"
    return "&user.DefaultInfo{Name:\"\", UID:\(GoText.quoted(user.uid)), Groups:[]string\(groups), "
      + "Extra:map[string][]string\(extra)}"
  }

  /// Whether the impersonated user name has the node prefix.
  public var mayBeNode: Bool {
    wanted.name.utf8.starts(with: UserInfo.nodeUserPrefix.utf8)
  }

  /// The impersonation modes, in the order in which they are tried.
  private enum Mode: ByteString, CaseIterable {
    /// A service account acts as the node that its pod runs on.
    case ownNode = "associated-node"
    case node = "arbitrary-node"
    case account = "serviceaccount"
    case person = "user-info"
    /// Legacy impersonation, which is not constrained to particular requests.
    case any = ""

    /// The API group in which `users` and `groups` are authorized.
    var group: ByteString { self == .any ? "" : "authentication.k8s.io" }
    var name: ByteString { self == .any ? "legacy" : rawValue }
    var verb: ByteString { self == .any ? "impersonate" : "impersonate:\(rawValue)" }
  }

  /// An impersonation that is allowed for one request.
  public struct Grant: Sendable {
    public let user: UserInfo
    /// The verb that allowed it; nil for the unconstrained verb `impersonate`.
    public let constraint: ByteString?
    /// The mode that allowed it, as metrics name it.
    package let mode: ByteString
  }

  /// Throws if the authenticated user (`sender`) may not impersonate this user for `request`.
  /// - Parameter observe: called after each decision of the authorizer.
  public func grant(
    for request: AuthorizationAttributes, from sender: UserInfo,
    _ authorizer: some Authorizer,
    observe: (_ mode: ByteString, _ isAllowed: Bool) -> Void = { _, _ in }
  ) throws(APIError) -> Grant {
    var firstError: APIError?
    for mode in Mode.allCases where applies(mode, to: sender) {
      func authorize(_ attributes: AuthorizationAttributes) throws(APIError) {
        var isAllowed = false
        defer { observe(mode.name, isAllowed) }
        try authorizer.check(attributes, for: sender)
        isAllowed = true
      }

      do throws(APIError) {
        if mode != .any {
          var same = request
          same.verb = "impersonate-on:\(mode.rawValue):\(request.verb)"
          try authorize(same)
        }
        return Grant(
          user: try requester(mode, from: sender, authorize),
          constraint: mode == .any ? nil : mode.verb, mode: mode.name)
      } catch {
        // A mode whose authorization has failed might have allowed the request.
        if firstError == nil || firstError?.code == 403 && error.code != 403 {
          firstError = error
        }
      }
    }
    throw firstError ?? .unknown("all impersonation modes failed")
  }

  private var isNameAlone: Bool {
    wanted.uid.isEmpty && wanted.groups.isEmpty && wanted.extra.isEmpty
  }

  /// The node name, if the user is a node.
  private var node: ByteString? {
    let start = UserInfo.nodeUserPrefix
    guard wanted.name.hasPrefix(start) else { return nil }
    let name = ByteString(wanted.name.dropFirst(start.count))
    return NameRules.isSubdomain(name) ? name : nil
  }

  /// The namespace and name, if the user is a service account.
  private var account: (namespace: ByteString, name: ByteString)? {
    Self.account(named: wanted.name)
  }

  private static func account(named user: ByteString) -> (namespace: ByteString, name: ByteString)?
  {
    let parts = user.parts(separatedBy: ":")
    guard parts.count == 4, parts[0] == "system", parts[1] == "serviceaccount",
      NamespaceName.errorMessage(parts[2]) == nil, NameRules.isSubdomain(parts[3])
    else { return nil }
    return (parts[2], parts[3])
  }

  /// Returns the node to which a service account's token is bound.
  private static func node(of sender: UserInfo) -> ByteString? {
    let names = sender.extra.first { $0.name == "authentication.kubernetes.io/node-name" }?.values
    return account(named: sender.name) != nil && names?.count == 1 ? names?[0] : nil
  }

  private func applies(_ mode: Mode, to sender: UserInfo) -> Bool {
    switch mode {
    case .ownNode: isNameAlone && node != nil && node == Self.node(of: sender)
    case .node: isNameAlone && node != nil
    case .account: isNameAlone && account != nil
    case .person: node == nil && account == nil
    case .any: true
    }
  }

  private func requester(
    _ mode: Mode, from sender: UserInfo,
    _ authorize: (AuthorizationAttributes) throws(APIError) -> Void
  ) throws(APIError) -> UserInfo {
    func check(
      _ resource: ByteString, _ name: ByteString, subresource: ByteString = "", group: ByteString,
      in namespace: ByteString = ""
    ) throws(APIError) {
      try authorize(
        AuthorizationAttributes(
          mode.verb, resource, subresource: subresource, apiGroup: group, name: name,
          namespace: namespace))
    }
    var requester = wanted
    if let account {
      if wanted.groups.isEmpty {
        requester.groups = UserInfo.groups(ofAccountIn: account.namespace)
      }
      try check("serviceaccounts", account.name, group: mode.group, in: account.namespace)
    } else if let node, mode == .node || mode == .ownNode {
      requester.groups = [UserInfo.nodes]
      // One role serves the pods on all nodes, so it names none.
      try check("nodes", mode == .node ? node : "*", group: mode.group)
    } else {
      try check("users", wanted.name, group: mode.group)
    }
    let own = Mode.person.group
    if !wanted.uid.isEmpty { try check("uids", wanted.uid, group: own) }
    for group in wanted.groups {
      // Only legacy impersonation allows the empty group and `system:masters`.
      if mode != .any, group.isEmpty || group == UserInfo.administrators {
        throw AuthorizationAttributes(mode.verb, "groups", apiGroup: mode.group, name: group)
          .forbidden(
            for: sender.name,
            because:
              "impersonating the \(group.isEmpty ? "empty string" : group) group is not allowed")
      }
      try check("groups", group, group: mode.group)
    }
    for (key, values) in wanted.extra {
      for value in values { try check("userextras", value, subresource: key, group: own) }
    }
    requester.addAuthenticationGroup()
    return requester
  }
}
