internal import APIMachinery
internal import Authorization
internal import Encoding
internal import Environment
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Requests
internal import Serialization

/// One request on its way to its answer.
///
/// Used on the connection's event loop, or by the one reader thread that the request was handed to.
final class KubernetesCall: @unchecked Sendable {
  let context: KubernetesContext
  let request: HTTPRequest
  /// What its header fields say.
  let fields: ParsedHeaders
  let client: ConnectionIdentity
  let responder: HTTPResponder
  let query: QueryParameters
  /// The form of the answer, once it is known.
  var form = ResponseFormat(.json) { didSet { hasFormat = true } }
  private(set) var hasFormat = false
  /// The kinds that are served, as of the request.
  var served = ResourceTableCache.Version.kubernetes
  /// What the client is told of the resource, whatever becomes of the request.
  var deprecation: String?
  /// When the request came, and what it is about, for the metrics.
  private let arrival: MonotonicTime
  var subject: RequestSubject?
  /// Whether no answer has begun yet.
  private var isInFlight = true
  /// What was waited for.
  let times = RequestTimes()
  var authorization = AuthorizationState()
  /// Where a list may go on whose revision is gone.
  var restart: ContinueToken?
  /// What the audit log is told; nil if there is none.
  let audit: AuditedRequest?

  /// The kinds that are served, as of the request.
  var kinds: ResourceTable { served.table }

  /// Bodies beyond this length take many times as long as that of a pod.
  private static let bulkBytes = 65_536

  init(_ context: KubernetesContext, _ request: HTTPRequest, _ responder: HTTPResponder) {
    self.context = context
    self.request = request
    self.responder = responder
    query = QueryParameters(request.query ?? "")
    arrival = context.metrics.now
    context.metrics.inflight.begin(method: request.method)
    client = ConnectionIdentity.at(request.peer)
    fields = client.fields(of: request.headers)
    let id = RequestIdentifier.of(requested: fields.identifier)
    // With those that each answer has besides.
    responder.commonHeaders = Headers(RequestIdentifier.header, id, reserving: 256)
    audit = context.auditLog.map { [query] in AuditedRequest(id, request, query, in: $0) }
  }

  deinit { endInFlight() }

  /// Traps in debug builds if the caller is not on the connection's event loop.
  func assertOnLoop() {
    assert(responder.loop.isCurrent, "a request for \(request.path) left its event loop")
  }

  /// Begins an answer that is sent in pieces.
  func begin(_ headers: Headers) {
    assertOnLoop()
    count(200, after: nanoseconds)
    responder.begin(status: 200, headers: headers)
  }

  /// Counts the request as answered.
  private func count(_ status: Int, after nanoseconds: Int64) {
    endInFlight()
    audit?.recordResponse(status)
    context.metrics.note(
      request, subject, code: status, nanoseconds: nanoseconds,
      ofWebhooks: times[.webhooks])
  }

  /// Takes note of an answer that is about to go out as a whole.
  func recordResponse(_ status: Int) {
    let nanoseconds = nanoseconds
    count(status, after: nanoseconds)
    logIfSlow(after: nanoseconds)
  }

  /// The time since the request came.
  private var nanoseconds: Int64 { context.metrics.nanoseconds(since: arrival) }

  private func endInFlight() {
    if isInFlight { context.metrics.inflight.end(method: request.method) }
    isInFlight = false
  }

  /// Tells the log if the request has taken long, now that the last of its answer is about to go out.
  func logIfSlow() { logIfSlow(after: nanoseconds) }

  private func logIfSlow(after nanoseconds: Int64) {
    guard context.slowRequests.includes(nanoseconds: nanoseconds, times) else { return }
    context.slowRequests.note(
      .init(
        verb: RequestMetrics.verb(of: request, subject?.verb),
        resource: subject?.resource.name ?? "",
        target: request.path + (request.query.map { "?\($0)" } ?? ""), user: sender.name,
        remoteAddress: request.peer.remoteAddress), nanoseconds: nanoseconds, times)
  }

  /// Does something, and refuses the request if that fails.
  func rejectingErrors(_ body: () throws(APIError) -> Void) {
    do throws(APIError) { try body() } catch { reject(error) }
  }

  // MARK: Order

  /// Runs `body` on the event loop once everything that was acknowledged before the request is visible here, if the
  /// requester may still have it done by then.
  func afterReadBarrier(_ body: @escaping @Sendable () -> Void) {
    if context.member.servesReadsLocally { return responder.perform(body) }
    let startTime = RequestTimes.now
    context.member.linearizableRead { result in
      let revision = self.context.member.store.currentRevision
      self.responder.execute {
        self.times.add(.majority, since: startTime)
        switch result {
        case .success: self.reauthorize(through: revision, then: body)
        case .failure(.tooManyRequests): self.reject(.tooManyRequests)
        case .failure(.stopped): self.reject(.stopping)
        case .failure(let error):
          self.reject(.unavailable("this member cannot tell whether it is up to date: \(error)"))
        }
      }
    }
  }

  /// Runs `body` on the event loop once the store has reached a revision, which a client may know from another member.
  /// A revision that nobody has reached is for `body` to refuse.
  func afterReaching(_ revision: Revision, _ body: @escaping @Sendable () -> Void) {
    if context.member.store.currentRevision >= revision { return responder.perform(body) }
    afterReadBarrier(body)
  }

  /// Where work on the request's body waits for a thread.
  var readerLane: ReaderScheduler.Lane { request.body.count > Self.bulkBytes ? .bulk : .single }

  /// Runs `body` on a thread that may wait for the engine; when too much waits there already, the request is refused.
  /// - Parameter lane: nil: the one for the request's body.
  func onReaderThread(
    in lane: ReaderScheduler.Lane? = nil, isLong: Bool = false,
    _ body: @escaping @Sendable () -> Void
  ) {
    let startTime = RequestTimes.now
    let isAccepted = context.readers.run(in: lane ?? readerLane, isLong: isLong) {
      self.times.add(.queue, since: startTime)
      // A server that stops waits for all that is in the queue.
      self.context.streams.isClosed ? self.reject(.stopping) : body()
    }
    if !isAccepted { reject(.tooManyRequests) }
  }

  /// What the request wants, by its method and its path alone.
  var attributes: RequestAttributes {
    RequestAttributes(method: request.method, path: request.path, query)
  }
}

extension KubernetesCall {
  /// Where changes for this request are worked on.
  var threads: ObjectTransaction.Threads {
    ObjectTransaction.Threads(
      execute: { [responder] in responder.execute($0) },
      read: { [readers = context.readers, readerLane] in readers.run(in: readerLane, $0) })
  }
}

extension RecordConverter {
  init?(_ type: ResourceType, version: String, for call: KubernetesCall) {
    guard let conversion = RecordConversion(type, version: version, in: call.kinds) else {
      return nil
    }
    self.init(
      conversion: conversion, readers: call.context.readers, webhooks: call.context.readWebhooks)
  }
}
