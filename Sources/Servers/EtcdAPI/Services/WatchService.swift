internal import KeelsonAccess
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import NIOCore
internal import SwiftProtobuf

/// `etcdserverpb.Watch`.
struct WatchService: Sendable {
  let context: APIContext
  private let loops = PerLoop { WatchLoop($0) }

  func register(in router: inout CallRouter) {
    router.register("/etcdserverpb.Watch/Watch") { call in
      WatchConnection(call, context, loops[call.loop]).start()
    }
  }
}

/// One gRPC stream of watches. It pulls from its `WatchStream` only while the call is writable, so the transport's
/// buffer bounds the cost of a slow client.
private final class WatchConnection: @unchecked Sendable {
  // `@unchecked Sendable`: the mutable state is confined to the call's event loop.
  private let call: ServerCall
  private let context: APIContext
  private let loop: WatchLoop
  /// Looked up once, because a watch outlives its token.
  private let flow: FairQueue.Flow
  private let seesDeferredHistory: Bool
  private var stream: WatchStream?
  private var isReadingHistory = false
  /// Whether the last response was a non-final fragment. Clients join consecutive fragments, so no other response may
  /// come between.
  private var isInFragment = false
  /// Whether a reader thread is encoding the next response, or refreshing RBAC rules for it. No response may overtake
  /// it.
  private var isEncoding = false
  private var ongoingPermissions: [Int64: Authorizer.OngoingPermission] = [:]
  /// The audit event of each active watch.
  private var audited: [Int64: any AuditedResponse] = [:]
  /// The counter of changes to users and roles when the watches were last authorized.
  private var generation: UInt64
  /// Requests that arrived while a response was partly sent or being encoded. Reading is paused, so there are few.
  private var deferred: [Bytes] = []
  /// The maximum size in bytes of the events in one response, if the response may be split.
  private static let responseBytes = 256 * 1024
  /// The retry delay for reading history when the reader queue is full.
  private static let retryDelay = TimeAmount.milliseconds(100)

  init(_ call: ServerCall, _ context: APIContext, _ loop: WatchLoop) {
    self.call = call
    self.loop = loop
    self.context = context
    flow = context.access.flow(of: call)
    seesDeferredHistory = call.seesDeferredHistory
    generation = context.access.generation
  }

  /// The compacted revision, as this client sees it. Reader threads use it too.
  private var compactedRevision: Revision {
    let store = context.member.store
    return seesDeferredHistory ? store.compactedRevision : store.compactedOrDeferredRevision
  }

  func start() {
    guard context.streams.add(call, onAccessChange: { self.pump() }) else { return }
    stream = context.member.watches.openStream(in: loop.group) { self.pump() }
    // The stream retains this object until it is closed, so close it in `onEnd`, which fires however the call ends.
    let onEnd = call.onEnd
    call.onEnd = {
      onEnd?()
      self.close()
    }
    call.onMessage = { self.receive($0) }
    call.onWritable = { self.pump() }
    // Send the headers immediately, as etcd does, so that clients see that the stream is established.
    call.sendHeaders()
  }

  private func close() {
    stream?.close()
    stream = nil
    audited = [:]
  }

  private func receive(_ message: Bytes) {
    call.assertInEventLoop()
    if isInFragment || isEncoding {
      deferred.append(message)
      call.pauseReading()
      return
    }
    guard let request = call.decoded(message, as: Etcdserverpb_WatchRequest.self) else {
      return close()
    }
    let begin = NIODeadline.now()
    switch request.requestUnion {
    case .createRequest(let creation):
      guard create(creation) else {
        deferred.append(message)
        call.pauseReading()
        readRules(through: .zero)
        return
      }
      context.meters.watchControls.observe(since: begin)
    case .cancelRequest(let cancellation):
      cancel(cancellation.watchID)
      context.meters.watchControls.observe(since: begin)
    case .progressRequest: stream?.requestProgress()
    case nil: return
    }
    pump()
  }

  /// Creates a watch. Returns false if the RBAC rules must be refreshed before it can be authorized.
  private func create(_ request: Etcdserverpb_WatchCreateRequest) -> Bool {
    guard let stream else { return true }
    var keys = KeyRange(Bytes(request.key), end: Bytes(request.rangeEnd))
    // As in etcd, an empty key is treated as the smallest key.
    if keys.key.isEmpty { keys.key = [0] }
    let ongoingPermission: Authorizer.OngoingPermission
    // Authorize the normalized range, so that an open-ended range cannot pass as a single key.
    do throws(CallStatus) {
      ongoingPermission = try context.access.allowOngoing(
        .permission(.keys(.watch, keys)), for: call)
    } catch {
      if error == .undecided { return false }
      context.auditing?.begin(watching: keys, call)?.recordResponse(
        error.httpStatus.code, error.message)
      refuse(error.asCancelReason, context.member.store.currentRevision)
      return true
    }
    let auditEvent = context.auditing?.begin(watching: keys, call)
    if let auditEvent, auditEvent.isUnlogged {
      let status = CallAuditing.unlogged
      auditEvent.recordResponse(status.httpStatus.code, status.message)
      refuse(status.asCancelReason, context.member.store.currentRevision)
      return true
    }
    var watch = WatchRequest(keys)
    watch.startRevision = Revision(request.startRevision)
    watch.noPut = request.filters.contains(.noput)
    watch.noDelete = request.filters.contains(.nodelete)
    watch.previous = request.prevKv
    watch.progressNotify = request.progressNotify
    watch.fragment = request.fragment
    watch.watchID = request.watchID
    switch stream.create(watch, oldest: compactedRevision) {
    case .created(let id, let revision):
      ongoingPermissions[id] = ongoingPermission
      auditEvent?.recordResponse(200, "")
      audited[id] = auditEvent
      send(id, revision) { $0.appendBoolField(3, true) }
    case .refused(let reason, let revision):
      auditEvent?.recordResponse(400, reason)
      refuse(reason, revision)
    }
    return true
  }

