internal import KeelsonEtcdProtocol
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf
internal import Synchronization

/// The state of one watch across reconnections.
final class WatchSession: Sendable {
  /// The state of the caller's last progress request. Servers coalesce and drop such requests, so
  /// a response cannot be matched to one. The caller gets all until the watch is quiet again.
  private enum CallerProgress { case unwanted, requested, answered }

  private struct State {
    var stream: ClientStream?
    var slot: EndpointSlot?
    /// Whether the server has confirmed the watch on this stream.
    var isEstablished = false
    /// The start revision for the next stream; zero until the server has reported its current revision.
    var nextRevision: Revision
    /// The events received so far of a fragmented response.
    var fragments: [Mvccpb_Event] = []
    var fragmentBytes = 0
    var hasAnnounced = false
    /// Whether the client has logged in again since the watch was last established.
    var hasLoggedInAgain = false
    var failures = 0
    var isFinished = false
    /// Whether a task waits for the next response.
    var hasReader = false
    /// Whether the caller has received no response since `progressTimer` last fired.
    var isQuiet = true
    var callerProgress = CallerProgress.unwanted
    /// That of the current stream's server; nil until the first progress request.
    var progressOrdering: ProgressOrdering?
    var progressTimer: Task<Void, Never>?
  }

  /// How often a quiet watch requests progress, so that the revision from which it would resume
  /// stays ahead of compactions. By default, a server's own notifications are ten minutes apart.
  private static let progressInterval = Duration.seconds(5)
  /// The watch ID in the response to a progress request.
  private static let progressWatchID: Int64 = -1

  /// The maximum size of a reassembled response. Beyond it, the watch fails.
  private static let fragmentBytesMax = 1 << 30

  private let client: StoreClient
  private let request: WatchRequest
  private let state: Mutex<State>

  init(client: StoreClient, request: WatchRequest) {
    self.client = client
    self.request = request
    state = Mutex(State(nextRevision: request.startRevision))
  }

  deinit { end() }

  var progressOrdering: ProgressOrdering? { state.withLock { $0.progressOrdering } }

  func requestProgress() async {
    state.withLock { if $0.isEstablished { $0.callerProgress = .requested } }
    await sendProgressRequest()
  }

  private func startProgressTimer() -> Task<Void, Never> {
    Task { [weak self] in
      while (try? await Task.sleep(for: Self.progressInterval)) != nil {
        await self?.requestProgressIfQuiet()
      }
    }
  }

  private func requestProgressIfQuiet() async {
    let isDue = state.withLock { state in
      defer { state.isQuiet = true }
      // Without a reader, the responses would pile up.
      guard state.isQuiet, state.hasReader, state.fragments.isEmpty else { return false }
      if state.callerProgress == .answered { state.callerProgress = .unwanted }
      return true
    }
    if isDue { await sendProgressRequest() }
  }

  private func sendProgressRequest() async {
    let (stream, slot, ordering) = state.withLock {
      ($0.isEstablished ? $0.stream : nil, $0.slot, $0.progressOrdering)
    }
    guard let stream, let slot else { return }
    if ordering == nil, let found = await client.progressOrdering(at: slot) {
      state.withLock { if $0.stream === stream { $0.progressOrdering = found } }
    }

    var message = Etcdserverpb_WatchRequest()
    message.progressRequest = Etcdserverpb_WatchProgressRequest()
    guard let bytes: Bytes = try? message.serializedBytes() else { return }
    try? await stream.send(bytes)
  }

  /// Returns the next response for the caller; nil once the watch has ended.
  func next() async throws(KeelsonError) -> WatchResponse? {
    let hadReader = state.withLock { state in
      defer { state.hasReader = true }
      return state.hasReader
    }
    if hadReader {
      throw KeelsonError(
        .failedPrecondition, "another task takes this watch's responses; make a watch for each")
    }
    defer { state.withLock { $0.hasReader = false } }
    while !state.withLock({ $0.isFinished }) {
      do throws(KeelsonError) {
        let stream = try await openStream()
        if let response = try await receive(from: stream) { return response }
      } catch {
        if client.tokens.canRetry(after: error), !state.withLock({ $0.hasLoggedInAgain }) {
          state.withLock { $0.hasLoggedInAgain = true }
          await client.tokens.discard()
        } else if Task.isCancelled || !request.resumes || !shouldResume(error) {
          end()
          throw Task.isCancelled ? .taskCancelled : error
        }
        try await pause()
      }
    }
    return nil
  }

  private func openStream() async throws(KeelsonError) -> ClientStream {
    let (current, revision) = state.withLock { ($0.stream, $0.nextRevision) }
    if let current { return current }
    let deadline = Deadline(after: nil)
    let (stream, slot) = try await client.open(
      Method.watch, first: request.message(from: revision), closing: false, needsLeader: true,
      within: deadline)
    state.withLock {
      $0.stream = stream
      $0.slot = slot
      $0.isEstablished = false
      $0.progressOrdering = nil
      $0.fragments = []
      $0.fragmentBytes = 0
    }
    return stream
  }

