public import KeelsonAccess
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
package import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import NIOCore
internal import Synchronization

public struct APIConfiguration: Sendable {
  /// The size limit of a request. A larger one fails with InvalidArgument, "request is too large".
  public var maxRequestBytes = ProtocolLimits.requestBytes
  /// The maximum number of compares, and of operations in each branch, of a transaction.
  public var maxTransactionOperations = EtcdLimits.transactionOperations
  /// The minimum lease TTL: 1.5 election timeouts, as in etcd.
  public var minimumLeaseSeconds: Int64 = 2
  /// Whether the JSON gateway is served below /v3/.
  public var servesGateway = true
  /// The CORS and host name rules for plain HTTP requests on the client ports.
  public var access = AccessRules()
  /// The latency above which a unary request is reported to `onSlowRequest`.
  public var slowRequestNanoseconds: Int64 = 300_000_000
  public var onSlowRequest: @Sendable (SlowRequest) -> Void = { _ in }
  /// Whether a port has no other protection than etcd's authentication, which then cannot be disabled.
  package var hasPortNeedingLogin = false
  /// Whether other members can connect. If not, none can be added.
  package var acceptsPeers = true
  /// The audit log for calls. With nil, auditing has no cost.
  public var audit: (any CallAudit)?
  /// Nil if the listeners take no client certificates.
  public var revocations: (any CertificateRevocations)?
  package var health = MemberHealth()
  /// Returns what all members say about themselves, as JSON.
  package var clusterReport: @Sendable () async -> String = { "{}" }
  /// The URL of the member's backup target, or an empty string.
  package var backupTarget: @Sendable () -> String = { "" }
  /// Returns the user for whom a kube-apiserver makes a transaction, if that is known.
  package var observedAuthor: (@Sendable (TransactionOperation, PeerIdentity) -> ChangeAuthor?)?

  public init() {}

  /// The size limit of a gateway request body: the largest message in Base64, plus JSON overhead.
  public var maxGatewayBodyBytes: Int {
    (maxRequestBytes + ProtocolLimits.messageOverheadBytes) / 3 * 4
      + ProtocolLimits.messageOverheadBytes
  }
}

/// The state that the etcd services share.
final class APIContext: Sendable {
  let member: Member
  let configuration: APIConfiguration
  let authenticator: Authenticator
  let access: Authorizer
  let auditing: CallAuditing?
  let streams = OpenStreams()
  let meters = ServiceCounters()
  let openSnapshots = Atomic<Int>(0)
  /// Whether the store is known not to be a mirror's copy.
  let isOrdinaryStore = Atomic<Bool>(false)
  /// In a mirror's copy, the Unix time in nanoseconds up to which it is known to have all changes.
  let mirrorReached = Atomic<Int64>(0)
  /// The number of calls waiting for a lock or an election.
  let waitingCalls = Atomic<Int>(0)
  /// The maximum number of keys in a range that is read on the event loop. Larger ranges use a reader thread.
  static let shortRangeKeys = 1_000

  init(
    member: Member, configuration: APIConfiguration, authenticator: Authenticator,
    rules: (any KeyAuthorizerSource)?
  ) {
    self.member = member
    self.configuration = configuration
    self.authenticator = authenticator
    let access = Authorizer(
      member: member, authenticator: authenticator, streams: streams, rules: rules,
      revocations: configuration.revocations)
    self.access = access
    auditing = configuration.audit.map {
      CallAuditing(
        log: $0, access: access, operationsMax: configuration.maxTransactionOperations)
    }
  }

  func header(_ revision: Revision) -> ResponseHeader {
    ResponseHeader(
      cluster: member.cluster.rawValue, member: member.id.rawValue,
      revision: revision.rawValue, term: member.term.rawValue)
  }

  /// Returns a response header with the current revision.
  func header() -> ResponseHeader { header(member.store.currentRevision) }

  /// Authorizes and proposes a command. Calls `completion` when it is applied, or fails the call.
  func propose(
    _ command: Command, for call: ServerCall,
    _ completion: @escaping @Sendable (CommandResult) -> Void
  ) {
    let author: CommandAuthor
    do throws(CallStatus) {
      author = try access.author(of: command, for: call)
      // Check the size only after authorization, because the error reveals the number of keys.
      let keys = try command.checkReads(in: member.store)
      if keys > Self.shortRangeKeys {
        let allowance = ReadAllowance(in: member.memory)
        return proposeLong(command, by: author, for: call, keys: keys, allowance, completion)
      }
    } catch { return call.finish(error) }
    propose(command, by: author, for: call, completion)
  }

  /// Proposes a command that reads many keys. Reader threads check it before the proposal, and read its results
  /// afterwards.
  private func proposeLong(
    _ command: Command, by author: CommandAuthor, for call: ServerCall, keys: Int,
    _ allowance: ReadAllowance, _ completion: @escaping @Sendable (CommandResult) -> Void
  ) {
    let store = member.store
    let (isLong, isBulk) = (keys > Self.longRangeKeys, keys > Self.bulkRangeKeys)
    onReaderThread(for: call, isLong: isLong, isBulk: isBulk) {
      let reads: LateReads?
      do {
        _ = try command.checkReads(in: store, mayTakeLong: true)
        reads = try allowance.cover { () throws(StoreError) in try LateReads(of: command, in: store)
        }
        allowance.end()
      } catch StoreError.noMemory {
        return call.execute {
          self.repeatRead(after: allowance, call) {
            self.proposeLong(command, by: author, for: call, keys: keys, $0, completion)
          }
        }
      } catch {
        let status = (error as? StoreError).map { CallStatus($0) } ?? error as? CallStatus
        return call.execute { call.finish(status ?? .noMemory) }
      }
      call.execute {
        // The call may have been queued for minutes. A write that the client has abandoned must not overwrite its later
        // writes.
        if call.isFinished { return }
        guard let reads else { return self.propose(command, by: author, for: call, completion) }
        self.propose(reads.command, by: author, for: call) { result in
          self.onReaderThread(for: call, isLong: isLong, isBulk: isBulk, isOwed: true) {
            do throws(StoreError) {
              let whole = try reads.complete(result, from: store)
              call.execute { completion(whole) }
            } catch { call.execute { call.finish(.responseLost) } }
          }
        }
      }
    }
  }