  /// Responds that a watch could not be created.
  private func refuse(_ reason: String, _ revision: Revision) {
    send(-1, revision) {
      $0.appendBoolField(3, true)
      $0.appendBoolField(4, true)
      $0.appendBytesField(6, Bytes(reason.utf8))
    }
  }

  /// Cancels the watches whose permission was revoked. This runs before any further event is pulled, so no event after
  /// the revocation is delivered.
  private func checkOngoingPermissions() {
    let present = context.access.generation
    if generation == present { return }
    // Sort, so that the order of the responses is deterministic.
    for id in ongoingPermissions.keys.sorted() {
      guard var ongoingPermission = ongoingPermissions[id] else { continue }
      do throws(CallStatus) {
        try context.access.renew(&ongoingPermission, for: call)
        ongoingPermissions[id] = ongoingPermission
      } catch { cancel(id, because: error) }
    }
    generation = present
  }

  /// Cancels a watch that is no longer permitted.
  private func cancel(_ id: Int64, because error: CallStatus) {
    forget(id)
    guard stream?.cancel(id) == true else { return }
    send(id, context.member.store.currentRevision) {
      $0.appendBoolField(4, true)
      $0.appendBytesField(6, Bytes(error.asCancelReason.utf8))
    }
  }

  private func forget(_ id: Int64) {
    ongoingPermissions[id] = nil
    audited[id] = nil
  }

  private func cancel(_ id: Int64) {
    forget(id)
    guard stream?.cancel(id) == true else { return }
    send(id, context.member.store.currentRevision) { $0.appendBoolField(4, true) }
  }

  private func pump() {
    call.assertInEventLoop()
    var isLast = false
    while let stream, !isEncoding, call.isWritable {
      if !isInFragment { checkOngoingPermissions() }
      if !isInFragment, !deferred.isEmpty {
        let messages = deferred
        deferred = []
        for message in messages { receive(message) }
        // Resume reading only after the deferred requests, or later requests would overtake them.
        if deferred.isEmpty { call.resumeReading() }
        continue
      }
      let begin = NIODeadline.now()
      switch stream.next(maxBytes: Self.responseBytes, isLast: &isLast) {
      case .none: return
      case .events(let id, let revision, let events, let isFragment):
        deliver(events, of: id, revision, isFragment: isFragment, since: begin)
        if isLast, deferred.isEmpty { return }
      case .progress(let id, let revision):
        send(id, revision) { _ in }
        context.meters.watchProgress.observe(since: begin)
      case .canceled(let id, let revision, let compactRevision, let reason):
        forget(id)
        // A client resumes at this revision, so it must not be a deferred one.
        let oldest =
          compactRevision > .zero ? max(compactRevision, compactedRevision) : compactRevision
        send(id, revision) {
          $0.appendBoolField(4, true)
          $0.appendVarintField(5, oldest.rawValue)
          $0.appendBytesField(6, Bytes(reason.utf8))
        }
      case .needsHistory:
        readHistory(stream)
        return
      }
    }
  }

  /// Sends events, or cancels their watch if it is no longer authorized for them.
  private func deliver(
    _ events: [WatchEvent], of id: Int64, _ revision: Revision, isFragment: Bool,
    since begin: NIODeadline
  ) {
    // Later fragments have the same revision as the first, which was already authorized.
    if !isInFragment, context.access.isChecking, var ongoingPermission = ongoingPermissions[id] {
      do throws(CallStatus) {
        try context.access.allow(events, by: &ongoingPermission, through: revision, for: call)
      } catch {
        if error != .undecided { return cancel(id, because: error) }
        // Authorize against the current rules, not only those at the events' revision.
        return readRules(through: .zero) {
          self.deliver(events, of: id, revision, isFragment: isFragment, since: begin)
        }
      }
    }
    isInFragment = isFragment
    send(events, of: id, revision, isFragment: isFragment, since: begin)
  }

  /// Refreshes the RBAC rules on a reader thread, and then continues.
  private func readRules(
    through revision: Revision, then body: @escaping @Sendable () -> Void = {}
  ) {
    isEncoding = true
    let isTaken = context.member.runRead {
      let isRead = self.context.access.readRules(through: revision)
      self.call.execute {
        self.isEncoding = false
        if !isRead { return self.call.finish(.undecided) }
        body()
        self.pump()
      }
    }
    if !isTaken { call.finish(.tooManyRequests) }
  }

