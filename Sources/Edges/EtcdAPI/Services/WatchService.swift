internal import Access
internal import EtcdProtocol
internal import HTTPTransport
internal import MVCC
internal import Member
internal import NIOCore
internal import Primitives
internal import SwiftProtobuf
internal import Telemetry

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

/// One gRPC stream of watches: pulls from its `WatchStream` whenever there is something to say and the client
/// takes it, so that what a slow client costs is bounded by the transport's buffer.
private final class WatchConnection: @unchecked Sendable {
  // Used on the call's event loop only.
  private let call: ServerCall
  private let context: APIContext
  private let loop: WatchLoop
  private var stream: WatchStream?
  private var isReadingHistory = false
  /// Whether the response that was sent last is to be continued. Clients join fragments that follow each other,
  /// so no other answer may come between.
  private var isInFragment = false
  /// Whether a reader thread writes the next response down, or reads what decides about it. Nothing may overtake it.
  private var isEncoding = false
  /// What each watch was permitted, for as long as it lasts.
  private var ongoingPermissions: [Int64: Authorizer.OngoingPermission] = [:]
  /// What the audit log is told of each watch, for as long as it lasts.
  private var audited: [Int64: any AuditedAnswer] = [:]
  /// The state of users and roles that the watches were last checked against.
  private var generation: UInt64
  /// Requests that arrived meanwhile; reading is paused, so they are few.
  private var deferred: [Bytes] = []
  /// Bytes of events in a response that may be split.
  private static let responseBytes = 256 * 1024
  /// The wait before history is asked for again, when too many reads wait already.
  private static let retryDelay = TimeAmount.milliseconds(100)

  init(_ call: ServerCall, _ context: APIContext, _ loop: WatchLoop) {
    self.call = call
    self.loop = loop
    self.context = context
    generation = context.access.generation
  }

  func start() {
    guard context.streams.add(call, onAccessChange: { self.pump() }) else { return }
    stream = context.member.watches.openStream(in: loop.group) { self.pump() }
    // The stream holds this until it is closed. However the call ends, that is told.
    let onEnd = call.onEnd
    call.onEnd = {
      onEnd?()
      self.close()
    }
    call.onMessage = { self.receive($0) }
    call.onWritable = { self.pump() }
    // Clients see at once that the stream stands, as with etcd.
    call.sendHeaders()
  }

  private func close() {
    stream?.close()
    stream = nil
    audited = [:]
  }

