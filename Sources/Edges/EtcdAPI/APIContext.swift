public import Access
internal import HTTPTransport
internal import Identity
internal import MVCC
internal import Member
internal import NIOCore
internal import Primitives
internal import ReplicaCore
internal import Synchronization
internal import Telemetry

/// What every service needs: the member, and the bounds that requests are held to.
public struct APIConfiguration: Sendable {
  /// Bytes of a request; beyond: InvalidArgument, "request is too large".
  public var maxRequestBytes = ProtocolLimits.requestBytes
  /// Operations in a transaction, per list.
  public var maxTransactionOperations = EtcdLimits.transactionOperations
  /// The shortest lifetime of a lease, in seconds: one and a half election timeouts, as in etcd.
  public var minimumLeaseSeconds: Int64 = 2
  /// Whether the JSON gateway is served below /v3/.
  public var servesGateway = true
  /// Who may use the client ports without gRPC.
  public var access = AccessRules()
  /// Unary requests that take longer are reported to `onSlowRequest`.
  public var slowRequestNanoseconds: Int64 = 300_000_000
  /// Told of a slow request.
  public var onSlowRequest: @Sendable (SlowRequest) -> Void = { _ in }
  /// Called on the replica thread after users or roles have changed, or authentication was switched on or off.
  public var onAccessChange: @Sendable () -> Void = {}
  /// Told who calls what; nil: nobody is, and it costs nothing.
  public var audit: (any CallAudit)?

  /// etcd's defaults.
  public init() {}

  /// The largest body of a gateway's request: that of the largest message in base64, and what JSON puts around it.
  public var maxGatewayBodyBytes: Int {
    (maxRequestBytes + ProtocolLimits.messageOverheadBytes) / 3 * 4
      + ProtocolLimits.messageOverheadBytes
  }
}

/// What the services share.
final class APIContext: Sendable {
  let member: Member
  let configuration: APIConfiguration
  let authenticator: Authenticator
  let access: Authorizer
  /// Nil if nobody is told of calls.
  let auditing: CallAuditing?
  let streams = OpenStreams()
  let meters = ServiceCounters()
  /// Snapshots that are being sent.
  let openSnapshots = Atomic<Int>(0)
  /// Calls that stand in line for a lock or an election.
  let waitingCalls = Atomic<Int>(0)
  /// Ranges of at most so many keys are read on the event loop; longer ones on a reader thread.
  static let shortRangeKeys = 1_000

  init(
    member: Member, configuration: APIConfiguration, authenticator: Authenticator,
    rules: (any KeyAuthoritySource)?
  ) {
    self.member = member
    self.configuration = configuration
    self.authenticator = authenticator
    let access = Authorizer(
      member: member, authenticator: authenticator, streams: streams, rules: rules,
      onChange: configuration.onAccessChange)
    self.access = access
    auditing = configuration.audit.map {
      CallAuditing(
        log: $0, access: access, operationsMax: configuration.maxTransactionOperations)
    }
  }

  /// The header of an answer that was true at `revision`.
  func header(_ revision: Revision) -> ResponseHeader {
    ResponseHeader(
      cluster: member.cluster.rawValue, member: member.id.rawValue,
      revision: revision.rawValue, term: member.term.rawValue)
  }

  /// The header of an answer that is true now.
  func header() -> ResponseHeader { header(member.store.currentRevision) }

  /// Proposes a command if the caller may have it carried out, and answers the call when it is applied, or
  /// refused.
  func propose(
    _ command: Command, for call: ServerCall,
    _ answer: @escaping @Sendable (CommandResult) -> Void
  ) {
    let author: CommandAuthor
    do throws(CallStatus) {
      author = try access.author(of: command, for: call)
      // Only now: how many keys there are is not for everybody.
      let keys = try command.checkReads(in: member.store)
      if keys > Self.shortRangeKeys {
        return proposeLong(command, by: author, for: call, keys: keys, answer)
      }
    } catch { return call.finish(error) }
    propose(command, by: author, for: call, answer)
  }

