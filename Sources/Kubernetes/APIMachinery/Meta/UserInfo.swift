public import Documents

/// Who asks, as far as objects keep it.
public struct UserInfo: Sendable {
  /// The name.
  public var name = ""
  /// What tells users of one name apart.
  public var uid = ""
  /// The groups that the user is in.
  public var groups: [String] = []
  /// What else is known, in the order of the names.
  public var extra: [(name: String, values: [String])] = []

  /// Nobody.
  public init() {}

  /// The group of those who may do everything.
  public static let administrators = "system:masters"

  /// The groups of those who have said who they are, and of those who have not.
  static let authenticated = "system:authenticated"
  static let unauthenticated = "system:unauthenticated"

  /// Whether nobody refuses what the requester asks for.
  public var isAdministrator: Bool { containsExact(groups, Self.administrators) }

  /// Whether nothing is known of who asks.
  public var isAnonymous: Bool { name == Self.anonymous.name }

  /// Who may do everything.
  public static func administrator(_ name: String) -> UserInfo {
    UserInfo(name, groups: [administrators])
  }

  /// Who has said nothing of himself.
  public static let anonymous: UserInfo = {
    var user = UserInfo()
    user.name = "system:anonymous"
    user.groups = [unauthenticated]
    return user
  }()

  /// Somebody who has proved who he is, and is in the group of all those as well.
  public init(_ name: String, uid: String = "", groups: [String]) {
    self.name = name
    self.uid = uid
    self.groups = groups
    addAuthenticationGroup()
  }

  /// Puts the requester into the group of all who have said who they are, or of those who have not, unless the groups
  /// say that already.
  public mutating func addAuthenticationGroup() {
    if isAnonymous {
      if !groups.contains(Self.unauthenticated) { groups.append(Self.unauthenticated) }
    } else if !groups.contains(Self.unauthenticated), !groups.contains(Self.authenticated) {
      groups.append(Self.authenticated)
    }
  }

  /// As objects say who somebody is.
  public var value: Value {
    var value = Value.Object()
    if !name.isEmpty { value["username"] = .string(name) }
    if !uid.isEmpty { value["uid"] = .string(uid) }
    if !groups.isEmpty { value["groups"] = .array(groups.map(Value.string)) }
    var extra = Value.Object()
    for (name, values) in self.extra { extra[name] = .array(values.map(Value.string)) }
    if !extra.isEmpty { value["extra"] = .object(extra) }
    return .object(value)
  }
}

extension UserInfo {
  /// The group of all nodes, and what the names of its members begin with.
  public static let nodes = "system:nodes"
  public static let nodeUserPrefix = "system:node:"

  /// The node whose kubelet this is; empty if the name has none, nil if it is no kubelet.
  public var node: String? {
    guard name.utf8.starts(with: Self.nodeUserPrefix.utf8), containsExact(groups, Self.nodes) else {
      return nil
    }
    return String(decoding: name.utf8.dropFirst(Self.nodeUserPrefix.utf8.count), as: UTF8.self)
  }
}
