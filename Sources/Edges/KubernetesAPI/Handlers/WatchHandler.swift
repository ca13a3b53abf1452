internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Requests

/// Answers a watch: first the objects that there are, if they are asked for, then each change of one.
///
/// Used on the connection's event loop, except that reader threads read what there is, and what is older than the store's
/// memory. Nothing is written while the client has not taken what was written before: its watch falls behind, which costs
/// the store nothing, and catches up later.
final class WatchHandler: @unchecked Sendable {
  private let call: KubernetesCall
  /// The kind, as its definition was when the watch began.
  private let type: ResourceType
  private let options: ListOptions
  private let keys: KeyRange
  private var changes: WatchEventEncoder
  private let converter: RecordConverter?
  private var stream: WatchStream?
  /// Every change up to here has been told.
  private var revision = Revision.zero
  private var isReading = false
  private var isPumping = false
  /// Whether a reader thread writes changes down, and has `changes`, or a webhook converts what is to be told.
  private var isEncoding = false
  /// Whether it is the webhook: the end does not wait for that.
  private var isConverting = false
  /// Whether the answer ends when that is done.
  private var endsAfterBatch = false
  /// Whether the changes that came last are some of a transaction's, and others follow.
  private var isFragment = false
  /// Whether some changes of a transaction have been told, and others not. All have one revision, behind which a client
  /// would go on.
  private var isWithinTransaction = false
  /// Whether the client is to be told next how far the watch is.
  private var owesBookmark = false
  /// Whether it has to be decided, before anything is told, if the client may hear more.
  private var needsRecheck = false
  private var secondsLeft: Double
  private var token: OpenStreams.Token?