  private func propose(
    _ command: Command, by author: CommandAuthor, for call: ServerCall,
    _ completion: @escaping @Sendable (CommandResult) -> Void
  ) {
    if member.isUnavailable { return call.finish(.sentAway) }
    var author = author
    if isMirrorCopy {
      // A mirror does not know the authors of its changes, so none is recorded.
      if isForeignWrite(command) { return call.finish(.foreignWrite) }
    } else if command.changesObjects(in: member.store) {
      author = .attributed(author, to: changeAuthor(of: command, by: author, call))
    }
    member.propose(command, by: author, allowsInline: call.isAlone) { [author] result, steps in
      call.execute {
        if let steps { self.noteDuration(of: call, steps) }
        switch result {
        case .success(let value): completion(value)
        case .failure(let error):
          self.retryIfExempt(command, by: author, after: error, call, completion)
        }
      }
    }
  }

  private func changeAuthor(of command: Command, by author: CommandAuthor, _ call: ServerCall)
    -> ChangeAuthor
  {
    if case .store(.transaction(let transaction)) = command,
      let observed = configuration.observedAuthor?(transaction, call.peer)
    {
      return observed
    }
    let user =
      author.caller.map { ByteString(decoding: $0.user.bytes) } ?? access.identity(of: call)?.user
      ?? ""
    return ChangeAuthor(user: user.isEmpty ? "system:anonymous" : user, manager: "etcd-api")
  }

  /// Runs `body` on the call's event loop once all previously acknowledged writes are visible (a linearizable read).
  func afterReadBarrier(for call: ServerCall, _ body: @escaping @Sendable () -> Void) {
    // A single voter needs no ReadIndex round, so stay on the event loop.
    if member.servesReadsLocally { return body() }
    if member.isLearner { return call.finish(.notForLearner) }
    if member.isUnavailable {
      meters.failedReadIndexes.add()
      return call.finish(.sentAway)
    }
    member.linearizableRead { result in
      call.execute {
        switch result {
        case .success: body()
        case .failure(let error):
          self.meters.failedReadIndexes.add()
          if error == .timeout || error == .noLeader { self.meters.slowReadIndexes.add() }
          call.finish(CallStatus(error))
        }
      }
    }
  }

  /// Refreshes the RBAC rules on a reader thread and then calls `again`, or fails the call with `status`.
  func readRules(
    for call: ServerCall, _ status: CallStatus, _ again: @escaping @Sendable () -> Void
  ) {
    onReaderThread(for: call) {
      let isRead = self.access.readRules()
      call.execute { if isRead { again() } else { call.finish(status) } }
    }
  }

  /// The estimated number of keys above which a read uses the bulk queue. It exceeds `shortRangeKeys`, because a
  /// single-key read from disk is estimated slightly above that.
  static let bulkRangeKeys = 2 * shortRangeKeys
  /// The number of keys above which a range takes about 50 ms or more, and so uses the reader queue for slow reads.
  static let longRangeKeys = 100_000

  /// Runs `body` on a reader thread, unless the call is cancelled by then. Fails it if the queue is full or the server is stopping.
  ///
  /// - Parameter isOwed: whether it builds the response to an applied write, and so ignores the queue's limit.
  func onReaderThread(
    for call: ServerCall, isLong: Bool = false, isBulk: Bool = false, isOwed: Bool = false,
    _ body: @escaping @Sendable () -> Void
  ) {
    let read: @Sendable () -> Void = {
      // Clients that time out and retry would otherwise monopolize the readers.
      if call.isCancelled { return }
      // Shutdown waits for all queued reads, which could take minutes, so skip them.
      if self.streams.isStopping { return call.execute { call.finish(.stopped) } }
      body()
    }
    let isTaken = member.readers.run(
      in: isLong ? .long : isBulk ? .bulk : .short, of: access.flow(of: call),
      queuedMax: isOwed ? .max : MemberLimits.waitingReads, read)
    if isTaken { return }
    let status = isOwed || streams.isStopping ? CallStatus.stopped : .tooManyRequests
    call.execute { call.finish(status) }
  }

  /// Encodes `count` records on a reader thread in a user's turn, unless the call is cancelled by then. Returns false
  /// if the queue is full.
  func encode(
    records count: Int, for call: ServerCall, of flow: FairQueue.Flow,
    _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    member.readers.run(in: Self.lane(records: count), of: flow) { if !call.isCancelled { body() } }
  }

  /// Frees records on a reader thread. It waits for no user's turn, because they would hold memory meanwhile.
  func release(records count: Int, _ body: @escaping @Sendable () -> Void) -> Bool {
    member.readers.run(in: Self.lane(records: count), body)
  }

  private static func lane(records: Int) -> ReaderPool.Lane {
    records > longRangeKeys ? .long : .bulk
  }
}
