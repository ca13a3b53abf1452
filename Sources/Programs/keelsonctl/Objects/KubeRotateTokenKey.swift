internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonIdentity
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeRotateTokenKey: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-token-key",
    abstract: "Rotates the signing key for service account tokens.",
    usage: "keelsonctl kube rotate-token-key [options]",
    discussion: """
      All members use the new key at once. Tokens that were signed with older keys stay valid \
      until they expire, or until their key is deleted. --keep sets how many older keys to keep. \
      Keys that members read from files stay valid, and the exit code is 1 if that defeats the rotation.
      """,
    examples: [
      "keelsonctl kube rotate-token-key",
      "keelsonctl kube rotate-token-key --keep 0    # revokes all older tokens",
    ])

  @Option(valueName: "count", help: "How many older keys to keep (default: all).")
  var keep: Int?

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "kube rotate-token-key command takes no arguments")
    if let keep, keep < 0 { throw Failure.badArguments("--keep is \(keep); a count is expected") }
    let session = try await Session.ofObjects(global)
    let store = try encryption.store(session.client)
    let new: Bytes
    do throws(IdentityError) { new = try TokenKey.makePrivateKey() } catch {
      throw Failure(.error, "\(error)")
    }
    while true {
      let stored = try await store.content(at: StoredTokenKeys.key, StoredTokenKeys.init)
      let all = try keys(with: new, stored?.value.privateKeys ?? [])
      var change = RecordTransaction(
        StoredTokenKeys.key, changedAt: stored?.revision ?? .zero, value: all.encoded)
      change.isEssential = true
      let outcome = try await mappingFailure { () async throws(StoreFailure) in
        try await store.commit(change)
      }
      // Retry after a conflict with a concurrent write.
      guard case .written(let revision) = outcome else { continue }
      return try await confirm(revision, olderKeys: all.privateKeys.count - 1, in: session)
    }
  }

  private func confirm(_ revision: Revision, olderKeys: Int, in session: Session) async throws {
    let members = try await session.credentials { $0.revision >= revision }
    func names(where condition: (MemberCredentials?) -> Bool) -> String? {
      let names = members.filter { condition($0.credentials) }.map(\.name)
      return names.isEmpty ? nil : names.joined(separator: ", ")
    }
    func failure(_ reason: String) -> Failure {
      Failure(.error, "the new key is stored, but \(reason)")
    }
    if names(where: { $0?.servesKubernetes != false }) == nil {
      throw failure("no member serves the Kubernetes API. A kube-apiserver has its keys in files")
    }
    let remedy = "Its tokens stay valid until you replace that key or remove the flag, and restart"
    if let names = names(where: { $0?.signsTokensWithFile == true }) {
      throw failure(
        "the key of --service-account-signing-key-file or --service-account-signing-endpoint still "
          + "signs on \(names). \(remedy). The stored keys are trusted too. If no member signs with "
          + "them, 'keelsonctl del \(String(decoding: StoredTokenKeys.key, as: UTF8.self))' removes them, and revokes their tokens"
      )
    }
    let trusting = names { $0?.hasTokenKeyFiles == true }
    if let trusting, keep == 0 {
      throw failure("--service-account-key-file is still trusted on \(trusting). \(remedy)")
    }

    if let names = names(where: { $0 == nil }), keep != nil {
      throw failure(
        "not confirmed by \(names). A member that runs but is cut off from the leader accepts the"
          + " deleted keys until it has caught up")
    }

    let older =
      olderKeys == 0
      ? "Older tokens are no longer valid"
      : "Tokens of \(counted(olderKeys, "older key")) are still valid"
    if let names = names(where: { $0?.caRevision == nil }) {
      Output.write(
        "The new key is stored, but not confirmed by \(names). \(older) where it is in use.\n")
    } else {
      Output.write("All members use the new key. \(older).\n")
    }
    if let trusting {
      Output.write("The keys of --service-account-key-file stay valid on \(trusting).\n")
    }
  }

  /// Returns the new key, followed by the retained older keys.
  private func keys(with new: Bytes, _ stored: [Bytes]) throws(Failure) -> StoredTokenKeys {
    let former = Array(stored.prefix(keep ?? .max))
    guard former.count < StoredTokenKeys.countMax else {
      throw Failure(
        .error,
        "there are \(former.count) keys, and no more can be kept: use --keep to delete some")
    }
    return StoredTokenKeys([new] + former)
  }
}
