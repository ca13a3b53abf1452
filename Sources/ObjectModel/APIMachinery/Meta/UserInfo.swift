public import KeelsonDocuments
public import KeelsonPrimitives

public struct UserInfo: Sendable {
  public var name = ""
  public var uid = ""
  public var groups: [ByteString] = []
  /// Additional attributes from the authenticator, sorted by name.
  public var extra: [(name: ByteString, values: [ByteString])] = []

  /// Whether the credential is a token that Kubernetes generated before 1.24, which its user should replace.
  public var hasGeneratedToken = false

  public init() {}

  /// The group whose members bypass authorization.
  public static let administrators = "system:masters"

  static let authenticated = "system:authenticated"
  static let unauthenticated = "system:unauthenticated"

  public var isAdministrator: Bool { groups.contains(Self.administrators) }

  public var isAnonymous: Bool { name == Self.anonymous.name }

  public static func administrator(_ name: ByteString) -> UserInfo {
    UserInfo(name, groups: [administrators])
  }

  public static let anonymous: UserInfo = {
    var user = UserInfo()
    user.name = "system:anonymous"
    user.groups = [unauthenticated]
    return user
  }()

  /// Creates an authenticated user, and adds the group `system:authenticated`.
  public init(_ name: ByteString, uid: ByteString = "", groups: [ByteString]) {
    self.name = name
    self.uid = uid
    self.groups = groups
    addAuthenticationGroup()
  }

  /// Adds `system:unauthenticated` to an anonymous user, and `system:authenticated` to a user who has neither group.
  public mutating func addAuthenticationGroup() {
    if isAnonymous {
      if !groups.contains(Self.unauthenticated) { groups.append(Self.unauthenticated) }
    } else if !groups.contains(Self.unauthenticated), !groups.contains(Self.authenticated) {
      groups.append(Self.authenticated)
    }
  }

  /// The user as an `authentication.k8s.io/v1` `UserInfo`.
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
  package static func name(ofAccount name: ByteString, in namespace: ByteString) -> ByteString {
    "system:serviceaccount:\(namespace):\(name)"
  }

  package static func groups(ofAccountIn namespace: ByteString) -> [ByteString] {
    ["system:serviceaccounts", "system:serviceaccounts:\(namespace)"]
  }

  /// The group of all kubelets.
  public static let nodes = "system:nodes"
  public static let nodeUserPrefix = "system:node:"

  /// The name of the kubelet's node, which may be empty; nil if the user is not a kubelet.
  public var node: ByteString? {
    guard name.utf8.starts(with: Self.nodeUserPrefix.utf8), groups.contains(Self.nodes) else {
      return nil
    }
    return ByteString(decoding: name.utf8.dropFirst(Self.nodeUserPrefix.utf8.count))
  }
}
