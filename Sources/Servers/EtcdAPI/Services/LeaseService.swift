internal import KeelsonAccess
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import SwiftProtobuf

/// `etcdserverpb.Lease`.
struct LeaseService: Sendable {
  let context: APIContext

  init(context: APIContext) {
    self.context = context
  }

  func register(in router: inout CallRouter) {
    router.unary("/etcdserverpb.Lease/LeaseGrant", grant)
    router.unary("/etcdserverpb.Lease/LeaseRevoke", revoke)
    router.unary("/etcdserverpb.Lease/LeaseTimeToLive", timeToLive)
    router.unary("/etcdserverpb.Lease/LeaseLeases", leases)
    router.register("/etcdserverpb.Lease/LeaseKeepAlive") { call in
      KeepAliveStream(call, context).start()
    }
  }

  private func grant(_ request: Etcdserverpb_LeaseGrantRequest, _ call: ServerCall) {
    if request.ttl > StoreLimits.leaseSeconds { return call.finish(.leaseTimeTooLong) }
    let lease = request.id == 0 ? context.member.makeLeaseID() : LeaseID(request.id)
    let seconds = max(request.ttl, context.configuration.minimumLeaseSeconds)
    context.propose(.store(.grantLease(lease, seconds: seconds)), for: call) { result in
      guard case .store(.leaseGranted(let lease, let seconds, let revision)) = result else {
        return call.finish(.mismatched(result))
      }
      context.meters.leasesGranted.add()
      let nanoseconds = seconds.multipliedReportingOverflow(by: 1_000_000_000)
      context.meters.leaseTimes.observe(
        nanoseconds: nanoseconds.overflow ? .max : nanoseconds.partialValue)
      call.respond(
        Etcdserverpb_LeaseGrantResponse.with {
          $0.header = context.header(revision).message
          $0.id = lease.rawValue
          $0.ttl = seconds
        })
    }
  }

  private func revoke(_ request: Etcdserverpb_LeaseRevokeRequest, _ call: ServerCall) {
    context.propose(.store(.revokeLease(LeaseID(request.id))), for: call) { result in
      guard case .store(.leaseRevoked(let revision)) = result else {
        return call.finish(.mismatched(result))
      }
      context.meters.leasesRevoked.add()
      call.respond(
        Etcdserverpb_LeaseRevokeResponse.with { $0.header = context.header(revision).message })
    }
  }

  private func timeToLive(_ request: Etcdserverpb_LeaseTimeToLiveRequest, _ call: ServerCall) {
    let lease = LeaseID(request.id)
    let subject: Subject?
    do throws(CallStatus) {
      try context.access.check(.login, for: call)
      // The TTL alone reveals nothing about the lease's keys, so it needs no key permissions.
      subject = request.keys ? try context.subject(of: call) : nil
    } catch { return call.finish(error) }
    guard request.keys, !context.member.isLearner else {
      return timeToLive(of: lease, withKeys: request.keys, for: subject, call)
    }
    // The TTL comes from the leader, but the keys are read locally, so they need a read barrier.
    context.afterReadBarrier(for: call) {
      timeToLive(of: lease, withKeys: true, for: subject, call)
    }
  }

  private func timeToLive(
    of lease: LeaseID, withKeys: Bool, for subject: Subject?, _ call: ServerCall
  ) {
    context.member.leaseTimeToLive(lease) { result in
      switch result {
      case .success(let status) where withKeys:
        list(call) {
          context.member.store.hasKeys(of: lease, moreThan: APIContext.longRangeKeys)
        } check: { () throws(AccessError) in
          try subject?.checkReads(of: lease, in: context.member.store)
        } content: { response in
          let store = context.member.store
          let add: (Bytes) -> Bool = { key in response.append { $0.appendBytesField(5, key) } }
          response.append { status.append(lease, to: &$0) }
          // Scan many keys incrementally, so that other requests are not blocked.
          return store.hasKeys(of: lease, moreThan: APIContext.shortRangeKeys)
            ? store.everyKey(of: lease, satisfies: add) : store.keys(of: lease).allSatisfy(add)
        }
      case .success(let status): respond(lease, status, call)
      // As in etcd, an unknown lease is not an error, but has a TTL of -1.
      case .failure(.store(.leaseNotFound)):
        respond(lease, LeaseStatus(grantedSeconds: 0, remainingSeconds: -1), call)
      case .failure(let error): call.execute { call.finish(CallStatus(error)) }
      }
    }
  }

  /// Sends a `LeaseTimeToLiveResponse` without keys. Thread-safe.
  private func respond(_ lease: LeaseID, _ status: LeaseStatus, _ call: ServerCall) {
    let header = context.header()
    var writer = ByteWriter(capacity: header.fieldSize + 32)
    header.append(to: &writer)
    status.append(lease, to: &writer)
    let message = writer.bytes
    call.execute { call.finish(message) }
  }

