internal import ArgumentParser
internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeRevoke: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke",
    abstract: "Revokes the certificates of a user, at both APIs.",
    usage: "keelsonctl kube revoke <name> [options]",
    discussion: """
      All members reject these certificates at once, also on open connections, and close the \
      user's watches. Certificates that are issued later are valid. For \
      \(StoredCA.administrator) the token is revoked, too, and each member writes a new \
      admin.kubeconfig. If authentication is enabled, only root can run this command.

      The command asks each member whether it has applied the revocation. If one does not confirm \
      that, the exit code is 1. That member enforces it as soon as it has caught up.

      The time of the revocation comes from the clock of this machine. If this clock is more than \
      five minutes slow, certificates that were issued just before stay valid; the command fails \
      if 'kube users' lists one. If it is fast, new ones are valid only when the other clocks have \
      caught up.
      """,
    examples: [
      "keelsonctl kube revoke ann",
      "keelsonctl kube user ann --group devs    # a new certificate for ann",
    ])

  @OptionGroup var user: KubeUserArgument

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "revoke")
    let session = try Session(global)
    let (store, members) = (
      try encryption.store(session.client),
      try await session.client.members().members
    )
    var revision: Revision?
    var replacesToken = false
    // Retry after a conflict with a concurrent write.
    while revision == nil {
      let transaction = try await change(for: name, in: store)
      replacesToken = transaction.writes.contains { $0.0 == StoredCA.key }
      let outcome = try await mappingFailure { () async throws(StoreFailure) in
        try await store.commit(transaction)
      }
      if case .written(let written) = outcome { revision = written }
    }
    try await Self.checkRecords(of: name, in: store)
    let silent = await session.members(members, notReaching: revision ?? .zero)
    guard silent.isEmpty else {
      throw Failure(
        .error,
        "the revocation is stored, but not confirmed by \(silent.joined(separator: ", ")). A member that runs but is cut off"
          + " from the leader accepts the credentials until it has caught up")
    }
    let isAdministrator = ByteString(name) == StoredCA.administrator
    Output.write(
      "The certificates\(isAdministrator ? " and the token" : "") of \(name) are revoked.\n")
    if replacesToken, let revision { await Self.confirmFiles(of: revision, in: session) }
    if !isAdministrator { await Self.warnOfTokens(of: name, in: session) }
  }

  private static func warnOfTokens(of name: String, in session: Session) async {
    var kinds: [String] = []
    if AccessSubject(ByteString(name)).account != nil {
      kinds.append("those of the service account, until you delete it")
    } else if (try? await session.credentials { _ in true })?.contains(where: {
      $0.credentials?.acceptsUserTokens == true
    }) == true {
      kinds.append("any from the members' token file, issuers or token webhook")
    }
    if (try? await session.client.users().names.contains(name)) == true {
      kinds.append("those of the etcd user, and its password, until you change that")
    }
    for kind in kinds { Output.writeError("Warning: the user's tokens stay valid: \(kind)\n") }
  }

  /// Waits for the new admin.kubeconfig files. The revocation holds without them.
  private static func confirmFiles(of revision: Revision, in session: Session) async {
    let members = try? await session.credentials {
      !$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue
    }
    let silent = members?.filter { $0.credentials?.caRevision == nil }.map(\.name) ?? ["any member"]
    if silent.isEmpty {
      return Output.write("Each member that serves the API has a new admin.kubeconfig.\n")
    }
    Output.writeError(
      "Warning: a new admin.kubeconfig is not confirmed by \(silent.joined(separator: ", "))\n")
  }

  /// Fails if a recorded certificate is still valid. An unknown name gets only a warning, because
  /// not every certificate has a record.
  private static func checkRecords(of name: String, in store: KeelsonStore) async throws {
    guard let target = try? await ReviewTarget(StoreSource(store)),
      let issued = try? await target.certificates()
    else { return Output.writeError("Warning: the recorded certificates could not be checked\n") }
    for item in issued.items
    where item.string("user") == ByteString(name) && item.string("status") == "valid" {
      throw Failure(
        .error,
        "the revocation is stored, but the certificate \(item.string("id")) has a later date and"
          + " stays valid. Check this machine's clock, and run the command again")
    }

    var known = issued.items.map { $0.string("user") } + [StoredCA.administrator]
    if known.contains(ByteString(name)) { return }
    known += (try? await target.access().userNames) ?? []
    known += (try? await store.client.users().names.map(ByteString.init)) ?? []
    if known.contains(ByteString(name)) { return }

    // Another CA may have issued the user's certificates, so an unknown name alone is no error.
    let unknown = "no recorded certificate, binding or etcd user has the name \"\(name)\""
    // A known user may be meant by a misspelling, by the name of a kubeconfig, or by a group.
    let meant = issued.items.filter {
      name == "\($0.string("user")).kubeconfig"
        || $0.list("groups").contains(.string(ByteString(name)))
    }
    let candidates =
      meant.map { $0.string("user") } + EditDistance.nearest(ByteString(name), among: known)
    if let similar = candidates.first {
      let reason = "the revocation is stored, but \(unknown); did you mean \"\(similar)\"?"
      throw Failure(.error, "\(TerminalText.printable(reason))")
    }
    Output.writeError("Warning: \(TerminalText.printable(unknown))\n")
  }

  /// Builds the transaction that records the revocation.
  private func change(
    for name: String, in store: KeelsonStore
  ) async throws -> RecordTransaction {
    let stored = try await store.content(at: StoredRevocations.key, StoredRevocations.init)
    var revocations = stored?.value ?? StoredRevocations()
    guard revocations.revoke(ByteString(name), at: Int64(time(nil))) else {
      throw Failure(
        .error,
        "the certificates of \(StoredRevocations.usersMax) users are revoked, and no more"
          + " can be: remove the bindings of \(name)")
    }
    var change = RecordTransaction(
      StoredRevocations.key, changedAt: stored?.revision ?? .zero, value: revocations.encoded)
    change.isEssential = true
    if ByteString(name) == StoredCA.administrator,
      let stored = try await store.content(at: StoredCA.key, StoredCA.init)
    {
      var authority = stored.value
      var random = SystemRandomNumberGenerator()
      authority.token = StoredCA.makeToken { random.next() }
      change.conditions.append((StoredCA.key, .changed(at: stored.revision)))
      change.writes.append((StoredCA.key, authority.encoded))
    }
    return change
  }
}
