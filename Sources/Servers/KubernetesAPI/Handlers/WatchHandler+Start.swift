internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests

// Finds the revision from which a watch follows the store, and sends the initial events.
extension WatchHandler {
  func start() throws(APIError) {
    call.assertOnLoop()
    token = try context.streams.add { [weak self] in
      guard let self else { return }
      call.responder.execute { self.end() }
    } onRecheck: { [weak self] in
      guard let self else { return }
      call.responder.execute { self.recheck() }
    }
    call.responder.onCancel = { self.close() }
    let requested: Revision? =
      switch options.consistency {
      case .newest: nil
      case .notOlderThan(let revision), .exactly(let revision): revision
      }
    if options.sendsInitialEvents {
      isIncomplete = true
      let list: @Sendable () -> Void = {
        self.fixVisibility { self.scheduleList(at: $0, mayWait: true) }
      }
      if let requested { call.afterReaching(requested, list) } else { call.afterReadBarrier(list) }
    } else if let requested, requested != .zero {
      revision = requested
      // Even the absence of events would tell something about the earlier namespace.
      if let creation = call.namespaceCreation(hiding: requested) {
        call.begin(call.responseHeaders())
        return fail(.expiredWatch(requested, oldest: creation))
      }
      let oldest = context.oldestReadableRevision
      if requested < oldest { changes.expired = (requested, oldest) }
      if call.authorization.visibility == nil { return followAfterBacklog() }
      call.afterReaching(requested) { self.fixVisibility { _ in self.resumeIfStillVisible() } }
    } else {
      call.afterReadBarrier {
        self.fixVisibility { latest in
          self.revision = latest == .zero ? self.context.member.store.currentRevision : latest
          self.follow()
        }
      }
    }
  }

  /// Decides which namespaces the watch shows. `body` is called as by `withVisibleRevision`.
  private func fixVisibility(then body: @escaping @Sendable (Revision) -> Void) {
    call.withVisibleRevision { latest in
      self.visible = VisibleKeys(self.call.authorization.visibility, of: self.type)
      body(latest)
    }
  }

  private func resumeIfStillVisible() {
    guard let since = call.authorization.visibility?.since, revision < since.revision else {
      return followAfterBacklog()
    }
    call.begin(call.responseHeaders())
    fail(.visibilityChanged)
  }

  /// - Parameter mayWait: whether the watch may wait for an index to be built.
  private func scheduleList(at latest: Revision, mayWait: Bool) {
    call.inListQueue { self.list(at: latest, mayWait: mayWait) }
  }

  /// Sends the existing objects, and then watches from their revision.
  private func list(at latest: Revision, mayWait: Bool) {
    let store = context.member.store
    do throws(APIError) {
      if case .notOlderThan(let requested) = options.consistency, requested > store.currentRevision
      {
        throw .tooLargeRevision(requested, current: store.currentRevision)
      }
      let retry: SelectorIndexes.Waiter = { self.scheduleList(at: latest, mayWait: false) }
      guard
        let (records, _) = try query.open(
          at: latest, showing: call.authorization.visibility, in: context,
          retry: mayWait ? retry : nil)
      else { return }
      try call.checkCRD()
      let chunks = InitialEventChunks(
        source: RecordSource(records, converter), changes: changes,
        marksEnd: options.marksInitialEvents)
      ChunkedResponse(call, chunks) { chunks in
        self.revision = chunks.source.revision
        self.changes = chunks.changes
        self.isIncomplete = false
        self.follow()
      }.start()
    } catch { call.reject(error) }
  }

  /// Looks up the events since `revision` in a journal, if there is one for the selector, and then watches from there.
  private func followAfterBacklog() {
    let context = context
    let first = revision
    guard
      ChangeJournals.missedRevisions.contains(
        context.member.store.currentRevision.rawValue - first.rawValue),
      let (scope, values) = query.partition(in: context.store)
    else { return follow() }
    call.inListQueue {
      let found = context.journals.backlog(of: self.query.keys, in: values, scope, after: first)
      self.call.responder.execute {
        if let found { (self.backlog, self.revision) = found }
        self.follow()
      }
    }
  }
}
