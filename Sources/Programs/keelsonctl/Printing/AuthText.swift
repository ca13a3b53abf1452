internal import FoundationEssentials
internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives

/// Formats the responses about users and roles in the simple format.
enum AuthText {
  static func lines(_ result: CommandResult) -> [String] {
    switch result {
    case .authChange(_, let text): [text]
    case .authStatus(let status):
      ["Authentication Status: \(status.enabled)", "AuthRevision: \(status.authRevision)"]
    case .user(let user, name: let name):
      ["User: \(name)", "Roles:" + user.roles.map { " " + $0 }.joined()]
    case .users(let users): users.users
    case .roles(let roles): roles.roles
    case .role(let role, name: let name):
      ["Role \(name)", "KV Read:"]
        + role.perm.filter { $0.permType != .write }.map(range) + ["KV Write:"]
        + role.perm.filter { $0.permType != .read }.map(range)
    default: []
    }
  }

  private static func range(_ permission: Authpb_Permission) -> String {
    let key = String(decoding: permission.key, as: UTF8.self)
    if permission.rangeEnd.isEmpty { return "\t\(key)" }
    var text =
      permission.rangeEnd == Data([0])
      ? "\t[\(key), <open ended>"
      : "\t[\(key), \(String(decoding: permission.rangeEnd, as: UTF8.self)))"
    if !key.isEmpty,
      KeySelection.prefix(Bytes(permission.key)).rangeEnd == Bytes(permission.rangeEnd)
    {
      text += " (prefix \(key))"
    }
    return text
  }

  /// Returns etcd's name for a permission type.
  static func name(_ kind: Authpb_Permission.TypeEnum) -> String {
    switch kind {
    case .read: "READ"
    case .write: "WRITE"
    case .readwrite: "READWRITE"
    case .UNRECOGNIZED(let number): String(number)
    }
  }
}