  private func receive(_ message: Bytes) {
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

  /// - Returns: false if it cannot be told yet whether the watch is allowed.
  private func create(_ request: Etcdserverpb_WatchCreateRequest) -> Bool {
    guard let stream else { return true }
    var keys = KeyRange(Bytes(request.key), end: Bytes(request.rangeEnd))
    // An empty key with an end means "from the first key on", as etcd reads it.
    if keys.key.isEmpty { keys.key = [0] }
    let ongoingPermission: Authorizer.OngoingPermission
    // The range as it is watched: an open end must not pass for a single key.
    do throws(CallStatus) {
      ongoingPermission = try context.access.allowOngoing(
        .permission(.keys(.watch, keys)), for: call)
    } catch {
      if error == .undecided { return false }
      context.auditing?.begin(watching: keys, call)?.answer(error.httpStatus.code, error.message)
      refuse(error.asCancelReason, context.member.store.currentRevision)
      return true
    }
    let answer = context.auditing?.begin(watching: keys, call)
    var watch = WatchRequest(keys)
    watch.startRevision = Revision(request.startRevision)
    watch.noPut = request.filters.contains(.noput)
    watch.noDelete = request.filters.contains(.nodelete)
    watch.previous = request.prevKv
    watch.progressNotify = request.progressNotify
    watch.fragment = request.fragment
    watch.watchID = request.watchID
    switch stream.create(watch) {
    case .created(let id, let revision):
      ongoingPermissions[id] = ongoingPermission
      answer?.answer(200, "")
      audited[id] = answer
      send(id, revision) { $0.appendBoolField(3, true) }
    case .refused(let reason, let revision):
      answer?.answer(400, reason)
      refuse(reason, revision)
    }
    return true
  }

  /// Answers a creation that failed.
  private func refuse(_ reason: String, _ revision: Revision) {
    send(-1, revision) {
      $0.appendBoolField(3, true)
      $0.appendBoolField(4, true)
      $0.appendBytesField(6, Bytes(reason.utf8))
    }
  }

  /// Cancels the watches that are no longer permitted. Nothing is pulled between a change of users and roles and
  /// this, so no event that follows the change reaches who may not see it.
  private func checkOngoingPermissions() {
    let present = context.access.generation
    if generation == present { return }
    // In order, so that what the client is told does not depend on a hash.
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
    var isLast = false
    while let stream, !isEncoding, call.isWritable {
      if !isInFragment { checkOngoingPermissions() }
      if !isInFragment, !deferred.isEmpty {
        let messages = deferred
        deferred = []
        for message in messages { receive(message) }
        // Not before, or what the client sent later would overtake them.
        if deferred.isEmpty { call.resumeReading() }
        continue
      }
      let begin = NIODeadline.now()
      switch stream.next(maxBytes: Self.responseBytes, isLast: &isLast) {
      case .none: return
      case .events(let id, let revision, let events, let isFragment):
        tell(events, of: id, revision, isFragment: isFragment, since: begin)
        if isLast, deferred.isEmpty { return }
      case .progress(let id, let revision):
        send(id, revision) { _ in }
        context.meters.watchProgress.observe(since: begin)
      case .canceled(let id, let revision, let compactRevision, let reason):
        forget(id)
        send(id, revision) {
          $0.appendBoolField(4, true)
          $0.appendVarintField(5, compactRevision.rawValue)
          $0.appendBytesField(6, Bytes(reason.utf8))
        }
      case .needsHistory:
        readHistory(stream)
        return
      }
    }
  }

  /// Sends events, unless their watch may not have them by what is in the store by then.
  private func tell(
    _ events: [WatchEvent], of id: Int64, _ revision: Revision, isFragment: Bool,
    since begin: NIODeadline
  ) {
    // What follows a fragment is of the same revision.
    if !isInFragment, context.access.isChecking, var ongoingPermission = ongoingPermissions[id] {
      do throws(CallStatus) {
        try context.access.allow(events, by: &ongoingPermission, through: revision, for: call)
      } catch {
        if error != .undecided { return cancel(id, because: error) }
        // Who calls is held to the present rules, and not only to those as of the events.
        return readRules(through: .zero) {
          self.tell(events, of: id, revision, isFragment: isFragment, since: begin)
        }
      }
    }
    isInFragment = isFragment
    send(events, of: id, revision, isFragment: isFragment, since: begin)
  }

  /// Has the rules read that decide about watches, and goes on after that.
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

  /// Sends events; a reader thread looks through many of them, unless too much waits for one.
  private func send(
    _ events: [WatchEvent], of id: Int64, _ revision: Revision, isFragment: Bool,
    since begin: NIODeadline
  ) {
    if events.count > APIContext.shortRangeKeys {
      isEncoding = true
      // The reader thread lets go of the events, which takes long as well.
      let count = events.count
      let encode: @Sendable () -> Void = {
        let response = self.response(events, of: id, revision, isFragment: isFragment)
        self.call.execute {
          self.isEncoding = false
          self.send(response, count, since: begin)
          self.pump()
        }
      }
      if context.runRead(ofRecords: count, encode) { return }
      isEncoding = false
    }
    send(response(events, of: id, revision, isFragment: isFragment), events.count, since: begin)
  }

  /// A response with events.
  private enum Response: Sendable {
    case whole(Bytes)
    /// A long one: however many clients have yet to read it, its events are in memory once.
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
    if length > TransportLimits.wholeAnswerBytes {
      let head = response(id, revision) { $0.appendBoolField(7, isFragment) }
      return .streamed(
        StreamedEvents(shown, head: head, length: length, elsewhere: context.runRead))
    }
    func write() -> Bytes {
      self.response(id, revision) { writer in
        writer.reserve(length + 2)
        writer.appendBoolField(7, isFragment)
        for event in shown { StreamedEvents.append(event, to: &writer) }
      }
    }
    // More than one may be written down on a reader thread.
    guard shown.count == 1, !isFragment, let only = shown.first else { return .whole(write()) }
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

  /// Events without previous versions that are compacted: how long the store still has them differs from member to
  /// member.
  private func withoutCompacted(_ events: [WatchEvent]) -> [WatchEvent] {
    guard events.contains(where: { $0.previous != nil }) else { return events }
    let floor = context.member.store.compactedRevision
    guard let first = events.first, first.revision.main <= floor else { return events }
    return events.map { event in
      event.revision.main > floor ? event : WatchEvent(record: event.record, previous: nil)
    }
  }

  /// Has a reader thread read what the watches missed: one of those for what takes seconds, if it turns out to be that.
  private func readHistory(_ stream: WatchStream, mayTakeLong: Bool = false) {
    if isReadingHistory { return }
    isReadingHistory = true
    let call = call
    let read: @Sendable () -> Void = {
      let isDone = stream.readHistory(mayTakeLong: mayTakeLong)
      call.execute {
        self.isReadingHistory = false
        if isDone { self.pump() } else { self.readHistory(stream, mayTakeLong: true) }
      }
    }
    let isTaken =
      mayTakeLong ? context.member.runLongRead(read) : context.member.runBulkRead(read)
    if isTaken { return }
    // Very many streams want to read: this one waits, rather than make its client begin anew.
    call.eventLoop?.scheduleTask(in: Self.retryDelay) { [weak self] in
      self?.isReadingHistory = false
      self?.pump()
    }
  }

  /// Sends an `etcdserverpb.WatchResponse` whose fields after the identifier `body` writes.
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
  /// The status as grpc-go prints it, which is how etcd tells why it refuses a watch.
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
