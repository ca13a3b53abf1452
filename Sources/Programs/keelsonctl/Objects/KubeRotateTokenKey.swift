internal import ArgumentParser
internal import Authorization
internal import Identity
internal import Manifests
internal import Primitives
internal import Registry
internal import Serialization

struct KubeRotateTokenKey: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-token-key",
    abstract: "Rotates the signing key for service account tokens.",
    usage: "keelsonctl kube rotate-token-key [options]",
    discussion: """
      All members use the new key at once. Tokens that were signed with older keys stay valid \
      until they expire, or until their key is deleted. --keep sets how many older keys to keep.

      Example:
        keelsonctl kube rotate-token-key
        keelsonctl kube rotate-token-key --keep 0    # revokes all older tokens
      """)

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "How many older keys to keep (default: all).", valueName: "count"))
  var keep: Int?

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard words.isEmpty else {
      throw Failure.badArguments("kube rotate-token-key command takes no arguments")
    }
    if let keep, keep < 0 { throw Failure.badArguments("--keep is \(keep); a count is expected") }
    let store = try encryption.store(Session(global).client)
    let new: Bytes
    do throws(IdentityError) { new = try TokenKey.makePrivateKey() } catch {
      throw Failure(.error, "\(error)")
    }
    while true {
      let stored = try await store.content(at: StoredTokenKeys.key, StoredTokenKeys.init)
      let all = try keys(with: new, stored?.value.privateKeys ?? [])
      let change = RecordTransaction(
        StoredTokenKeys.key, changedAt: stored?.revision ?? .zero, value: all.encoded)
      let outcome = try await mappingFailure { () async throws(StoreFailure) in
        try await store.commit(change)
      }
      // Retry after a conflict with a concurrent write.
      guard case .written = outcome else { continue }
      let count = all.privateKeys.count - 1
      let older =
        count == 0
        ? "Older tokens are no longer valid."
        : "Tokens of \(count) older key\(count == 1 ? "" : "s") are still valid."
      return Output.write("All members use the new key. \(older)\n")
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
