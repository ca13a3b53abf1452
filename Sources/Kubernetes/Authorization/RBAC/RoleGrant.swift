package import APIMachinery
internal import Documents

/// A user, a group or a service account, as RBAC matches it.
package struct AccessSubject: Hashable, Comparable, Sendable {
  private let exact: ExactString
  package let isGroup: Bool

  package init(_ name: String, isGroup: Bool = false) {
    (exact, self.isGroup) = (ExactString(name), isGroup)
  }

  package init(account: String, in namespace: String) {
    self.init("system:serviceaccount:\(namespace):\(account)")
  }

  package var name: String { exact.text }

  package var account: (namespace: String, name: String)? {
    guard !isGroup, name.utf8.starts(with: "system:serviceaccount:".utf8) else { return nil }
    let parts = name.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    return (String(decoding: parts[2], as: UTF8.self), String(decoding: parts[3], as: UTF8.self))
  }

  package var kind: String { isGroup ? "Group" : account == nil ? "User" : "ServiceAccount" }
  package var shortName: String { account.map { "\($0.namespace)/\($0.name)" } ?? name }
  package var title: String { "\(kind) \(shortName)" }

  /// Returns the user, or a nameless member of the group, with the groups that the server adds.
  package func user(in groups: [String] = []) -> UserInfo {
    if isGroup { return UserInfo("", groups: [name] + groups) }
    let implied = account.map {
      ["system:serviceaccounts", "system:serviceaccounts:\($0.namespace)"]
    }
    return UserInfo(name, groups: groups + (implied ?? []))
  }

  package func includes(_ user: UserInfo) -> Bool {
    isGroup ? containsExact(user.groups, name) : isSame(user.name, name)
  }

  package static func < (left: Self, right: Self) -> Bool {
    left.isGroup == right.isGroup ? isOrdered(left.name, before: right.name) : left.isGroup
  }
}

/// What one binding gives to one of its subjects.
package struct RoleGrant: Hashable, Sendable {
  package let subject: AccessSubject
  package let binding: String
  /// Empty for a ClusterRoleBinding.
  package let namespace: String
  package let role: String
  package let isClusterRole: Bool
  /// Nil if the role does not exist.
  package let rules: [PolicyRule]?

  package var bindingTitle: String {
    namespace.isEmpty ? "ClusterRoleBinding \(binding)" : "RoleBinding \(namespace)/\(binding)"
  }

  package var roleTitle: String { (isClusterRole ? "ClusterRole " : "Role ") + role }

  /// Returns the first rule that allows a request.
  package func rule(allowing request: AuthorizationAttributes) -> PolicyRule? {
    guard namespace.isEmpty || isSame(namespace, request.namespace) else { return nil }
    return rules?.first { $0.allows(request) }
  }
}
