internal import APIMachinery
internal import Access
internal import Authorization
internal import Primitives

/// Something that a subject holds, or can obtain. An empty namespace stands for the whole cluster.
indirect enum Capability: Hashable {
  /// Has the credentials of a user, of a service account, or of a member of a group.
  case subject(AccessSubject)
  /// Has a subject's credentials, or impersonates it.
  case actor(AccessSubject)
  case etcdUser(AccessName)
  case permission(Permission)
  /// Has two permissions as one identity, because a single request needs both.
  case both(Permission, Permission)
  /// Can impersonate a group, which is possible only together with some user.
  case impersonation(Permission)
  /// Can give a permission to any identity.
  case delegation(Permission)
  case allRights(in: ByteString)
  case role(RoleName, in: ByteString)
  /// Can put any rules into a role.
  case rewrite(RoleName)
  /// Can start pods of its own design.
  case pods(in: ByteString)
  /// Can read a Secret, or all of them if the name is empty.
  case secrets(named: ByteString, in: ByteString)
  /// Can have a client certificate signed for any name.
  case certificates
  case kubelet

  static let clusterAdmin = allRights(in: "")

  /// The kind and name of a capability from which a chain can start.
  var origin: (kind: ByteString, name: ByteString)? {
    switch self {
    case .subject(let subject): (subject.kind, subject.shortName)
    case .etcdUser(let name): ("EtcdUser", "\(name)")
    default: nil
    }
  }
}

/// Several verbs and names on one resource, of which a subject needs any one combination.
struct Permission: Hashable {
  var verbs: [ByteString]
  var target: Right.Target
  /// The empty name matches only rules without `resourceNames`.
  var names = [""]

  var rights: [Right] {
    names.flatMap { name in
      var target = target
      target.name = name
      return verbs.map { Right(verb: $0, target: target) }
    }
  }

  func scoped(to namespace: ByteString) -> Permission {
    var permission = self
    permission.target.namespace = namespace
    return permission
  }
}

/// A binding that a step relies on, with the right that it uses, or nil for the whole role.
struct Evidence {
  var grant: RoleGrant
  var right: Right?

  var text: ByteString {
    right.map { "\($0.verb) \($0.target.title), by \(grant.bindingTitle)" } ?? grant.bindingTitle
  }

  /// What it takes to use the right. An impersonated user cannot impersonate another one.
  var holder: Capability {
    right?.verb.hasPrefix("impersonate") == true ? .subject(grant.subject) : .actor(grant.subject)
  }

  /// Whether a new cluster gives the subject the same.
  var isDefault: Bool {
    right.map { ClusterAccess.defaults.allows($0.request, to: grant.subject.user()) }
      ?? ClusterAccess.defaultGrants.contains(grant)
  }
}

/// One way to obtain a capability. Without a technique, the capability follows without any action.
struct Step {
  var technique = ""
  var text = ""
  var needs: [Capability]
  var evidence: [Evidence] = []

  var takesAction: Bool { !technique.isEmpty && technique != "admin" }
}

typealias RoleName = RBACIndex.RoleName

extension RoleName {
  var type: ResourceType { namespace.isEmpty ? .clusterRoles : .roles }
  var title: ByteString { name.isEmpty ? "a new \(type.kind)" : "\(type.kind) \(name)" }
}

extension RoleGrant {
  var roleName: RoleName { RoleName(namespace: isClusterRole ? "" : namespace, name: role) }
}

extension AccessSubject {
  /// The subject, and the groups that the server adds to it.
  var withGroups: [AccessSubject] { [self] + user().groups.map { Self($0, isGroup: true) } }
}
