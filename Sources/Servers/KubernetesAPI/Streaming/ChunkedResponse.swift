internal import KeelsonAPIMachinery
internal import KeelsonEnvironment
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives

enum ResponseProgress {
  /// There is too little to send until more is read.
  case pending
  /// A chunk is ready, and more follow.
  case partial
  /// The last chunk is ready.
  case complete
  /// The pending records must be converted by a webhook before encoding can continue.
  case unconverted
}

/// Has one element for each batch that may be read before the reader thread yields.
struct TimeSlice: Sequence, IteratorProtocol {
  private let deadline = RequestTimes.now + ChunkLimits.sliceTime
  private var count = 0

  mutating func next() -> Void? {
    count += 1
    let isOver = count > ChunkLimits.batchesPerSlice || count > 1 && RequestTimes.now > deadline
    return isOver ? nil : ()
  }
}

/// Encodes a response in chunks. Used by one thread at a time.
protocol ResponseChunks: Sendable {
  /// Reads a bounded number of records, and appends the encoded output.
  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress
  var source: RecordSource { get set }
  var mayBeCompressed: Bool { get }
  /// Returns the bytes that report an error in mid-response, or nil if the format cannot express one.
  func ending(with error: APIError) -> Bytes?
}

extension ResponseChunks {
  var mayBeCompressed: Bool { true }

  func ending(with error: APIError) -> Bytes? { nil }
}

/// Streams a large response with backpressure: the next chunk is encoded only when the connection is writable, so a
/// slow client holds one chunk in memory.
///
/// Webhook conversion can fail midway, so converted chunks are buffered until the last one, within a memory limit.
///
/// `@unchecked Sendable`: a reader thread encodes a chunk, and then the event loop sends it. They never overlap.
final class ChunkedResponse<Chunks: ResponseChunks>: @unchecked Sendable {
  private let call: KubernetesCall
  /// Whether encoding a chunk is scheduled as slow work, apart from short reads.
  private let isLong: Bool
  /// Runs on the event loop after the last chunk. If nil, the response ends there.
  private let continuation: ((Chunks) -> Void)?
  private var chunks: Chunks
  /// A partial chunk that waits for a conversion webhook, or for the next time slice.
  private var unfinished: Bytes = []
  /// Encoded chunks that are not sent yet.
  private var ready: [Bytes] = []
  /// Whether the last chunk is encoded.
  private var isComplete = false
  private var bufferedBytes = 0
  /// The memory for reading and encoding the next chunk. Nil for a small list on the event loop.
  private var memory: MemoryReservation?
  private var ledger: MemoryLedger?
  private lazy var bufferMemory = MemoryReservation(for: .response, in: call.context.member.memory)
  private var hasBegun = false
  private var compression: GzipStream?
  private var isWaiting = false
  /// When the wait for the client started.
  private var waitsSince = MonotonicTime(nanoseconds: 0)
  private var token: OpenStreams.Token?

  init(
    _ call: KubernetesCall, _ chunks: Chunks, isLong: Bool = false,
    then continuation: ((Chunks) -> Void)? = nil
  ) {
    self.call = call
    self.isLong = isLong
    self.chunks = chunks
    self.continuation = continuation
  }

  /// Encodes the first chunk, once there is memory for it. Call it on a reader thread, unless the records are few,
  /// small and already read.
  func start() {
    if call.responder.loop.isCurrent { return makeChunk() }
    let granted = call.reserve(ChunkLimits.firstReservationBytes, for: .response) { granted in
      self.memory = granted
      if granted != nil { self.scheduleRemainder() }
    }
    guard let granted else { return }
    memory = granted
    makeChunk()
  }

  /// Encodes the first chunk of records whose memory is reserved, without a wait. Call it on a reader thread.
  func start(holding ledger: MemoryLedger) {
    self.ledger = ledger
    memory = MemoryReservation(for: .response, in: call.context.member.memory)
    makeChunk()
  }

  /// Queues the encoding of the next chunk for a reader thread. Returns false if the queue is full.
  private func scheduleChunk() -> Bool {
    call.submit(in: .bulk, isLong: isLong, step: .later) { self.makeChunk() }
  }

