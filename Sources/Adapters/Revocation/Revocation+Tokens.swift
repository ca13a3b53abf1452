internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds the tokens that do not name their maker, from what the user was able to do.
extension Revocation {
  /// What RBAC has given to a user at any time that the history has.
  struct Rights {
    let isAdministrator: Bool
    let grants: [RoleGrant]

    /// Returns the namespaces in order, or one empty name for all.
    func namespaces(toCreate resource: ByteString, subresource: ByteString = "") -> [ByteString] {
      func allows(_ rule: PolicyRule) -> Bool {
        rule.allows(
          AuthorizationAttributes(
            "create", resource, subresource: subresource, name: rule.resourceNames.first ?? ""))
      }
      let names = Set(grants.filter { $0.rules?.contains(where: allows) == true }.map(\.namespace))
      return isAdministrator || names.contains("") ? [""] : names.sorted()
    }
  }

  /// What the history says about a token Secret.
  private struct Origin {
    var creator: ChangeAuthor?
    var isWrittenByUser = false
  }

  func rights(inGroups groups: [ByteString]) async throws -> Rights {
    let user = AccessSubject(name).user(in: groups)
    return Rights(
      isAdministrator: user.isAdministrator || name == StoredCA.administrator,
      grants: try await pastGrants().grants.filter { $0.subject.includes(user) })
  }

  /// Returns the grants of every version of each binding. An administrator often deletes a user's
  /// bindings before the revocation.
  func pastGrants() async throws -> (grants: [RoleGrant], compacted: Revision) {
    var index = RBACIndex()
    for type in [ResourceType.clusterRoles, .roles] {
      try await store.forEach(below: type.prefix()) { index.update($0.key, $0.value) }
    }

    let prefixes = [ResourceType.clusterRoleBindings, .roleBindings].map {
      keys.prefix.stored($0.prefix())
    }
    let compacted = try await history.forEachVersion(of: prefixes) { version in
      guard version.number > 0 else { return }
      let record = keys.readable(version.record)
      let suffix: ByteString = "@\(record.modRevision)"
      index.update(record.key + Bytes(suffix.utf8), record.value)
    }
    return (index.allGrants, compacted)
  }

  /// Describes the tokens that may be in the user's hands, and that only a deletion ends.
  func remainingTokens(of rights: Rights) async throws -> [ByteString] {
    var remaining: [ByteString] = []
    if let account = AccessSubject(name).account {
      let key = ResourceType.serviceAccounts.key(namespace: account.namespace, name: account.name)
      if try await store.record(key) != nil {
        remaining.append(
          "the ServiceAccount \(account.namespace)/\(account.name) keeps its own tokens. Delete it, and create it again"
        )
      }
    }

    let writable = rights.namespaces(toCreate: "secrets")
    let borrowable = rights.namespaces(toCreate: "serviceaccounts", subresource: "token")
    func covers(_ namespaces: [ByteString], _ namespace: ByteString?) -> Bool {
      namespaces.contains { $0.isEmpty && namespace != nil || $0 == namespace }
    }

    var tokens: [Bytes: StoredToken] = [:]
    var hasEncrypted = false
    try await store.forEach(below: StoredToken.type.prefix()) { record in
      if EncryptionKeys.isEncrypted(record.value.span) {
        let namespace = StoredToken.type.identity(ofKey: record.key)?.namespace
        hasEncrypted = hasEncrypted || covers(writable, namespace)
      } else if StoredToken.mayBe(record), let token = StoredToken(record), !token.isDeleted {
        tokens[keys.prefix.stored(record.key)] = token
      }
    }
    if hasEncrypted {
      remaining.append(
        "encrypted Secrets may hold tokens. Run the command again with --encryption-provider-config"
      )
    }

    let sorted = tokens.sorted { isOrdered($0.key, before: $1.key) }
    let origins = try await origins(of: sorted.map(\.key))
    for (key, token) in sorted {
      let origin = origins[key] ?? Origin()
      // A service account may have acted with a token of the user's.
      let account = origin.creator.flatMap { AccessSubject($0.user).account }
      let isPossible =
        origin.creator == nil
        ? covers(writable, token.namespace) : covers(borrowable, account?.namespace)
      guard origin.isWrittenByUser || isPossible else { continue }

      let cause: ByteString = origin.isWrittenByUser ? "has written" : "may have made"
      remaining.append(
        "the Secret \(token.namespace)/\(token.name), which \(name) \(cause), holds a token of \(token.account). Delete it, and run the command again"
      )
    }
    return remaining
  }

  private func origins(of secrets: [Bytes]) async throws -> [Bytes: Origin] {
    if secrets.isEmpty { return [:] }
    var origins: [Bytes: Origin] = [:]
    try await history.forEachVersion(of: secrets) { version in
      let key = version.record.key
      if version.number == 1 { origins[key] = Origin(creator: version.author) }
      if version.author?.involves(name) == true {
        origins[key, default: Origin()].isWrittenByUser = true
      }
    }
    return origins
  }
}
