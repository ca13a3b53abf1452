internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import Synchronization

// Takes a batch of events to the client: it is authorized, decrypted, converted and encoded.
extension WatchHandler {
  /// Sends events if the client is still authorized.
  /// - Parameter revision: the last event's revision. All revocations up to it are enforced.
  func deliver(_ events: [WatchEvent], _ revision: Revision) {
    do throws(APIError) {
      if try call.reauthorizeWatch(through: revision) {
        if let expiry = expiry(before: events) { return fail(expiry) }
        return decrypt(events)
      }
    } catch { return fail(error) }
    isEncoding = true
    call.reauthorizeWatch(through: revision) { error in
      if case .tooManyRequests? = error {
        return self.retryLater { self.deliver(events, revision) }
      }
      self.isEncoding = false
      // End without an error, so that the client resumes from its last event.
      if case .stopping? = error { return self.end() }
      if let error { return self.fail(error) }
      if let expiry = self.expiry(before: events) { return self.fail(expiry) }
      self.decrypt(events)
      if self.endsAfterBatch { self.end() } else { self.pump() }
    }
  }

  /// Returns the error with which an authorized watch must end instead of sending some events.
  private func expiry(before events: [WatchEvent]) -> APIError? {
    if hasVisibilityChanged { return .visibilityChanged }

    // A watch that has fallen behind may have got its right back in a new namespace of the same name.
    guard let first = events.first?.revision.main, first < context.member.store.currentRevision,
      let creation = call.namespaceCreation(hiding: first)
    else { return nil }
    return .expiredWatch(first, oldest: creation)
  }

  /// Retries `body` after a delay because the reader queue is full, instead of making the client restart its watch.
  private func retryLater(_ body: @escaping @Sendable () -> Void) {
    call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) {
      (self.isEncoding, self.isConverting) = (false, false)
      if self.stream == nil { return }
      if self.endsAfterBatch { return self.end() }
      body()
      self.pump()
    }
  }

  /// Decrypts events, applies their defaults, and passes them on. That needs a reader thread only for
  /// a KMS plugin, or to decode many bytes.
  private func decrypt(_ events: [WatchEvent]) {
    let store = context.store
    let needsPrevious = !options.selector.selectsAll
    var bytesToDecode = 0
    for event in events where !type.isCustom {
      if store.mayLackDefaults(event.record) { bytesToDecode += event.record.byteCount }
      if needsPrevious || event.record.isTombstone, let previous = event.previous,
        store.mayLackDefaults(previous)
      {
        bytesToDecode += previous.byteCount
      }
    }
    if bytesToDecode == 0, store.covering(query.keys.key) == nil { return convert(events) }

    let visible = VisibleRecords(of: events, needsPrevious: needsPrevious)
    if bytesToDecode <= SizeThreshold.inlineCopy {
      do throws(APIError) {
        return convert(visible.replaced(by: try store.decrypted(visible.records, mayBlock: false)))
      } catch {
        guard error == .needsKMS else { return fail(error) }
      }
    }
    let result = Mutex<[Record]?>(nil)
    prepare { () throws(APIError) in
      let records = try store.decrypted(visible.records)
      result.withLock { $0 = records }
    } then: {
      guard let records = result.withLock({ $0 }) else { return self.decrypt(events) }
      self.convert(visible.replaced(by: records))
    }
  }

  /// Converts events to the client's API version, and sends them. Ends the watch if its CRD has changed.
  func convert(_ events: [WatchEvent]) {
    if !type.isCustom { return send(events) }
    guard let kinds = context.kinds.cache.current else {
      return prepare { () throws(APIError) in
        _ = try self.context.kinds.refresh()
      } then: {
        self.convert(events)
      }
    }
    if let current = kinds.table.type(group: type.group, plural: type.plural) {
      // The client resumes from its last event, and then gets objects as the new CRD defines them.
      if current.specDigest != type.specDigest { return end() }
    } else if lastRevision == nil {
      lastRevision = context.member.store.currentRevision
    }
    guard let converter else { return send(events) }
    let visible = VisibleRecords(of: events, needsPrevious: !options.selector.selectsAll)
    guard visible.records.contains(where: { converter.changes($0.value) }) else {
      return send(events)
    }
    (isEncoding, isConverting) = (true, true)
    let isAccepted = call.submit(in: .stream) {
      self.context.convertedRecords.convert(visible.records, by: converter) { outcome in
        self.call.responder.execute {
          if self.stream == nil { return }
          if case .failure(.tooManyRequests) = outcome {
            return self.retryLater { self.convert(events) }
          }
          (self.isEncoding, self.isConverting) = (false, false)
          do throws(APIError) { self.send(visible.replaced(by: try outcome.get())) } catch {
            return self.fail(error)
          }
          self.pump()
        }
      }
    }
    if !isAccepted { retryLater { self.convert(events) } }
  }

  /// Fills a cache on a reader thread, and then continues with the batch.
  private func prepare(
    _ work: @escaping @Sendable () throws(APIError) -> Void,
    then body: @escaping @Sendable () -> Void
  ) {
    isEncoding = true
    let isAccepted = call.submit {
      let outcome = Result(catching: work)
      self.call.responder.execute {
        self.isEncoding = false
        if case .failure(let error) = outcome { return self.fail(error) }
        body()
        if self.endsAfterBatch { self.end() } else { self.pump() }
      }
    }
    if !isAccepted { retryLater(body) }
  }

  /// Encodes and writes events. Only the first few of a burst are encoded on the event loop, so a
  /// watch that catches up does so in its user's turns.
  private func send(_ events: [WatchEvent]) {
    for event in events {
      burstBytes += max(event.record.valueCount, event.previous?.valueCount ?? 0)
    }
    if events.isEmpty || events.count <= Self.batchEvents && burstBytes <= Self.batchBytes {
      let startTime = RequestTimes.now
      write { () throws(APIError) in try changes.chunks(events) }
      return call.logIfLoopWasBlocked(since: startTime)
    }

    isEncoding = true
    let isAccepted = call.submit(in: .stream) {
      if self.call.responder.isCancelled { return }
      let chunks = Result { () throws(APIError) in try self.changes.chunks(events) }
      self.call.responder.execute {
        self.isEncoding = false
        self.write(chunks.get)
        if self.endsAfterBatch { self.end() } else { self.pump() }
      }
    }
    if !isAccepted { retryLater { self.send(events) } }
  }

  private func write(_ chunks: () throws(APIError) -> [Bytes]) {
    call.assertOnLoop()
    do throws(APIError) {
      for piece in try chunks() { call.write(piece) }
      isIncomplete = isFragment
    } catch { fail(error) }
  }
}