  private func leases(_ request: Etcdserverpb_LeaseLeasesRequest, _ call: ServerCall) {
    context.member.leases { result in
      call.execute {
        let subject: Subject?
        let leases: [LeaseID]
        do throws(CallStatus) {
          subject = try context.subject(of: call)
          do throws(ProposalError) { leases = try result.get() } catch { throw CallStatus(error) }
        } catch { return call.finish(error) }
        list(call) {
          subject != nil || leases.count > APIContext.longRangeKeys
        } check: {
          () throws(AccessError) in
          try subject?.checkReads(of: leases, in: context.member.store)
        } content: { response in
          leases.allSatisfy { lease in
            response.append {
              let id = UInt64(bitPattern: lease.rawValue)
              $0.appendLengthDelimited(2, length: 1 + ByteWriter.varintLength(id))
              $0.appendVarintField(1, id)
            }
          }
        }
      }
    }
  }

  /// Authorizes and builds a potentially very large list on a reader thread, and responds with it.
  /// - Parameter content: appends the items, and returns false if the memory limit is reached.
  private func list(
    _ call: ServerCall, isLong: @escaping @Sendable () -> Bool,
    check: @escaping @Sendable () throws(AccessError) -> Void,
    content: @escaping @Sendable (LeaseListResponse) -> Bool
  ) {
    let make: @Sendable () -> Void = {
      do throws(AccessError) { try check() } catch {
        return call.execute { call.finish(CallStatus(error)) }
      }
      let response = LeaseListResponse(context.member.memory)
      let isWhole =
        response.append { context.header().append(to: &$0) } && content(response) && response.end()
      let isLongInOnePiece =
        !call.streamsLargeMessages && response.count > TransportLimits.wholeResponseBytes
      if !isWhole || isLongInOnePiece && !call.hasRoom(forBufferedResponse: response.count) {
        return call.execute { call.finish(.noMemory) }
      }
      call.execute { call.finish(response) }
    }
    context.onReaderThread(for: call) {
      if isLong() { context.onReaderThread(for: call, isLong: true, make) } else { make() }
    }
  }
}

extension LeaseStatus {
  /// Appends the fields of a `LeaseTimeToLiveResponse` besides header and keys.
  fileprivate func append(_ lease: LeaseID, to writer: inout ByteWriter) {
    writer.appendVarintField(2, lease.rawValue)
    writer.appendVarintField(3, remainingSeconds)
    writer.appendVarintField(4, grantedSeconds)
  }
}

extension Store {
  fileprivate func hasKeys(of lease: LeaseID, moreThan most: Int) -> Bool {
    var count = 0
    return !everyKey(of: lease) { _ in
      count += 1
      return count <= most
    }
  }
}

extension APIContext {
  /// Returns the call's subject, or nil if no authorization applies.
  fileprivate func subject(of call: ServerCall) throws(CallStatus) -> Subject? {
    access.isChecking ? try access.subject(of: call) : nil
  }
}

/// A response that lists leases or their keys, in chunks that are released once they are sent. Unlike a range
/// response, it copies its data.
///
/// `@unchecked Sendable`: created on one thread, and then confined to its call's event loop.
final class LeaseListResponse: StreamedMessage, @unchecked Sendable {
  private static let pieceBytes = 65_536

  private(set) var count = 0
  private var writer = ByteWriter()
  /// The encoded chunks, in reverse order once `end` has been called.
  private var pieces: [Bytes] = []
  private var offset = 0
  private let memory: MemoryReservation

  init(_ budget: MemoryBudget) { memory = MemoryReservation(for: .response, in: budget) }

  /// Appends a small item. Returns false if the memory limit is reached.
  @discardableResult
  func append(_ body: (inout ByteWriter) -> Void) -> Bool {
    body(&writer)
    return writer.count < Self.pieceBytes || endPiece()
  }

  /// Finishes the response, so that it can be read. Returns false if the memory limit is reached.
  func end() -> Bool {
    defer { pieces.reverse() }
    return endPiece()
  }

  private func endPiece() -> Bool {
    let missing = count + writer.count - MemoryLimits.unreservedBytes - memory.bytes
    guard memory.grow(by: max(0, missing)) else { return false }
    count += writer.count
    pieces.append(writer.bytes)
    writer = ByteWriter()
    return true
  }

  func read(into output: inout MessageWriter) {
    while output.remaining > 0, let piece = pieces.last {
      let taken = min(output.remaining, piece.count - offset)
      unsafe piece.withUnsafeBytes {
        unsafe output.append(UnsafeRawBufferPointer(rebasing: $0[offset..<offset + taken]))
      }
      offset += taken
      if offset < piece.count { return }
      pieces.removeLast()
      offset = 0
    }
  }
}

/// One keep-alive stream. Each request is a renewal, and responses are sent in the order in which the renewals take
/// effect.
private final class KeepAliveStream: @unchecked Sendable {
  // `@unchecked Sendable`: confined to the call's event loop.
  private let call: ServerCall
  private let context: APIContext
  private var pending = 0
  private var hasEnded = false
  /// Whether a renewal is being authorized on a reader thread, which blocks later ones.
  private var isAuthorizing = false

