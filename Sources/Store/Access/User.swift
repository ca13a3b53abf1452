public import KeelsonPrimitives

public struct User: Hashable, Sendable {
  public let name: AccessName
  /// The password hash, opaque to this module. Nil for users that authenticate only with a certificate.
  public var passwordHash: Bytes?
  /// The user's roles, sorted and without duplicates.
  public private(set) var roles: [AccessName]

  public init(name: AccessName, passwordHash: Bytes?, roles: [AccessName] = []) {
    self.name = name
    self.passwordHash = passwordHash
    self.roles = []
    for role in roles { _ = grant(role) }
  }

  public var isRoot: Bool { has(.root) }

  public func has(_ role: AccessName) -> Bool { roles.contains(role) }

  /// Grants a role. Returns false if the user already has it.
  mutating func grant(_ role: AccessName) -> Bool {
    let index = roles.firstIndex { !($0 < role) } ?? roles.count
    if index < roles.count, roles[index] == role { return false }
    roles.insert(role, at: index)
    return true
  }

  /// Revokes a role. Returns false if the user does not have it.
  mutating func revoke(_ role: AccessName) -> Bool {
    guard let index = roles.firstIndex(of: role) else { return false }
    roles.remove(at: index)
    return true
  }
}