  private func makeChunk() {
    var chunk = exchange(&unfinished, with: [])
    if hasBegun { chunk.reserveCapacity(2 * ChunkLimits.bytes) }
    var progress = ResponseProgress.pending
    do throws(APIError) {
      while progress == .pending {
        try call.checkIsWanted()
        progress = try chunks.appendNext(to: &chunk)
        if progress == .partial || progress == .complete { break }
        unfinished = exchange(&chunk, with: [])
        if progress == .unconverted { return convert() }
        // Yield to other queued reads. If the queue is full, continue here.
        if scheduleChunk() { return }
        chunk = exchange(&unfinished, with: [])
      }
    } catch { return fail(error) }
    isComplete = progress == .complete
    // The next chunk will be like this one.
    memory?.settle(at: ChunkLimits.streamBytes + chunk.count)
    if !hasBegun, ready.isEmpty {
      if isComplete, continuation == nil {
        return call.respond(200, chunk, isInListQueue: !call.responder.loop.isCurrent)
      }
      if !isComplete, chunks.mayBeCompressed, call.acceptsGzip, call.results.upgradeHeaders == nil {
        compression = GzipStream()
      }
    }
    let body = compression?.compress(chunk, isLast: isComplete && continuation == nil) ?? chunk
    ready.append(body)
    if shouldBuffer(body) { return scheduleRemainder() }
    hasBegun = true
    call.responder.execute { self.send() }
  }

  /// Returns whether to hold a chunk back until conversion completes, and reserves memory for it.
  private func shouldBuffer(_ chunk: Bytes) -> Bool {
    guard !hasBegun, !isComplete, continuation == nil, chunks.source.usesWebhook else {
      return false
    }
    bufferedBytes += chunk.count
    return bufferedBytes <= ChunkLimits.bufferedBytes
      && bufferMemory.grow(by: chunk.count, isOptional: true)
  }

  private func fail(_ error: APIError) {
    if !hasBegun { return call.reject(error) }
    call.context.reads.noteIfUndecodable(error)
    let ending = chunks.ending(with: error).map { compression?.compress($0, isLast: true) ?? $0 }
    call.responder.execute {
      // The status is already sent, so abort: every client treats a truncated response as an error.
      guard let ending else { return self.call.responder.abort() }
      self.call.write(ending)
      self.call.responder.end()
    }
  }

  /// Converts the pending batch, and resumes encoding.
  private func convert() {
    let (startTime, source) = (RequestTimes.now, chunks.source)
    source.convert { outcome in
      self.call.times.add(.conversion, since: startTime)
      do throws(APIError) {
        self.chunks.source.take(try outcome.get())
        self.scheduleRemainder()
      } catch { self.fail(error) }
    }
  }

  /// Resumes encoding as soon as the reader queue has room, unless the client has disconnected.
  private func scheduleRemainder() {
    call.responder.execute {
      if self.call.responder.isFinished { return }
      if self.scheduleChunk() { return }
      self.call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) {
        self.scheduleRemainder()
      }
    }
  }

  private func send() {
    call.assertOnLoop()
    let responder = call.responder
    if responder.isFinished { return }
    if !responder.hasBegun {
      if continuation == nil {
        do throws(APIError) {
          token = try call.context.streams.add { [responder] in
            responder.execute { responder.abort() }
          }
        } catch { return call.reject(error) }
      }
      var headers = call.responseHeaders()
      if compression != nil { headers.append(KubernetesCall.compressionHeaders) }
      call.begin(headers)
    }
    call.write(ready.removeFirst())
    if isComplete, ready.isEmpty {
      memory = nil
      if let continuation {
        compression?.stopCompressing()
        call.eventCompression = compression
        return continuation(chunks)
      }
      call.logIfSlow()
      return responder.end()
    }
    isWaiting = true
    waitsSince = RequestTimes.now
    // While the client is slow, only this callback retains the response.
    responder.onWritable = { self.resume() }
    if responder.isWritable { resume() }
  }

  private func resume() {
    call.assertOnLoop()
    guard isWaiting, !call.responder.isFinished else { return }
    isWaiting = false
    call.times.add(.client, since: waitsSince)
    if !ready.isEmpty { return send() }
    if scheduleChunk() { return }
    call.responder.schedule(afterSeconds: ChunkLimits.retrySeconds) {
      self.isWaiting = true
      self.waitsSince = RequestTimes.now
      self.resume()
    }
  }

  deinit { if let token { call.context.streams.remove(token) } }
}
