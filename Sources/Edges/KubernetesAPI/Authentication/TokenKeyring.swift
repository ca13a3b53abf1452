internal import APIMachinery
internal import Authorization
internal import HTTPTransport
internal import Identity
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// The keys of service accounts' tokens, as the store has them at the time: all members have the same, and whoever changes
/// them there changes them everywhere.
final class TokenKeyring: Sendable {
  /// Hears of the keys, or why there are none.
  typealias Completion = @Sendable (Result<[TokenKey], APIError>) -> Void

  private let member: Member
  private let makeKey: @Sendable () throws -> Bytes
  private let cache: RecordCache<[TokenKey]>
  /// Who waits for the first key; nil: nobody makes it. That takes a processor for up to some seconds, so it is done once for
  /// all who ask meanwhile. They are no more than there may be requests.
  private let waiting = Mutex<[Completion]?>(nil)

  init(
    _ member: Member,
    makeKey: @escaping @Sendable () throws -> Bytes = { try TokenKey.makePrivateKey() }
  ) {
    self.member = member
    self.makeKey = makeKey
    cache = RecordCache(member.store, key: StoredTokenKeys.key, absent: []) { value in
      let keys = (StoredTokenKeys(value)?.privateKeys ?? []).compactMap {
        try? TokenKey(privateKey: $0)
      }
      return keys.isEmpty ? nil : keys
    }
  }

  /// The keys, the one that signs first; nil if they have to be read. Cheap enough for an event loop.
  var current: [TokenKey]? { cache.current }

  /// Reads the keys if they have changed. It may wait for the engine.
  func refresh() throws(APIError) -> [TokenKey] { try cache.refresh() }

  /// A token that says something; nil if there is no key yet: then one is made. It may wait for the engine.
  func sign(_ claims: Bytes) -> String? {
    guard let keys = try? refresh() else { return nil }
    if keys.isEmpty { prepare { _ in } }
    return keys.first.flatMap { try? $0.sign(claims) }
  }

  /// Hands the keys over, and makes the first one if there is none. To be called where something may take long.
  /// - Parameter completion: called once, on any thread.
  func prepare(_ completion: @escaping Completion) {
    do throws(APIError) {
      let keys = try refresh()
      if !keys.isEmpty { return completion(.success(keys)) }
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
      // Somebody may have been done with it a moment ago.
      let keys = try refresh()
      if !keys.isEmpty { return finish(.success(keys)) }
      guard let key = try? makeKey() else { throw .internalError("no key for tokens can be made") }
      let name = StoredTokenKeys.key
      var transaction = TransactionOperation()
      // Of several members that make one at once the first one wins.
      transaction.comparisons = [Comparison(KeyRange(name), .equal, .modRevision(0))]
      transaction.success = [.put(PutOperation(key: name, value: StoredTokenKeys([key]).encoded))]
      member.propose(.store(.transaction(transaction)), by: member.administrator) { result, _ in
        if case .failure(let error) = result { return self.finish(.failure(APIError(error))) }
        let isAccepted = self.member.runRead {
          self.finish(
            Result { () throws(APIError) in
              let keys = try self.refresh()
              if keys.isEmpty { throw .unavailable("the key for tokens is not there yet") }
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
