internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives

/// Serves one `RangeStream` call: a range at one revision, in chunks that are read as the client consumes them, so that
/// only one chunk is in memory.
///
/// The first chunk is small, for low latency, and later ones adapt to the size of the records. The header, `more` and
/// `count` are in the last chunk.
///
/// `@unchecked Sendable`: each mutable property is confined as noted below.
final class RangeStreamer: @unchecked Sendable {
  private let call: ServerCall
  private let context: APIContext
  private let operation: RangeOperation
  // The read position. Only one reader thread uses it at a time, because reads are sequential.
  private var cursor: RangeCursor?
  private var chunkKeys = EtcdLimits.rangeStreamFirstKeys
  private var memory: MemoryReservation?

  init(_ operation: RangeOperation, call: ServerCall, context: APIContext) {
    self.operation = operation
    self.call = call
    self.context = context
  }

  // The permission to recheck while streaming. Confined to the call's event loop.
  private var ongoingPermission: Authorizer.OngoingPermission?

  /// Authorizes the range, and sends the first chunk.
  func start() {
    call.assertInEventLoop()
    do throws(CallStatus) {
      ongoingPermission = try context.access.allowOngoing(.read(operation.keys), for: call)
      _ = try ReadOperation.range(operation).refusingReads(
        below: context.deferredRevision(for: call))
    } catch {
      if error != .undecided { return call.finish(error) }
      // The RBAC rules changed during the read barrier, so refresh them and retry.
      return context.readRules(for: call, error) { self.start() }
    }
    // The first read counts all keys, which at an older revision may take seconds and so needs the queue for slow
    // reads.
    var count = operation
    count.countOnly = true
    let isLong = context.member.store.estimatedCost(of: count) > APIContext.longRangeKeys
    context.withMemory(Self.firstReservationBytes, for: .response, call) {
      self.memory = $0
      self.readChunk(isLong: isLong)
    }
  }

  private func readChunk(isLong: Bool = false) {
    context.onReaderThread(for: call, isLong: isLong, isBulk: true) {
      do throws(StoreError) {
        var cursor: RangeCursor
        if let begun = self.cursor {
          cursor = begun
        } else {
          cursor = try self.context.member.store.cursor(self.operation)
        }
        let chunk = try cursor.read(maxRecords: self.chunkKeys, maxBytes: Self.chunkBytes)
        self.cursor = cursor
        let message = self.encoded(chunk)
        self.adapt(to: message.count)
        self.memory?.settle(at: Self.chunkBytes + message.count)
        self.call.execute { self.send(message, isLast: chunk.summary != nil) }
      } catch {
        let status = CallStatus(error)
        self.call.execute { self.call.finish(status) }
      }
    }
  }

  private static let chunkBytes = 1_048_576
  /// Enough for a chunk of the largest records. Later, the last chunk is the estimate for the next one.
  private static let firstReservationBytes = 4 * chunkBytes

  private func adapt(to bytes: Int) {
    if bytes < Self.chunkBytes / 2 {
      chunkKeys = min(chunkKeys * 2, 10_000)
    } else if bytes > Self.chunkBytes {
      chunkKeys = max(chunkKeys / 2, 1)
    }
  }

  private func send(_ message: Bytes, isLast: Bool) {
    call.assertInEventLoop()
    if call.isFinished { return }
    do throws(CallStatus) { try context.access.renew(&ongoingPermission, for: call) } catch {
      return call.finish(error)
    }
    call.send(message)
    if isLast {
      call.finish()
    } else if call.isWritable {
      readChunk()
    } else {
      // The call retains the streamer until the client resumes reading or disconnects.
      call.onWritable = {
        self.call.onWritable = nil
        self.readChunk()
      }
    }
  }

  private func encoded(_ chunk: RangeCursor.Chunk) -> Bytes {
    var writer = ByteWriter()
    guard let summary = chunk.summary else {
      let result = RangeResult(records: chunk.records, keysOnly: operation.keysOnly)
      let length = result.recordsLength
      writer.reserve(length + 8)
      writer.appendLengthDelimited(1, length: length)
      result.appendRecords(to: &writer)
      return writer.bytes
    }
    var result = summary
    result.records = chunk.records
    let header = context.header(result.revision)
    let length = result.length(header)
    writer.reserve(length + 8)
    writer.appendLengthDelimited(1, length: length)
    result.append(header, to: &writer)
    return writer.bytes
  }
}