  /// Receives one message. Returns nil if it yields no response for the caller yet.
  private func receive(from stream: ClientStream) async throws(KeelsonError) -> WatchResponse? {
    let endpoint = state.withLock { $0.slot?.address.text } ?? ""
    let bytes: Bytes
    do throws(CallStatus) {
      guard let received = try await stream.receive() else {
        throw CallStatus(.unavailable, "the server ended the watch stream")
      }
      bytes = received
    } catch {
      throw KeelsonError(error, endpoint: endpoint)
    }
    guard let message = try? Etcdserverpb_WatchResponse(serializedBytes: bytes) else {
      throw KeelsonError(
        .protocolViolation, "the server sent a watch response that is not readable")
    }
    return try accept(message, byteCount: bytes.count)
  }

  private func accept(
    _ message: Etcdserverpb_WatchResponse, byteCount: Int
  ) throws(KeelsonError) -> WatchResponse? {
    if message.canceled { throw Self.cancellation(message) }
    let outcome = state.withLock { state -> Result<WatchResponse?, KeelsonError> in
      state.failures = 0
      if message.created {
        state.isEstablished = true
        state.hasLoggedInAgain = false
        state.slot?.reportSuccess()
        if state.progressTimer == nil { state.progressTimer = startProgressTimer() }
        if state.nextRevision == .zero {
          state.nextRevision = Revision(message.header.revision).next
        }
        let isWanted = request.announcesCreation && !state.hasAnnounced
        state.hasAnnounced = true
        return .success(isWanted ? WatchResponse(message) : nil)
      }
      if message.fragment {
        if request.deliversFragments { return .success(WatchResponse(message)) }
        state.fragments += message.events
        state.fragmentBytes += byteCount
        if state.fragmentBytes <= Self.fragmentBytesMax { return .success(nil) }
        return .failure(
          KeelsonError(.resourceExhausted, "the events of one revision exceed the client's bound"))
      }
      var whole = message
      if !state.fragments.isEmpty {
        whole.events = state.fragments + message.events
        state.fragments = []
        state.fragmentBytes = 0
      }
      let last = whole.events.last.map { Revision($0.kv.modRevision) }
      let delivered = last ?? Revision(message.header.revision)
      let isRequestedProgress = last == nil && message.watchID == Self.progressWatchID
      if !isRequestedProgress || state.progressOrdering == .afterEvents {
        state.nextRevision = max(state.nextRevision, delivered.next)
      }
      if isRequestedProgress {
        if state.callerProgress == .unwanted { return .success(nil) }
        state.callerProgress = .answered
      }
      state.isQuiet = false
      return .success(WatchResponse(whole))
    }
    return try outcome.get()
  }

  /// Drops the stream, and backs off exponentially.
  private func pause() async throws(KeelsonError) {
    let (stream, slot, failures) = state.withLock { state in
      defer {
        state.stream = nil
        state.slot = nil
        state.isEstablished = false
        state.failures += 1
      }
      return (state.stream, state.slot, state.failures)
    }
    stream?.cancel()
    if let slot { client.pool.reportFailure(of: slot) }
    do throws(KeelsonError) {
      let backoff = Backoff(from: .milliseconds(20), to: .milliseconds(2_560))
      try await Deadline(after: nil).sleep(backoff.delay(failures))
    } catch {
      end()
      throw error
    }
  }

  private func end() {
    let (stream, timer) = state.withLock { state in
      state.isFinished = true
      return (state.stream.take(), state.progressTimer.take())
    }
    timer?.cancel()
    stream?.cancel()
  }

  private static func cancellation(_ message: Etcdserverpb_WatchResponse) -> KeelsonError {
    if message.compactRevision != 0 {
      return KeelsonError(
        .compacted, "etcdserver: mvcc: required revision has been compacted",
        compactRevision: Revision(message.compactRevision))
    }
    let reason =
      message.cancelReason.isEmpty ? "etcdserver: watch canceled" : message.cancelReason
    return KeelsonError(serverText: reason, otherwise: .watchCancelled)
  }

  /// Returns whether to resume the watch on a new stream. Connection failures are only retried once the watch has been
  /// established.
  private func shouldResume(_ error: KeelsonError) -> Bool {
    switch error.code {
    // The stream has no deadline, so `deadlineExceeded` comes from a login.
    case .connectionFailed, .deadlineExceeded: state.withLock { $0.hasAnnounced }
    case .protocolViolation: error.serverStatus != nil
    default: client.pool.isTransient(error)
    }
  }
}
