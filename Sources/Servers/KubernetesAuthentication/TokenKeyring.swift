package import KeelsonAPIMachinery
internal import KeelsonAuthentication
package import KeelsonIdentity
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// The signing keys of service account tokens. They are in the store, so all members share them, in files, or with an
/// external signer.
package final class TokenKeyring: Sendable {
  package typealias Completion = @Sendable (Result<[TokenKey], APIError>) -> Void

  private let member: Member
  private let store: DecryptingStore
  private let signer: ExternalSigner?
  private let makeKey: @Sendable () throws -> Bytes
  private let cache: RecordCache<[TokenKey]>
  /// The callers that wait for the first key, or nil if none is being generated. Generation takes up to seconds of CPU
  /// time, so concurrent callers share it. The number of requests bounds the list.
  private let waiting = Mutex<[Completion]?>(nil)

  init(
    _ member: Member, _ store: DecryptingStore, fixed: [TokenKey] = [],
    signer: ExternalSigner? = nil,
    makeKey: @escaping @Sendable () throws -> Bytes = { try TokenKey.makePrivateKey() }
  ) {
    self.member = member
    self.store = store
    self.signer = signer
    self.makeKey = makeKey
    cache = RecordCache(store, key: StoredTokenKeys.key, absent: fixed) { value in
      let keys = (StoredTokenKeys(value)?.privateKeys ?? []).compactMap {
        try? TokenKey(privateKey: $0)
      }
      // The stored keys stay valid, so that tokens outlive a change of the flags.
      return keys.isEmpty ? nil : fixed.filter(\.isPrivate) + keys + fixed.filter { !$0.isPrivate }
    }
  }

  /// The keys, with the signing key first, or nil if `refresh` is needed. Cheap enough for an event loop.
  var current: [TokenKey]? {
    guard let signer else { return cache.current }
    return cache.current.map { signer.keySet.keys + $0 }
  }

  /// Reads the keys if they have changed. May block on disk I/O.
  func refresh() throws(APIError) -> [TokenKey] {
    guard let signer else { return try cache.refresh() }
    return try signer.keySet.keys + cache.refresh()
  }

  /// Whether an external signer issues the tokens, all of which must then expire.
  package var hasExternalSigner: Bool { signer != nil }

  /// How long other services may cache the public keys.
  package var cacheSeconds: Int64 { signer?.keySet.refreshSeconds ?? 3_600 }

  /// Calls `completion` once, on any thread, after the external signer was asked for a key that only it may know.
  func fetchKey(of token: ByteString, completion: @escaping @Sendable () -> Void) {
    guard let signer,
      let id = JSONWebToken(Bytes(token.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)?.keyID,
      !(current ?? []).contains(where: { $0.id == id })
    else { return completion() }
    signer.fetch(completion)
  }

  /// Signs the claims of a requested token. May block.
  /// - Parameter completion: called once, on any thread. It must not block.
  package func sign(
    _ claims: Bytes, completion: @escaping @Sendable (Result<ByteString, APIError>) -> Void
  ) {
    if let signer { return signer.sign(claims, completion: completion) }

    prepare { keys in
      completion(
        keys.flatMap { keys in
          Result { () throws(IdentityError) in try keys[0].sign(claims) }
            .mapError { .internalError("failed to generate token: \($0)") }
        })
    }
  }

  /// Signs `claims` as a JWT. If there is no key yet, generates one and returns nil. May block on disk I/O.
  package func sign(_ claims: Bytes) -> ByteString? {
    guard let keys = try? refresh() else { return nil }
    if !keys.canSign { prepare { _ in } }
    return keys.first.flatMap { try? $0.sign(claims) }
  }

  /// Passes the keys to `completion`, and generates the first key if there is none. May block.
  /// - Parameter completion: called once, on any thread.
  package func prepare(_ completion: @escaping Completion) {
    do throws(APIError) {
      let keys = try refresh()
      if keys.canSign || hasExternalSigner { return completion(.success(keys)) }
    } catch { return completion(.failure(error)) }
    let isFirst = waiting.withLock { waiting in
      let isFirst = waiting == nil
      waiting = (waiting ?? []) + [completion]
      return isFirst
    }
    if isFirst { makeFirst() }
  }

  private func makeFirst() {
    do throws(APIError) {
      // Read the keys again, because another caller may just have stored one.
      let keys = try refresh()
      if keys.canSign { return finish(.success(keys)) }
      guard let key = try? makeKey() else {
        throw .internalError("the token signing key cannot be generated")
      }
      let name = StoredTokenKeys.key
      var transaction = TransactionOperation()
      // If several members generate a key at once, the first write wins.
      transaction.comparisons = [Comparison(KeyRange(name), .equal, .modRevision(0))]
      transaction.success = [
        .put(
          PutOperation(
            key: name, value: try store.encrypted(StoredTokenKeys([key]).encoded, at: name)))
      ]
      member.propose(.store(.transaction(transaction)), by: member.administrator) { result, _ in
        if case .failure(let error) = result { return self.finish(.failure(APIError(error))) }
        let isAccepted = self.member.runRead {
          self.finish(
            Result { () throws(APIError) in
              let keys = try self.refresh()
              if !keys.canSign { throw .unavailable("the token signing key does not exist yet") }
              return keys
            })
        }
        if !isAccepted { self.finish(.failure(.tooManyRequests)) }
      }
    } catch { finish(.failure(error)) }
  }

  private func finish(_ outcome: Result<[TokenKey], APIError>) {
    let all = waiting.withLock { waiting in
      defer { waiting = nil }
      return waiting ?? []
    }
    for completion in all { completion(outcome) }
  }
}

extension [TokenKey] {
  fileprivate var canSign: Bool { first?.isPrivate == true }
}
