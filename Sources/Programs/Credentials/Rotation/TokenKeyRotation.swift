internal import KeelsonAuthentication
internal import KeelsonCommandRuntime
internal import KeelsonIdentity
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonSourceClients
internal import KeelsonStoredObjects

/// Replaces the key that signs service account tokens.
package struct TokenKeyRotation {
  private let keep: Int?

  /// - Parameter keep: the number of older keys that stay valid; nil for all.
  package init(keeping keep: Int?) { self.keep = keep }

  /// Returns what to tell the user.
  package func run(in store: KeelsonStore, _ poll: MemberPoll) async throws -> String {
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
      let members = try await poll.credentials { $0.revision >= revision }
      return try verdict(on: members, olderKeys: all.privateKeys.count - 1)
    }
  }

  /// Throws if a member may still accept tokens that the rotation was meant to end.
  func verdict(on members: [(name: String, credentials: MemberCredentials?)], olderKeys: Int)
    throws(Failure) -> String
  {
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
    let result =
      names { $0?.caRevision == nil }.map {
        "The new key is stored, but not confirmed by \($0). \(older) where it is in use.\n"
      } ?? "All members use the new key. \(older).\n"
    guard let trusting else { return result }
    return result + "The keys of --service-account-key-file stay valid on \(trusting).\n"
  }

  /// Returns the new key, followed by the retained older keys.
  func keys(with new: Bytes, _ stored: [Bytes]) throws(Failure) -> StoredTokenKeys {
    let former = Array(stored.prefix(keep ?? .max))
    guard former.count < StoredTokenKeys.countMax else {
      throw Failure(
        .error,
        "there are \(former.count) keys, and no more can be kept: use --keep to delete some")
    }
    return StoredTokenKeys([new] + former)
  }
}
