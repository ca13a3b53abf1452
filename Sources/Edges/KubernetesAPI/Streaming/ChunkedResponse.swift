internal import APIMachinery
internal import Encoding
internal import Environment
internal import HTTPTransport
internal import MVCC
internal import Primitives

/// How far an answer is that is made in pieces.
enum ResponseProgress {
  /// There is nothing to send yet: more has to be read before.
  case pending
  /// Something can be sent, and more follows.
  case partial
  /// That was the last piece.
  case complete
  /// Nothing can be written before `source` has been converted.
  case unconverted
}

/// What is written down in pieces, by one thread at a time.
protocol ResponseChunks: Sendable {
  /// Reads on, for a turn at most, and appends what there is to send.
  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress
  /// Where the objects come from.
  var source: RecordSource { get set }
  /// What tells a client that has the beginning why there is no end; nil: nothing can.
  func ending(with error: APIError) -> Bytes?
}

extension ResponseChunks {
  func ending(with error: APIError) -> Bytes? { nil }
}

/// Sends what is long piece by piece: the next one is made when the client has taken the one before, so that a server of
/// many slow clients holds a piece for each, and not what all of them asked for.
///
/// What a webhook converts may turn out not to exist. So its first pieces wait for the last one, as far as there is room.
final class ChunkedResponse<Chunks: ResponseChunks>: @unchecked Sendable {
  private let call: KubernetesCall
  /// Whether others should not wait for a piece.
  private let isLong: Bool
  /// What follows on the event loop when all has been written; nil: the answer ends.
  private let continuation: ((Chunks) -> Void)?
  // One thread at a time has these: a reader makes a piece, then the connection's event loop sends it.
  private var chunks: Chunks
  /// A piece for whose rest a webhook is waited for.
  private var unfinished: Bytes = []
  /// Pieces that have been made and not been sent.
  private var ready: [Bytes] = []
  /// Whether the last piece has been made.
  private var isComplete = false
  private var bufferedBytes = 0
  private lazy var share = ByteBudget.Share(of: call.context.bufferedChunks)
  private var hasBegun = false
  private var compression: GzipStream?
  private var isWaiting = false
  /// Since when the client has been waited for.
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

  /// Makes the first piece; on a reader thread. If that fails the request is refused.
  func start() { makeChunk() }

  /// Has a reader thread do that; false if too much waits for one.
  private func scheduleChunk() -> Bool {
    call.context.readers.run(in: .stream, isLong: isLong) { self.makeChunk() }
  }

  private func makeChunk() {
    var chunk = unfinished
    unfinished = []
    if hasBegun { chunk.reserveCapacity(2 * ChunkLimits.bytes) }
    var progress = ResponseProgress.pending
    do throws(APIError) {
      while progress == .pending {
        if call.context.streams.isClosed { throw .stopping }
        progress = try chunks.appendNext(to: &chunk)
        if progress == .unconverted {
          unfinished = chunk
          return convert()
        }
        // Others that wait for a thread have their turn in between, unless they are too many.
        if progress == .pending, scheduleChunk() { return }
      }
    } catch { return fail(error) }
    isComplete = progress == .complete
    if !hasBegun, ready.isEmpty, continuation == nil {
      if isComplete { return call.respond(200, chunk) }
      if call.acceptsGzip { compression = GzipStream() }
    }
    let body = compression?.compress(chunk, isLast: isComplete) ?? chunk
    ready.append(body)
    if shouldBuffer(body) { return scheduleRemainder() }
    hasBegun = true
    call.responder.execute { self.send() }
  }

  /// Whether a piece waits for those behind it.
  private func shouldBuffer(_ chunk: Bytes) -> Bool {
    guard !hasBegun, !isComplete, continuation == nil, chunks.source.usesWebhook else {
      return false
    }
    bufferedBytes += chunk.count
    return bufferedBytes <= ChunkLimits.bufferedBytes && share.take(chunk.count)
  }

  private func fail(_ error: APIError) {
    if !hasBegun { return call.reject(error) }
    let ending = chunks.ending(with: error)
    call.responder.execute {
      // What has been sent cannot be taken back: an answer without its end is an error to every client.
      guard let ending else { return self.call.responder.abort() }
      self.call.responder.write(ending)
      self.call.responder.end()
    }
  }

  /// Has objects converted, and goes on with them.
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

  /// Has the next piece made, or this one finished, as soon as a reader thread is to be had; not if the client has gone.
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
    responder.write(ready.removeFirst())
    if isComplete, ready.isEmpty {
      if let continuation { return continuation(chunks) }
      call.logIfSlow()
      return responder.end()
    }
    isWaiting = true
    waitsSince = RequestTimes.now
    // The responder alone keeps the stream while the client takes its time.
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