  /// Sends events. A large batch is encoded on a reader thread, unless its queue is full.
  private func send(
    _ events: [WatchEvent], of id: Int64, _ revision: Revision, isFragment: Bool,
    since begin: NIODeadline
  ) {
    if events.count > APIContext.shortRangeKeys {
      isEncoding = true
      // The reader thread also frees the events, which is slow for a large batch.
      let count = events.count
      let encode: @Sendable () -> Void = {
        let response = self.response(events, of: id, revision, isFragment: isFragment)
        self.call.execute {
          self.isEncoding = false
          self.send(response, count, since: begin)
          self.pump()
        }
      }
      if context.encode(records: count, for: call, of: flow, encode) { return }
      isEncoding = false
    }
    send(response(events, of: id, revision, isFragment: isFragment), events.count, since: begin)
  }

  private enum Response: Sendable {
    case whole(Bytes)
    /// A large response, whose events all slow clients share.
    case streamed(StreamedEvents)
  }

  private func send(_ response: Response, _ count: Int, since begin: NIODeadline) {
    switch response {
    case .whole(let bytes): call.send(bytes)
    case .streamed(let message): call.send(message)
    }
    note(count, since: begin)
  }

  private func response(
    _ events: [WatchEvent], of id: Int64, _ revision: Revision, isFragment: Bool
  ) -> Response {
    let shown = withoutCompacted(events)
    let length = StreamedEvents.length(of: shown)
    if length > TransportLimits.wholeResponseBytes {
      let head = response(id, revision) { $0.appendBoolField(7, isFragment) }
      return .streamed(
        StreamedEvents(shown, head: head, length: length, offload: context.release))
    }
    func write() -> Bytes {
      self.response(id, revision) { writer in
        writer.reserve(length + 2)
        writer.appendBoolField(7, isFragment)
        for event in shown { StreamedEvents.append(event, to: &writer) }
      }
    }
    // Only single events use the event loop's response cache, because batches may be encoded on a reader thread.
    guard shown.count == 1, !isFragment, let only = shown.first else { return .whole(write()) }
    call.assertInEventLoop()
    let key = WatchLoop.Key(
      header: context.header(revision), watchID: id, event: only.revision,
      hasPrevious: only.previous != nil)
    return .whole(loop.response(key, write))
  }

  private func note(_ events: Int, since begin: NIODeadline) {
    let duration = (NIODeadline.now() - begin).nanoseconds
    context.meters.watchEvents.observe(nanoseconds: duration)
    context.meters.watchEventsEach.observe(nanoseconds: duration / Int64(max(1, events)))
  }

  /// Removes compacted previous values from events, so that all members send the same, whenever they discard them.
  private func withoutCompacted(_ events: [WatchEvent]) -> [WatchEvent] {
    guard events.contains(where: { $0.previous != nil }) else { return events }
    let floor = compactedRevision
    guard let first = events.first, first.revision.main <= floor else { return events }
    return events.map { event in
      event.revision.main > floor ? event : event.withoutPrevious
    }
  }

  /// Reads missed events on a reader thread, moving to the queue for slow reads if the read turns out to be expensive.
  private func readHistory(_ stream: WatchStream, mayTakeLong: Bool = false) {
    if isReadingHistory { return }
    isReadingHistory = true
    let call = call
    let read: @Sendable () -> Void = {
      let isDone = stream.readHistory(mayTakeLong: mayTakeLong, within: self.context.member.memory)
      call.execute {
        self.isReadingHistory = false
        if isDone { self.pump() } else { self.readHistory(stream, mayTakeLong: true) }
      }
    }
    let isTaken = context.member.readers.run(in: mayTakeLong ? .long : .bulk, of: flow, read)
    if isTaken { return }
    // The reader queue is full. Retry later instead of making the client reconnect.
    call.eventLoop?.scheduleTask(in: Self.retryDelay) { [weak self] in
      self?.isReadingHistory = false
      self?.pump()
    }
  }

  /// Sends an `etcdserverpb.WatchResponse`. `body` writes the fields that follow the watch ID.
  private func send(_ id: Int64, _ revision: Revision, _ body: (inout ByteWriter) -> Void) {
    call.send(response(id, revision, body))
  }

  private func response(
    _ id: Int64, _ revision: Revision, _ body: (inout ByteWriter) -> Void
  ) -> Bytes {
    let header = context.header(revision)
    var writer = ByteWriter(capacity: 128)
    header.append(to: &writer)
    writer.appendVarintField(2, id)
    body(&writer)
    return writer.bytes
  }
}

extension CallStatus {
  /// The status in grpc-go's format, which etcd uses as a watch's cancel reason.
  fileprivate var asCancelReason: String {
    let name =
      switch code {
      case .permissionDenied: "PermissionDenied"
      case .unauthenticated: "Unauthenticated"
      case .invalidArgument: "InvalidArgument"
      default: "Unknown"
      }
    return "rpc error: code = \(name) desc = \(message)"
  }
}
