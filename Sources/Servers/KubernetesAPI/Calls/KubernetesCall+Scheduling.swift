internal import KeelsonAPIMachinery
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives

/// Where a request's work runs. Whatever is too long for the event loop waits for a reader thread
/// in its user's turn, and is dropped if the client has left by then.
extension KubernetesCall {
  /// The body size in bytes above which a request queues with lists.
  private static let bulkBytes = 65_536

  private var readerLane: ReaderPool.Lane { request.body.count > Self.bulkBytes ? .bulk : .short }

  /// Throws if the response is no longer wanted. Shutdown also waits for the queues to drain.
  func checkIsWanted() throws(APIError) {
    if context.streams.isClosed { throw .stopping }
    if responder.isCancelled { throw .requestTimeout }
  }

  /// Queues `body` for a reader thread. Returns false if the queue is full.
  /// - Parameter lane: by default, the size of the request body selects it.
  func submit(
    in lane: ReaderPool.Lane? = nil, isLong: Bool = false, step: FairQueue.Step = .single,
    _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    context.readers.submit(
      in: lane ?? readerLane, isLong: isLong, of: .init(user: requester.name), step: step, body)
  }

  /// Runs `body` on a reader thread, or else rejects the request.
  func onReaderThread(
    in lane: ReaderPool.Lane? = nil, step: FairQueue.Step = .single,
    _ body: @escaping @Sendable () -> Void
  ) {
    let startTime = RequestTimes.now
    let isAccepted = submit(in: lane, step: step) {
      self.times.add(.queue, since: startTime)
      do throws(APIError) { try self.checkIsWanted() } catch { return self.reject(error) }
      body()
    }
    if !isAccepted { reject(.tooManyRequests) }
  }

  /// Runs the first step of a list on a reader thread, unless its user has too many lists waiting.
  func inListQueue(isLong: Bool = false, _ body: @escaping @Sendable () -> Void) {
    let step = FairQueue.Step.first(
      waitingMax: KubernetesLimits.waitingListsOfOneUser,
      laterMax: KubernetesLimits.largeListsOfOneUser)
    onReaderThread(in: isLong ? .long : .bulk, step: step, body)
  }

  /// Runs work that grows with the request body: at once if that is small.
  func offloadingIfLarge(_ body: @escaping @Sendable () -> Void) {
    if request.body.count > SizeThreshold.inlineWrite { onReaderThread(body) } else { body() }
  }

  /// The threads on which this request's writes run.
  var threads: ObjectTransaction.Threads {
    ObjectTransaction.Threads(
      execute: { [responder] in responder.execute($0) }, read: { self.submit($0) },
      client: responder, query: query)
  }
}
