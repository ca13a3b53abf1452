internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

extension Migration {
  /// Copies roles with their permissions, and users with their roles. Removes nothing from the destination, and does
  /// not enable authentication.
  ///
  /// Does nothing if the source has no users or roles, or denies listing them.
  /// - Returns: the users, roles and grants that only the destination has.
  @discardableResult
  package func copyUsers() async throws -> [String] {
    let (roles, users): ([String], [String])
    do throws(KeelsonError) {
      roles = try await source.roles().names
      users = try await source.users().names
    } catch {
      guard [.permissionDenied, .unauthenticated, .authenticationFailed].contains(error.code) else {
        throw error
      }
      progress.log(
        "users and roles are not copied: the source denies listing them (\(error.message))")
      return []
    }
    // With nothing to copy, the migration does not need the right to list the destination's users.
    if roles.isEmpty, users.isEmpty, (try? await destination.users()) == nil {
      progress.log("users and roles are not compared: the destination did not list them")
      return []
    }

    var surplus: [String] = []
    let knownRoles = Set(try await destination.roles().names)
    for role in roles {
      if !knownRoles.contains(role) { try await destination.addRole(role) }
      let wanted = try await source.role(role).permissions
      let present = try await destination.role(role).permissions
      for permission in wanted where !present.contains(permission) {
        try await destination.grant(permission, to: role)
      }
      surplus += present.filter { old in !wanted.contains { $0.keys == old.keys } }.map {
        "the permission of the role \(Self.quoted(role)) for \(GoSyntax.quoted($0.keys.key))"
      }
    }
    surplus += knownRoles.subtracting(roles).sorted().map { "the role \(Self.quoted($0))" }

    let knownUsers = Set(try await destination.users().names)
    var added: [String] = []
    for user in users {
      if !knownUsers.contains(user) {
        try await destination.addUser(user, password: Self.unknownPassword())
        added.append(user)
      }
      let present = Set(try await destination.user(user).roles)
      let wanted = try await source.user(user).roles
      for role in wanted where !present.contains(role) {
        try await destination.grantRole(role, to: user)
      }
      surplus += present.subtracting(wanted).sorted().map {
        "the role \(Self.quoted($0)) of the user \(Self.quoted(user))"
      }
    }
    surplus += knownUsers.subtracting(users).sorted().map { "the user \(Self.quoted($0))" }

    if added.isEmpty { return surplus }
    progress.log(
      "made \(added.count) users, with random passwords: set each with 'keelsonctl user passwd', "
        + "then enable authentication with 'keelsonctl auth enable'")
    return surplus
  }

  private static func quoted(_ name: String) -> String { GoSyntax.quoted(Bytes(name.utf8)) }

  /// Returns 128 random bits, so that password login is impossible until an operator sets a password.
  private static func unknownPassword() -> String {
    var generator = SystemRandomNumberGenerator()
    return hexadecimal(generator.next()) + hexadecimal(generator.next())
  }
}
