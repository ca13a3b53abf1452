internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonPrimitives

/// Something that a subject holds, or can obtain. An empty namespace stands for the whole cluster.
indirect enum Capability: Hashable {
  /// Has the credentials of a user, of a service account, or of a member of a group.
  case subject(AccessSubject)
  /// Has a subject's credentials, or impersonates it.
  case actor(AccessSubject)
  /// Impersonates a subject together with a group that it is not in.
  case member(AccessSubject, of: AccessSubject)
  case etcdUser(AccessName)
  case permission(Permission)
  /// Has a permission, or gets the same result in another way, such as through a pod.
  case result(of: Permission)
  /// Has two permissions as one identity, because a single request needs both. It must have the
  /// first one `through` a role, or have both `without` one, if those are given.
  case both(Permission, Permission, through: RoleName? = nil, without: RoleName? = nil)
  /// Can impersonate a group, which is possible only together with some user.
  case impersonation(Permission)
  /// Can give a permission to any identity.
  case delegation(Permission)
  case allRights(in: ByteString)
  case role(RoleName, in: ByteString)
  /// Can write a role with a right that the writer holds, or with all rights if that is nil.
  case rewrite(RoleName, Right?)
  /// Has put a right into a role.
  case rule(Right, in: RoleName)
  /// Can start pods of its own design.
  case pods(in: ByteString)
  /// Can read a Secret, or all of them if the name is empty.
  case secrets(named: ByteString, in: ByteString)
  /// Can have any certificate signed that the signer issues.
  case certificates(signer: ByteString)
  /// Has the credentials of a kubelet, or impersonates one.
  case kubelet
  /// Has root access to the machine of a node.
  case host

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

  /// The built-in resource that it is about; nil for subresources too.
  var type: ResourceType? {
    target.group.flatMap { ResourceTable.kubernetes.type(group: $0, plural: target.resource) }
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
  /// The change to the role after which it has the right, unless it has the right already.
  var edit: Capability?

  var text: ByteString { (right.map { "\($0.title), by " } ?? "") + grant.bindingTitle }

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
  /// The right that the step obtains, if the capability leaves a choice.
  var gives: Right?
  /// Whether it writes a binding, for the identity that a later step needs it for.
  var isBinding = false

  var takesAction: Bool { !technique.isEmpty && technique != "admin" }
}

typealias RoleName = RBACIndex.RoleName

extension RoleName {
  var type: ResourceType { namespace.isEmpty ? .clusterRoles : .roles }
  var title: ByteString { name.isEmpty ? "a new \(type.kind)" : "\(type.kind) \(name)" }
  var fullTitle: ByteString { namespace.isEmpty ? title : "Role \(namespace)/\(name)" }
}

extension RoleGrant {
  var roleName: RoleName { RoleName(namespace: isClusterRole ? "" : namespace, name: role) }
  var isCommon: Bool { namespace.isEmpty && subject == .everyone }
  var hasAllRights: Bool {
    rules?.contains { $0.allows(AuthorizationAttributes("*", "*", apiGroup: "*")) } == true
  }
}

extension AccessSubject {
  static let everyone = AccessSubject("system:authenticated", isGroup: true)
  static let nodes = AccessSubject(UserInfo.nodes, isGroup: true)
  static let administrators = AccessSubject(UserInfo.administrators, isGroup: true)

  /// The subject, and the groups that the server adds to it.
  var withGroups: [AccessSubject] { [self] + user().groups.map { Self($0, isGroup: true) } }
}