  /// Proposes a command that looks at many keys: reader threads see what there is before, and read afterwards what it reports.
  private func proposeLong(
    _ command: Command, by author: CommandAuthor, for call: ServerCall, keys: Int,
    _ answer: @escaping @Sendable (CommandResult) -> Void
  ) {
    let store = member.store
    let abandonment = Abandonment(of: call)
    let (isLong, isBulk) = (keys > Self.longRangeKeys, keys > Self.bulkRangeKeys)
    onReaderThread(for: call, isLong: isLong, isBulk: isBulk) {
      if abandonment.hasHappened { return }
      let reads: LateReads?
      do {
        _ = try command.checkReads(in: store, mayTakeLong: true)
        reads = try LateReads(of: command, in: store)
      } catch {
        let status = (error as? StoreError).map { CallStatus($0) } ?? error as? CallStatus
        return call.execute { call.finish(status ?? .noMemory) }
      }
      call.execute {
        // It may have waited for minutes: what its client has given up must not undo what the client has done since.
        if call.isFinished { return }
        guard let reads else { return self.propose(command, by: author, for: call, answer) }
        self.propose(reads.command, by: author, for: call) { result in
          self.onReaderThread(for: call, isLong: isLong, isBulk: isBulk, isOwed: true) {
            if abandonment.hasHappened { return }
            do throws(StoreError) {
              let whole = try reads.complete(result, from: store)
              call.execute { answer(whole) }
            } catch { call.execute { call.finish(.answerLost) } }
          }
        }
      }
    }
  }

  private func propose(
    _ command: Command, by author: CommandAuthor, for call: ServerCall,
    _ answer: @escaping @Sendable (CommandResult) -> Void
  ) {
    member.propose(command, by: author, mayTurnHere: call.isAlone) { result, steps in
      call.execute {
        if let steps { self.noteDuration(of: call, steps) }
        switch result {
        case .success(let value): answer(value)
        case .failure(let error): call.finish(CallStatus(error))
        }
      }
    }
  }

  /// Runs `body` on the call's event loop once everything that was acknowledged before is visible.
  func afterReadBarrier(for call: ServerCall, _ body: @escaping @Sendable () -> Void) {
    // A member that needs to ask no other answers without leaving the loop.
    if member.servesReadsAlone { return body() }
    if member.isLearner { return call.finish(.notForLearner) }
    member.linearizableRead { result in
      call.execute {
        switch result {
        case .success: body()
        case .failure(let error):
          self.meters.failedReadIndexes.add()
          if case .timeout = error { self.meters.slowReadIndexes.add() }
          call.finish(CallStatus(error))
        }
      }
    }
  }

  /// Has a call wait that is to be decided by rules whose changes have to be read first.
  func readRules(
    for call: ServerCall, _ status: CallStatus, _ again: @escaping @Sendable () -> Void
  ) {
    onReaderThread(for: call) {
      let isRead = self.access.readRules()
      call.execute { if isRead { again() } else { call.finish(status) } }
    }
  }

  /// Reads of a higher cost wait in a queue of their own. It is twice `shortRangeKeys`, since a read of one key that needs the
  /// engine costs a little more than those.
  static let bulkRangeKeys = 2 * shortRangeKeys
  /// Ranges of more keys take long even on a reader thread: about 50 ms.
  static let longRangeKeys = 100_000

  /// Runs `body` on a reader thread; when too much waits there already, or the server stops before, the call is refused. What
  /// may take longer than others should wait is `isLong`, and thousands of keys or a piece of a stream `isBulk`. What a write did
  /// that is done `isOwed`, however much waits.
  func onReaderThread(
    for call: ServerCall, isLong: Bool = false, isBulk: Bool = false, isOwed: Bool = false,
    _ body: @escaping @Sendable () -> Void
  ) {
    let read: @Sendable () -> Void = {
      // The member ends behind all reads that wait, and they may take minutes.
      if self.streams.isStopping { return call.execute { call.finish(.stopped) } }
      body()
    }
    let isTaken =
      isOwed
      ? member.runOwedRead(read, isLong: isLong, isBulk: isBulk)
      : isLong
        ? member.runLongRead(read) : isBulk ? member.runBulkRead(read) : member.runRead(read)
    if isTaken { return }
    let status = isOwed || streams.isStopping ? CallStatus.stopped : .tooManyRequests
    call.execute { call.finish(status) }
  }

  /// Runs what looks at so many records on a reader thread; false if too much waits there already.
  func runRead(ofRecords count: Int, _ body: @escaping @Sendable () -> Void) -> Bool {
    count > Self.longRangeKeys ? member.runLongRead(body) : member.runBulkRead(body)
  }
}