  init(_ call: ServerCall, _ context: APIContext) {
    self.call = call
    self.context = context
  }

  func start() {
    guard context.streams.add(call) else { return }
    call.onMessage = { self.renew($0) }
    call.onHalfClose = {
      self.hasEnded = true
      self.finishIfDone()
    }
  }

  private func renew(_ message: Bytes) {
    call.assertInEventLoop()
    guard let id = lease(in: message) else { return }
    do throws(CallStatus) {
      if let subject = try context.subject(of: call) {
        let lease = LeaseID(id)
        let most = APIContext.shortRangeKeys
        guard try subject.canRenew(lease, in: context.member.store, atMost: most) else {
          return authorizeOnReaderThread(message, lease, subject)
        }
      }
    } catch { return refuse(message, error) }
    renew(id)
  }

  private func refuse(_ message: Bytes, _ status: CallStatus) {
    if status == .undecided { postpone(message, status) } else { call.finish(status) }
  }

  /// Authorizes the renewal of another user's lease with many keys on a reader thread. It uses the queue for slow reads
  /// only for very many keys, because leases may expire while the stream waits.
  private func authorizeOnReaderThread(
    _ message: Bytes, _ lease: LeaseID, _ subject: Subject, isLong: Bool = false
  ) {
    pending += 1
    isAuthorizing = true
    call.pauseReading()
    context.onReaderThread(for: call, isLong: isLong) { [self] in
      var refusal: CallStatus?
      var isDecided = true
      do throws(CallStatus) {
        isDecided = try subject.canRenew(
          lease, in: context.member.store, atMost: isLong ? .max : APIContext.longRangeKeys)
      } catch { refusal = error }
      call.execute { [refusal, isDecided] in
        self.pending -= 1
        self.isAuthorizing = false
        if let refusal { return self.refuse(message, refusal) }
        if !isDecided { return self.authorizeOnReaderThread(message, lease, subject, isLong: true) }
        self.renew(lease.rawValue)
        self.resumeIfPossible()
        self.finishIfDone()
      }
    }
  }

  private func renew(_ id: Int64) {
    if pending == 0 {
      switch context.member.renewLeaseLocally(LeaseID(id)) {
      case .renewed(let seconds):
        context.meters.leasesRenewed.add()
        return respond(id, seconds: seconds)
      case .notFound: return respond(id, seconds: 0)
      case .needsReplica: break
      }
    }
    pending += 1
    if pending >= EtcdLimits.renewalsUnderWay { call.pauseReading() }
    context.member.renewLease(LeaseID(id)) { result in
      self.call.execute { self.renewed(id, result) }
    }
  }

  /// Retries a renewal after the RBAC rules have been refreshed.
  private func postpone(_ message: Bytes, _ status: CallStatus) {
    pending += 1
    isAuthorizing = true
    call.pauseReading()
    context.readRules(for: call, status) {
      self.pending -= 1
      self.isAuthorizing = false
      self.renew(message)
      self.resumeIfPossible()
      self.finishIfDone()
    }
  }

  /// Resumes reading, unless an authorization is pending or too many renewals are in flight.
  private func resumeIfPossible() {
    if !isAuthorizing, pending < EtcdLimits.renewalsUnderWay { call.resumeReading() }
  }

  /// Decodes a `LeaseKeepAliveRequest`, with a fast path for the usual single field.
  private func lease(in message: Bytes) -> Int64? {
    var reader = ByteReader(message)
    if let tag = try? reader.readTag(), tag == (1, 0), let id = try? reader.readVarint(),
      reader.isAtEnd
    {
      return Int64(bitPattern: id)
    }
    return call.decoded(message, as: Etcdserverpb_LeaseKeepAliveRequest.self)?.id
  }

  private func renewed(_ id: Int64, _ result: Result<Int64, ProposalError>) {
    call.assertInEventLoop()
    pending -= 1
    resumeIfPossible()
    switch result {
    case .success(let seconds):
      context.meters.leasesRenewed.add()
      respond(id, seconds: seconds)
    // As in etcd, an unknown lease is not an error on this stream, but has a TTL of 0.
    case .failure(.store(.leaseNotFound)): respond(id, seconds: 0)
    case .failure(let error): call.finish(CallStatus(error))
    }
    finishIfDone()
  }

  private func respond(_ id: Int64, seconds: Int64) {
    let header = context.header()
    let result = RenewalResult(lease: id, seconds: seconds)
    call.send(Bytes.message(count: result.length(header)) { result.append(header, to: &$0) })
  }

  private func finishIfDone() {
    if hasEnded && pending == 0 { call.finish() }
  }
}

extension Subject {
  /// Returns true if the caller may renew a lease, and throws if not. Returns false if more than `most` keys need
  /// checking.
  fileprivate func canRenew(
    _ lease: LeaseID, in store: Store, atMost most: Int
  ) throws(CallStatus) -> Bool {
    do throws(AccessError) {
      return try checkWrites(of: lease, in: store, atMost: most)
    } catch { throw CallStatus(error) }
  }
}
