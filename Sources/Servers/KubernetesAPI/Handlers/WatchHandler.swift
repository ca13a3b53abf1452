internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests

/// Serves `watch`: the initial objects, if requested, and then each change.
///
/// Nothing is written while the connection is not writable. The watch then falls behind, at no cost to the store, and
/// catches up later.
///
/// `@unchecked Sendable`: confined to the connection's event loop, except while it waits for a reader thread to list,
/// read history or encode.
final class WatchHandler: @unchecked Sendable {
  let call: KubernetesCall
  let context: ReadContext
  /// The resource as it was defined when the watch started.
  let type: ResourceType
  let options: ListOptions
  let query: ListQuery
  var changes: WatchEventEncoder
  let converter: RecordConverter?
  var stream: WatchStream?
  /// The revision up to which all events have been read from the watch stream.
  var revision = Revision.zero
  /// The events up to `revision` that a resumed watch has missed. They are sent first.
  var backlog: [WatchEvent] = []
  /// The stored size of the events that were encoded since the watch was last up to date.
  var burstBytes = 0
  private var isReading = false
  private var isPumping = false
  /// Whether an event batch awaits authorization, conversion or encoding. A reader thread may own `changes` meanwhile.
  var isEncoding = false
  /// Whether the batch waits for a conversion webhook, which `end` does not wait for.
  var isConverting = false
  /// Whether the watch ends once the current batch is written.
  var endsAfterBatch = false
  /// Whether the last batch was part of a transaction, with more to follow.
  var isFragment = false
  /// Whether only some of the initial events, or of a transaction's events, were sent. A client that resumed from the last
  /// one would miss the rest.
  var isIncomplete = false
  /// Whether the next progress notification is sent as a bookmark.
  private var owesBookmark = false
  /// Whether the client must be reauthenticated and reauthorized before the next event.
  private var needsRecheck = false
  /// The ID of the stream's second watch, on the CRD of a custom resource.
  private var crdWatchID: Int64?
  private var needsCRDCheck = false
  /// The keys that the watch shows, if it hides others. It ends when they change.
  var visible: VisibleKeys?
  /// The IDs of the stream's watches on roles and bindings, which can change `visible`.
  private var rbacWatchIDs: [Int64] = []
  /// If the CRD is gone, the revision up to which the deletions of its objects are still sent.
  var lastRevision: Revision?
  private var secondsLeft: Double
  var token: OpenStreams.Token?

