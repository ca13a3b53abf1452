internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonTelemetry
internal import NIOCore
internal import Synchronization

/// Serves one `Maintenance.Snapshot` call: etcd's snapshot file, in chunks that are produced as the client consumes
/// them, so that only one chunk is in memory.
///
/// A snapshot keeps the storage engine from discarding old data, so few may be open, and stalled ones are aborted.
///
/// `@unchecked Sendable`: each mutable property is confined as noted below.
final class SnapshotStreamer: @unchecked Sendable {
  private let call: ServerCall
  private let context: APIContext
  // The snapshot's source. Only one reader thread uses it at a time, because reads are sequential.
  private var snapshot: SnapshotWriter?
  private var remaining: Int64 = 0
  private var isCounted = false
  private var memory: MemoryReservation?
  private let begin = NIODeadline.now()
  // The permission to recheck while streaming. Confined to the call's event loop.
  private var ongoingPermission: Authorizer.OngoingPermission?

  /// The memory for a page of the largest records, as it is read, laid out and cut into chunks.
  private static let bufferBytes = 8 * 1024 * 1024

  init(_ call: ServerCall, _ context: APIContext) {
    self.call = call
    self.context = context
  }

  /// Opens a consistent view of the store, and sends the first chunk.
  func start() {
    call.assertInEventLoop()
    let count = context.openSnapshots.add(1, ordering: .relaxed).newValue
    isCounted = true
    if count > EtcdLimits.openSnapshots { return call.finish(.tooManyRequests) }
    do throws(CallStatus) {
      ongoingPermission = try context.access.allowOngoing(
        .permission(.maintenance(.snapshot)), for: call)
    } catch { return call.finish(error) }
    guard context.streams.add(call) else { return }
    context.withMemory(Self.bufferBytes, for: .response, call) {
      self.memory = $0
      self.readChunk(isFirst: true)
    }
  }

  deinit { if isCounted { context.openSnapshots.subtract(1, ordering: .relaxed) } }

  /// Reads the next chunk. The first uses the queue for slow reads, because it flushes all pending changes to disk.
  private func readChunk(isFirst: Bool = false) {
    context.onReaderThread(for: call, isLong: isFirst, isBulk: true) {
      do {
        let writer = try self.snapshot ?? self.context.member.makeSnapshot()
        if self.snapshot == nil { self.remaining = writer.byteCount }
        self.snapshot = writer
        var chunk: Bytes = []
        while chunk.count < SnapshotLimits.snapshotChunkBytes, let piece = try writer.next() {
          chunk += piece
        }
        if chunk.isEmpty { throw SnapshotCutShort(missingBytes: self.remaining) }
        self.remaining -= Int64(chunk.count)
        let message = self.encoded(chunk)
        let isLast = self.remaining == 0
        self.call.execute { self.send(message, isLast: isLast) }
      } catch {
        let status = CallStatus(.internalError, "etcdserver: the snapshot failed: \(error)")
        self.call.execute { self.call.finish(status) }
      }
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
      context.meters.snapshots.observe(since: begin)
      call.finish()
    } else if call.isWritable {
      readChunk()
    } else {
      awaitClient()
    }
  }

  /// Continues when the stream is writable again, or aborts it after a timeout. The call retains the streamer until
  /// then.
  private func awaitClient() {
    let timer = call.eventLoop?.scheduleTask(in: .seconds(EtcdLimits.snapshotStallSeconds)) {
      [call] in
      call.finish(
        CallStatus(
          .aborted, "etcdserver: the snapshot was not read for \(EtcdLimits.snapshotStallSeconds) s"
        ))
    }
    call.onWritable = {
      timer?.cancel()
      self.call.onWritable = nil
      self.readChunk()
    }
    call.onCancel = { _ in timer?.cancel() }
  }

  /// Encodes a chunk as an `etcdserverpb.SnapshotResponse`.
  private func encoded(_ chunk: Bytes) -> Bytes {
    let header = context.header()
    var writer = ByteWriter(capacity: chunk.count + header.fieldSize + 32)
    header.append(to: &writer)
    writer.appendVarintField(2, remaining)
    writer.appendBytesField(3, chunk)
    writer.appendBytesField(4, Bytes(Version.etcdCluster.utf8))
    return writer.bytes
  }
}

/// The error for a snapshot that is shorter than its announced size.
private struct SnapshotCutShort: Error, CustomStringConvertible {
  let missingBytes: Int64

  var description: String { "\(missingBytes) bytes are missing at its end" }
}
