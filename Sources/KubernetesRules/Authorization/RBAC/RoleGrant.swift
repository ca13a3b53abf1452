package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

/// A user, a group or a service account, as RBAC matches it.
package struct AccessSubject: Hashable, Comparable, Sendable {
  package let name: ByteString
  package let isGroup: Bool

  package init(_ name: ByteString, isGroup: Bool = false) {
    (self.name, self.isGroup) = (name, isGroup)
  }

  package init(account: ByteString, in namespace: ByteString) {
    self.init(UserInfo.name(ofAccount: account, in: namespace))
  }

  package var account: (namespace: ByteString, name: ByteString)? {
    guard !isGroup, name.utf8.starts(with: "system:serviceaccount:".utf8) else { return nil }
    let parts = name.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    return (ByteString(decoding: parts[2]), ByteString(decoding: parts[3]))
  }

  package var kind: ByteString { isGroup ? "Group" : account == nil ? "User" : "ServiceAccount" }
  package var shortName: ByteString { account.map { "\($0.namespace)/\($0.name)" } ?? name }
  package var title: ByteString { "\(kind) \(shortName)" }

  /// Returns the user, or a nameless member of the group, with the groups that the server adds.
  package func user(in groups: [ByteString] = []) -> UserInfo {
    if isGroup { return UserInfo("", groups: [name] + groups) }
    let implied = account.map { UserInfo.groups(ofAccountIn: $0.namespace) }
    return UserInfo(name, groups: groups + (implied ?? []))
  }

  package func includes(_ user: UserInfo) -> Bool {
    isGroup ? user.groups.contains(name) : user.name == name
  }

  package static func < (left: Self, right: Self) -> Bool {
    left.isGroup == right.isGroup ? left.name < right.name : left.isGroup
  }
}

/// What one binding gives to one of its subjects.
package struct RoleGrant: Hashable, Sendable {
  package let subject: AccessSubject
  package let binding: ByteString
  /// Empty for a ClusterRoleBinding.
  package let namespace: ByteString
  package let role: ByteString
  package let isClusterRole: Bool
  /// Nil if the role does not exist.
  package let rules: [PolicyRule]?

  package var bindingTitle: ByteString {
    namespace.isEmpty ? "ClusterRoleBinding \(binding)" : "RoleBinding \(namespace)/\(binding)"
  }

  package var roleTitle: ByteString { (isClusterRole ? "ClusterRole " : "Role ") + role }

  /// Returns the first rule that allows a request.
  package func rule(allowing request: AuthorizationAttributes) -> PolicyRule? {
    guard namespace.isEmpty || namespace == request.namespace else { return nil }
    return rules?.first { $0.allows(request) }
  }
}