  /// What a watch lasts that says nothing: each ends at another time, so that clients do not all come back at once.
  private static let secondsMin = 1_800.0
  /// How often a client is told how far it is that asks for that, and how long before the watch ends: it goes on from there.
  private static let bookmarkSeconds = 60.0
  private static let lastBookmarkSeconds = 2.0
  /// Changes that are told at once, in bytes of the store, and their number that is written down at once.
  private static let batchBytes = 65_536
  private static let batchEvents = 256

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    self.call = call
    self.type = type
    let version = path.resource.version
    options = try ListOptions(call.query, type, version: version, path: path)
    try call.negotiateFormat(for: .watch, isCustom: type.isCustom)
    changes = WatchEventEncoder(
      type, version: version, form: call.form, selector: options.selector, call.context.events)
    converter = RecordConverter(type, version: version, for: call)
    if let name = path.name ?? options.selector.onlyName,
      path.namespace != nil || !type.isNamespaced
    {
      keys = KeyRange(type.key(namespace: path.namespace, name: name))
    } else {
      keys = .prefix(type.prefix(namespace: path.namespace))
    }
    let requested = Double(options.timeoutSeconds ?? 0)
    secondsLeft = requested > 0 ? requested : Self.secondsMin * (1 + .random(in: 0..<1))
  }

  func start() throws(APIError) {
    call.assertOnLoop()
    token = try call.context.streams.add { [weak self] in
      guard let self else { return }
      call.responder.execute { self.end() }
    } onRecheck: { [weak self] in
      guard let self else { return }
      call.responder.execute { self.recheck() }
    }
    call.responder.onCancel = { self.close() }
    let requested: Revision? =
      switch options.state {
      case .newest: nil
      case .notOlderThan(let revision), .exactly(let revision): revision
      }
    if options.sendsInitialEvents {
      let list: @Sendable () -> Void = { self.call.onReaderThread(in: .bulk) { self.list() } }
      if let requested { call.afterReaching(requested, list) } else { call.afterReadBarrier(list) }
    } else if let requested, requested != .zero {
      revision = requested
      let oldest = call.context.oldestReadableRevision
      if requested < oldest { changes.expired = (requested, oldest) }
      follow()
    } else {
      call.afterReadBarrier {
        self.revision = self.call.context.member.store.currentRevision
        self.follow()
      }
    }
  }

  // MARK: What there is

  /// Tells of the objects that there are, and goes on from there.
  private func list() {
    let store = call.context.member.store
    do throws(APIError) {
      if case .notOlderThan(let requested) = options.state, requested > store.currentRevision {
        throw .tooLargeRevision(requested, current: store.currentRevision)
      }
      let cursor: RangeCursor
      do throws(StoreError) { cursor = try store.cursor(RangeOperation(keys)) } catch {
        throw APIError(reading: error)
      }
      let chunks = InitialEventChunks(
        source: RecordSource(.store(cursor), converter), changes: changes,
        marksEnd: options.marksInitialEvents)
      ChunkedResponse(call, chunks) { chunks in
        self.revision = cursor.revision
        self.changes = chunks.changes
        self.follow()
      }.start()
    } catch { call.reject(error) }
  }

  // MARK: What happens

  private func follow() {
    call.assertOnLoop()
    let responder = call.responder
    if responder.isFinished || token == nil { return }
    if !responder.hasBegun { call.begin(call.responseHeaders()) }
    responder.onWritable = { self.pump() }
    // The stream holds this until it is closed, as it is at every end from here on.
    let group = call.context.watchGroups[responder.loop]
    let stream = call.context.member.watches.openStream(in: group) { self.pump() }
    self.stream = stream
    var request = WatchRequest(keys)
    // A client may name the highest revision there can be, behind which none comes.
    request.startRevision = revision < Revision(.max) ? revision.next : revision
    request.previous = true
    // Each change is told by itself, so that a long transaction need not come whole.
    request.fragment = true
    if case .refused(let reason, _) = stream.create(request) {
      return fail(.badRequest(reason))
    }
    scheduleNext()
    pump()
  }

  /// Waits for the next bookmark, or for the end. What shows who the client is may have ended by then.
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

  /// Has the watch end if its client may hear no more, though there may be nothing to tell.
  private func recheck() {
    needsRecheck = true
    pump()
  }

  private func pump() {
    call.assertOnLoop()
    // A write may make the connection writable at once.
    if isPumping { return }
    isPumping = true
    defer { isPumping = false }
    var isLast = false
    while let stream, !isEncoding, call.responder.isWritable {
      if needsRecheck {
        needsRecheck = false
        call.markTokenStale()
        // A client may go on from a revision that is yet to come: nobody waits for the roles of then.
        deliver([], .zero)
        continue
      }
      switch stream.next(maxBytes: Self.batchBytes, isLast: &isLast) {
      case .none: return
      case .events(_, let revision, let events, let isFragment):
        self.isFragment = isFragment
        if !isFragment { self.revision = revision }
        deliver(events, revision)
        if isLast, !needsRecheck { return }
      case .progress(_, let revision):
        self.revision = max(self.revision, revision)
        if owesBookmark { sendBookmark() }
      case .canceled(_, _, let compacted, let reason):
        return fail(
          compacted == .zero
            ? .unavailable(reason) : .expiredWatch(revision, oldest: compacted))
      case .needsHistory: return readHistory(stream)
      }
    }
  }

  private func sendBookmark() {
    owesBookmark = false
    var output: Bytes = []
    changes.writer.appendBookmark(revision: revision, to: &output)
    call.responder.write(output)
  }

  private func readHistory(_ stream: WatchStream) {
    if isReading { return }
    isReading = true
    continueHistory(stream, mayTakeLong: false)
  }

  private func continueHistory(_ stream: WatchStream, mayTakeLong: Bool) {
    let isAccepted = call.context.readers.run(in: .stream, isLong: mayTakeLong) {
      let isDone = stream.readHistory(mayTakeLong: mayTakeLong)
      self.call.responder.execute {
        if isDone { self.resume() } else { self.continueHistory(stream, mayTakeLong: true) }
      }
    }
    if isAccepted { return }
    // Very many watches want to read: this one waits, rather than make its client begin anew.
    call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) { [weak self] in self?.resume()
    }
  }

  private func resume() {
    isReading = false
    pump()
  }

  /// Tells of changes, if the client may still hear of them.
  /// - Parameter revision: that of the last one, so that whatever was taken back before counts.
  private func deliver(_ events: [WatchEvent], _ revision: Revision) {
    do throws(APIError) {
      if try call.reauthorizeWatch(through: revision) { return convert(events, revision) }
    } catch { return fail(error) }
    isEncoding = true
    call.reauthorizeWatch(through: revision) { error in
      if case .tooManyRequests? = error {
        return self.retryLater { self.deliver(events, revision) }
      }
      self.isEncoding = false
      // The client goes on from what it was told last.
      if case .stopping? = error { return self.end() }
      if let error { return self.fail(error) }
      self.convert(events, revision)
      if self.endsAfterBatch { self.end() } else { self.pump() }
    }
  }

  /// Does something later for which there was no thread. Very many watches want one: this one waits, rather than make its
  /// client begin anew.
  private func retryLater(_ body: @escaping @Sendable () -> Void) {
    call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) {
      (self.isEncoding, self.isConverting) = (false, false)
      if self.stream == nil { return }
      if self.endsAfterBatch { return self.end() }
      body()
      self.pump()
    }
  }

  /// Tells of changes in the version that the client reads.
  private func convert(_ events: [WatchEvent], _ revision: Revision) {
    if events.isEmpty || !type.isCustom { return send(events) }
    guard let kinds = call.context.kinds.version(through: revision) else {
      return refreshCRDs { self.convert(events, revision) }
    }
    // The client watches on from what it was told last, by the new definition.
    if !hasSameConversion(in: kinds.table) { return end() }
    let visible = VisibleRecords(of: events, needsPrevious: !options.selector.isEverything)
    guard let converter, visible.records.contains(where: { converter.changes($0.value) }) else {
      return send(events)
    }
    (isEncoding, isConverting) = (true, true)
    let isAccepted = call.context.readers.run(in: .stream) {
      self.call.context.convertedRecords.convert(visible.records, by: converter) { outcome in
        self.call.responder.execute {
          if self.stream == nil { return }
          if case .failure(.tooManyRequests) = outcome {
            return self.retryLater { self.convert(events, revision) }
          }
          (self.isEncoding, self.isConverting) = (false, false)
          do throws(APIError) { self.send(visible.replaced(by: try outcome.get())) } catch {
            return self.fail(error)
          }
          self.pump()
        }
      }
    }
    if !isAccepted { retryLater { self.convert(events, revision) } }
  }

  /// Whether the definition still says how objects are converted, or that they are not, as it did when the watch began.
  private func hasSameConversion(in kinds: ResourceTable) -> Bool {
    // When a definition goes away, the last that is told is that its objects do.
    guard let current = kinds.type(group: type.group, plural: type.plural) else { return true }
    return current.conversion?.revision == type.conversion?.revision
  }

  private func refreshCRDs(then body: @escaping @Sendable () -> Void) {
    isEncoding = true
    let isAccepted = call.context.readers.run {
      let isRead = (try? self.call.context.kinds.refreshed()) != nil
      self.call.responder.execute {
        self.isEncoding = false
        if !isRead { return self.fail(.unreadableStore) }
        body()
        if self.endsAfterBatch { self.end() } else { self.pump() }
      }
    }
    if !isAccepted { retryLater(body) }
  }

  /// Writes changes down: long ones on a reader thread, unless too much waits for one.
  private func send(_ events: [WatchEvent]) {
    let isLong =
      events.count > Self.batchEvents
      || events.contains {
        max($0.record.valueCount, $0.previous?.valueCount ?? 0) > Self.batchBytes
      }
    if isLong {
      isEncoding = true
      let isAccepted = call.context.readers.run(in: .stream) {
        let chunks = Result { () throws(APIError) in try self.changes.chunks(events) }
        self.call.responder.execute {
          self.isEncoding = false
          self.write(chunks.get)
          if self.endsAfterBatch { self.end() } else { self.pump() }
        }
      }
      if isAccepted { return }
      isEncoding = false
    }
    write { () throws(APIError) in try changes.chunks(events) }
  }

  private func write(_ chunks: () throws(APIError) -> [Bytes]) {
    call.assertOnLoop()
    do throws(APIError) {
      for piece in try chunks() { call.responder.write(piece) }
      isWithinTransaction = isFragment
    } catch { fail(error) }
  }

  // MARK: The end

  private func fail(_ error: APIError) {
    // A client that can go on after the error would miss the rest: it has to list anew.
    let reason = isWithinTransaction ? .expiredWatch(revision, oldest: revision.next) : error
    isWithinTransaction = false
    var output: Bytes = []
    changes.writer.appendError(reason, to: &output)
    call.responder.write(output)
    end()
  }

  private func end() {
    call.assertOnLoop()
    if isEncoding, !isConverting {
      endsAfterBatch = true
      return
    }
    // The client is told to list anew.
    if isWithinTransaction { return fail(.stopping) }
    if call.responder.hasBegun {
      call.responder.end()
    } else {
      call.reject(.stopping)
    }
    close()
  }

  private func close() {
    stream?.close()
    stream = nil
    if let token { call.context.streams.remove(token) }
    token = nil
  }

  // A request may be refused before the watch has begun.
  deinit { close() }
}