  /// The minimum default timeout of a watch. Jitter is added, so that clients do not all reconnect at once.
  private static let secondsMin = 1_800.0
  /// The interval between bookmarks, and how long before the timeout the last one is sent for the client to resume
  /// from.
  private static let bookmarkSeconds = 60.0
  private static let lastBookmarkSeconds = 2.0
  /// The maximum stored size in bytes of one batch, and the maximum number of events encoded on the event loop.
  static let batchBytes = 65_536
  static let batchEvents = 256

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType, in context: ReadContext)
    throws(APIError)
  {
    self.call = call
    self.context = context
    self.type = type
    let version = path.resource.version
    options = try ListOptions(call.query, type, version: version, path: path)
    changes = WatchEventEncoder(
      type, version: version, form: call.form, selector: options.selector, context.events)
    converter = RecordConverter(type, version: version, for: call)
    query = ListQuery(type, path, options)
    let requested = Double(options.timeoutSeconds ?? 0)
    secondsLeft = requested > 0 ? requested : Self.secondsMin * (1 + .random(in: 0..<1))
  }

  // MARK: Changes

  func follow() {
    call.assertOnLoop()
    let responder = call.responder
    if responder.isFinished || token == nil { return }
    if !responder.hasBegun { call.begin(call.responseHeaders()) }
    responder.onWritable = { self.pump() }
    // The stream retains the handler until `close`, which every later exit path calls.
    let group = context.watchGroups[responder.loop]
    let stream = context.member.watches.openStream(in: group) { self.pump() }
    self.stream = stream
    var request = WatchRequest(query.keys)
    // A client may request the maximum revision, which has no successor.
    request.startRevision = revision < Revision(.max) ? revision.next : revision
    request.previous = true
    // Events are sent individually, so a large transaction may arrive in fragments.
    request.fragment = true
    let partition =
      query.keys.isSingleKey
      ? nil
      : query.partition(in: context.store).map {
        WatchPartition($0.scope.classifier, $0.values)
      }
    if case .refused(let reason, _) = stream.create(request, in: partition) {
      return fail(.badRequest(ByteString(reason)))
    }
    if let crd = call.target?.crd {
      if case .created(let id, _) = stream.create(WatchRequest(KeyRange(crd.key))) {
        crdWatchID = id
      }
      needsCRDCheck = true
    }
    if visible != nil { watchRBAC(on: stream) }
    scheduleNext()
    pump()
  }

  /// Schedules the next bookmark or the timeout. Each tick also rechecks the client's credentials, which may have
  /// expired.
  private func scheduleNext() {
    let pause =
      secondsLeft > Self.lastBookmarkSeconds
      ? min(Self.bookmarkSeconds, secondsLeft - Self.lastBookmarkSeconds) : secondsLeft
    call.responder.schedule(afterSeconds: pause) { [weak self] in
      guard let self, let stream else { return }
      secondsLeft -= pause
      if secondsLeft <= 0 { return end() }
      if options.allowsBookmarks {
        owesBookmark = true
        stream.requestProgress()
      }
      scheduleNext()
      recheck()
    }
  }

  /// Ends the watch if the client is no longer authorized, even if there are no events.
  func recheck() {
    needsRecheck = true
    pump()
  }

  func pump() {
    call.assertOnLoop()
    // Prevent re-entry, because a write can trigger `onWritable` synchronously.
    if isPumping { return }
    isPumping = true
    defer { isPumping = false }
    var isLast = false
    while let stream, !isEncoding, call.responder.isWritable {
      if needsRecheck {
        needsRecheck = false
        call.markTokenStale()
        // Reauthorize at the current revision, because the watch may have started at a future one.
        deliver([], .zero)
        continue
      }
      if needsCRDCheck {
        needsCRDCheck = false
        convert([])
        continue
      }
      if !backlog.isEmpty {
        deliver(shown(exchange(&backlog, with: [])), revision)
        continue
      }
      let isDrained = lastRevision.map { context.member.watches.published >= $0 }
      switch stream.next(maxBytes: Self.batchBytes, isLast: &isLast) {
      case .none:
        if !isReading { burstBytes = 0 }
        guard let isDrained, !isReading else { return }
        if isDrained, !stream.isAwaitingMemory { return end() }
        return call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) { [weak self] in
          self?.pump()
        }
      case .events(let id, _, _, _) where id == crdWatchID: needsCRDCheck = true
      case .events(let id, let revision, _, _) where rbacWatchIDs.contains(id):
        deliver([], revision)
      case .events(_, let revision, let all, let isFragment):
        let events = shown(all)
        if visible != nil, events.isEmpty, !isIncomplete { continue }
        self.isFragment = isFragment
        if !isFragment { self.revision = revision }
        deliver(events, revision)
        if isLast { burstBytes = 0 }
        if isLast, !needsRecheck, lastRevision == nil { return }
      case .progress(_, let revision):
        self.revision = max(self.revision, revision)
        if owesBookmark { sendBookmark() }
      case .canceled(_, _, let compacted, let reason):
        return fail(
          compacted == .zero
            ? .unavailable(ByteString(reason)) : .expiredWatch(revision, oldest: compacted))
      case .needsHistory: return readHistory(stream)
      }
    }
  }

  private func sendBookmark() {
    owesBookmark = false
    // A client that resumed from a bookmark after a change of visibility would miss that change.
    if call.authorization.visibility != nil {
      guard (try? call.reauthorizeWatch(through: revision)) == true, !hasVisibilityChanged else {
        return recheck()
      }
    }
    var output: Bytes = []
    changes.writer.appendBookmark(revision: revision, to: &output)
    call.write(output)
  }

  private func readHistory(_ stream: WatchStream) {
    if isReading { return }
    isReading = true
    continueHistory(stream, mayTakeLong: false)
  }

  private func continueHistory(_ stream: WatchStream, mayTakeLong: Bool) {
    let isAccepted = call.submit(in: .stream, isLong: mayTakeLong) {
      let isDone = stream.readHistory(mayTakeLong: mayTakeLong, within: self.context.member.memory)
      self.call.responder.execute {
        if isDone { self.resume() } else { self.continueHistory(stream, mayTakeLong: true) }
      }
    }
    if isAccepted { return }
    // The reader queue is full. Retry later instead of making the client restart its watch.
    call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) { [weak self] in self?.resume()
    }
  }

  private func resume() {
    isReading = false
    pump()
  }

  // MARK: Filtered watches

  /// Whether the last authorization has shown other namespaces than the client has.
  var hasVisibilityChanged: Bool {
    let latest = call.authorization.visibility
    return visible.map { !$0.isConfirmed(by: latest) } ?? (latest?.namespaces != nil)
  }

  /// Makes each change of RBAC reauthorize the watch, because a grant causes no other event.
  private func watchRBAC(on stream: WatchStream) {
    for type in RBACIndex.types {
      if case .created(let id, _) = stream.create(WatchRequest(.prefix(type.prefix()))) {
        rbacWatchIDs.append(id)
      }
    }
    needsRecheck = true
  }

  private func shown(_ events: [WatchEvent]) -> [WatchEvent] {
    guard let visible else { return events }
    return events.filter { visible.contains($0.record) }
  }

  // MARK: Ending

  func fail(_ error: APIError) {
    context.noteIfUndecodable(error)
    // A denial may only mean that a webhook has not been asked about a new namespace yet.
    let error = error.code == 403 && visible != nil ? .visibilityChanged : error
    // 410 makes the client relist instead of resuming.
    let reason = isIncomplete ? .expiredWatch(revision, oldest: revision.next) : error
    isIncomplete = false
    var output: Bytes = []
    changes.writer.appendError(reason, to: &output)
    call.write(output)
    end()
  }

  func end() {
    call.assertOnLoop()
    if isEncoding, !isConverting {
      endsAfterBatch = true
      return
    }
    if isIncomplete { return fail(.stopping) }
    if call.responder.hasBegun {
      if let gzip = call.eventCompression.take() {
        call.responder.write(gzip.compress([], isLast: true))
      }
      call.responder.end()
    } else {
      call.reject(.stopping)
    }
    close()
  }

  func close() {
    stream?.close()
    stream = nil
    if let token { context.streams.remove(token) }
    token = nil
  }

  // Closes the watch if the request was rejected before the watch started.
  deinit { close() }
}
