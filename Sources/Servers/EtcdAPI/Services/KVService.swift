internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import NIOCore

/// `etcdserverpb.KV`, the hot path. Requests are decoded directly into operations, and responses are encoded directly
/// from records.
struct KVService: Sendable {
  let context: APIContext

  static let batchPath = "/keelson.v1.Batch/Txn"

  func register(in router: inout CallRouter) {
    router.registerUnary("/etcdserverpb.KV/Put") { put($1, $0) }
    router.registerUnary("/etcdserverpb.KV/Range") { range($1, $0) }
    router.registerUnary("/etcdserverpb.KV/DeleteRange") { deleteRange($1, $0) }
    router.registerUnary("/etcdserverpb.KV/Txn") { transaction($1, $0) }
    router.registerUnary("/etcdserverpb.KV/Compact") { compact($1, $0) }
    router.registerUnary("/etcdserverpb.KV/RangeStream") { rangeStream($1, $0) }
    router.registerUnary(Self.batchPath) { batch($1, $0) }
    router.messageLimits[Self.batchPath] = BatchLimits.bytesMax
  }

  private func put(_ message: Bytes, _ call: ServerCall) {
    let operation: PutOperation
    do throws(CallStatus) {
      operation = try decoded(message, PutOperation.decode)
      try operation.check()
    } catch { return call.finish(error) }
    context.propose(.store(.put(operation)), for: call) { result in
      guard case .store(.put(let put)) = result else { return call.finish(.mismatched(result)) }
      let header = context.header(put.revision)
      call.finish(count: put.length(header)) { put.append(header, to: &$0) }
    }
  }

  private func deleteRange(_ message: Bytes, _ call: ServerCall) {
    let operation: DeleteRangeOperation
    do throws(CallStatus) {
      operation = try decoded(message, DeleteRangeOperation.decode)
      try operation.check()
    } catch { return call.finish(error) }
    context.propose(.store(.deleteRange(operation)), for: call) { result in
      guard case .store(.deleteRange(let deletion)) = result else {
        return call.finish(.mismatched(result))
      }
      let header = context.header(deletion.revision)
      if deletion.previous.isEmpty {
        return call.finish(count: deletion.length(header)) { deletion.append(header, to: &$0) }
      }
      finish(call, deletion, header, records: deletion.previous.count)
    }
  }

  private typealias Hop = (@escaping @Sendable () -> Void) -> Void

  /// Responds with a result. Called on the event loop, it moves the encoding of a large result to a reader thread.
  private func finish(
    _ call: ServerCall, _ result: some EncodedResult, _ header: ResponseHeader, records: Int
  ) {
    let inPieces = call.streamsLargeMessages
    let isShort =
      records <= APIContext.shortRangeKeys
      && (inPieces || result.length(header) <= TransportLimits.wholeResponseBytes)
    let isOffloaded =
      !isShort
      && context.encode(records: records, for: call, of: context.access.flow(of: call)) {
        finish(call, result, header, inPieces: inPieces) { call.execute($0) }
      }
    // A completed operation must not fail because the reader queue is full, so encode on the event loop.
    if !isOffloaded { finish(call, result, header, inPieces: inPieces) { $0() } }
  }

  /// Encodes the response, or prepares to stream it if it is large. `hop` then switches to the event loop to send it.
  private func finish(
    _ call: ServerCall, _ result: some EncodedResult, _ header: ResponseHeader, inPieces: Bool,
    on hop: Hop
  ) {
    let length = result.length(header)
    // A response above the size limit takes this path too, and is rejected without being encoded.
    if length > (inPieces ? TransportLimits.wholeResponseBytes : ProtocolLimits.responseBytes) {
      let response = StreamedResponse(
        result, header: header, length: length, offload: context.release)
      hop { call.finish(response) }
    } else if length > TransportLimits.wholeResponseBytes,
      !call.hasRoom(forBufferedResponse: length)
    {
      let text = "too much memory for \(length) bytes: request fewer keys, or over gRPC"
      hop { call.finish(CallStatus(.resourceExhausted, text)) }
    } else {
      let message = Bytes.message(count: length) { result.append(header, to: &$0) }
      hop { call.finish(message) }
    }
  }

  private func transaction(_ message: Bytes, _ call: ServerCall) {
    let request: (operation: TransactionOperation, isSerializable: Bool)
    do throws(CallStatus) {
      let limit = context.configuration.maxTransactionOperations
      request = try decoded(message) { (bytes, range) throws(RequestDecodingError) in
        try TransactionOperation.decode(bytes, in: range, limit: limit)
      }
      try request.operation.check(limit: limit)
    } catch { return call.finish(error) }
    if request.operation.isReadOnly {
      return read(.transaction(request.operation), isSerializable: request.isSerializable, call)
    }
    proposeRefusingDeferredReads(request.operation, call)
  }

  @inline(__always)
  private func proposeRefusingDeferredReads(
    _ operation: TransactionOperation, _ call: ServerCall, holding memory: MemoryReservation? = nil
  ) {
    guard operation.namesRevision else { return propose(operation, call, memory) }
    // A follower may not have applied a deferred compaction that another member has acknowledged.
    context.afterReadBarrier(for: call) {
      propose(operation.refusingReads(below: context.deferredRevision(for: call)), call, memory)
    }
  }

  /// The copies of a batch besides its message: the operations, the command, the log's buffer and the records.
  private static let batchCopies = 4

  private func batch(_ message: Bytes, _ call: ServerCall) {
    guard message.count > context.configuration.maxRequestBytes else {
      return batch(message, call, holding: nil)
    }
    let (bytes, largest) = (Self.batchCopies * message.count, context.member.memory.largest)
    guard bytes + message.count <= largest else {
      return call.finish(.tooLarge(forMemory: largest))
    }
    context.withMemory(bytes, for: .write, call) { batch(message, call, holding: $0) }
  }

  private func batch(_ message: Bytes, _ call: ServerCall, holding memory: MemoryReservation?) {
    let batch: TransactionOperation
    do throws(CallStatus) { batch = try TransactionOperation(batch: message) } catch {
      return call.finish(error)
    }
    if batch.isReadOnly { return read(.transaction(batch), isSerializable: false, call) }
    proposeRefusingDeferredReads(batch, call, holding: memory)
  }

  @inline(__always)
  private func propose(
    _ operation: TransactionOperation, _ call: ServerCall, _ memory: MemoryReservation?
  ) {
    context.propose(.store(.transaction(operation)), for: call) { result in
      memory?.settle(at: 0)
      guard case .store(.transaction(let transaction)) = result else {
        return call.finish(.mismatched(result))
      }
      let header = context.header(transaction.revision)
      let records = transaction.recordCount
      if records <= 1 {
        return call.finish(count: transaction.length(header)) {
          transaction.append(header, to: &$0)
        }
      }
      finish(call, transaction, header, records: records)
    }
  }

  private func range(_ message: Bytes, _ call: ServerCall) {
    if message.count <= context.configuration.maxRequestBytes,
      let get = PlainGet.decode(message), get.isSerializable || context.member.servesReadsLocally
    {
      do throws(CallStatus) {
        if context.access.isChecking {
          try context.access.check(.read(KeyRange(Bytes(message[get.key]))), for: call)
        }
      } catch { return call.finish(error) }
      return respond(get, in: message, call)
    }
    let request: (operation: RangeOperation, isSerializable: Bool)
    do throws(CallStatus) {
      request = try decoded(message, RangeOperation.decode)
      try request.operation.check()
    } catch { return call.finish(error) }
    read(.range(request.operation), isSerializable: request.isSerializable, call)
  }

  /// Executes a serializable read locally, and a linearizable one after the read barrier.
  private func read(_ operation: ReadOperation, isSerializable: Bool, _ call: ServerCall) {
    if isSerializable { return read(operation, call) }
    let needsReadIndex = !context.member.servesReadsLocally
    context.afterReadBarrier(for: call) {
      read(operation, call, confirmed: needsReadIndex ? .now() : nil)
    }
  }

  /// The fast path for a single-key get, by far the most frequent read. It allocates only the response.
  private func respond(_ get: PlainGet, in message: Bytes, _ call: ServerCall) {
    let (record, revision) = context.member.store.get(message, in: get.key)
    if let record, record.lacksValue {
      // The value is on disk, and the event loop must not wait for disk I/O.
      return read(.range(RangeOperation(KeyRange(Bytes(message[get.key])))), call)
    }
    let header = context.header(revision)
    call.finish(count: record.length(header)) { record.append(header, to: &$0) }
  }

  /// Executes a cheap read on the event loop, and an expensive one on a reader thread.
  ///
  /// - Parameter confirmed: when the ReadIndex round completed, or nil if none was needed.
  /// - Parameter granted: the memory that the read has waited for, if it has lacked some before.
  private func read(
    _ requested: ReadOperation, _ call: ServerCall, confirmed: NIODeadline? = nil,
    granted: ReadAllowance? = nil
  ) {
    let ongoingPermission: Authorizer.OngoingPermission
    let operation: ReadOperation
    let cost: Int
    do throws(CallStatus) {
      ongoingPermission = try context.access.allowOngoing(requested.demand, for: call)
      operation = try requested.refusingReads(below: context.deferredRevision(for: call))
      cost = try operation.cost(in: context.member.store)
    } catch {
      if error != .undecided { return call.finish(error) }
      // The RBAC rules changed during the read barrier, so refresh them and retry.
      return context.readRules(for: call, error) { read(requested, call, confirmed: confirmed) }
    }
    let inPieces = call.streamsLargeMessages
    let allowance = granted ?? ReadAllowance(in: context.member.memory)
    if cost <= APIContext.shortRangeKeys {
      respond(operation, call, within: allowance, inPieces: inPieces, on: nil)
      if let confirmed {
        context.noteDuration(of: call, ReadTimings(operation, confirmed: confirmed))
      }
    } else {
      context.onReaderThread(
        for: call, isLong: cost > APIContext.longRangeKeys, isBulk: cost > APIContext.bulkRangeKeys
      ) {
        var steps = ReadTimings(operation, confirmed: confirmed)
        steps.begun = .now()
        respond(operation, call, within: allowance, inPieces: inPieces) { body in
          steps.read = .now()
          call.execute { [steps] in
            context.noteDuration(of: call, steps)
            // Recheck the permission, which may have been revoked during a long read.
            var ongoingPermission = ongoingPermission
            do throws(CallStatus) { try context.access.renew(&ongoingPermission, for: call) } catch
            {
              return call.finish(error)
            }
            body()
          }
        }
      }
    }
  }

  /// Executes a read and responds. `hop` switches to the call's event loop, and is nil if the caller is already on it.
  private func respond(
    _ operation: ReadOperation, _ call: ServerCall, within allowance: ReadAllowance,
    inPieces: Bool, on hop: Hop?
  ) {
    let store = context.member.store
    defer { allowance.end() }

    func onEventLoop(_ body: @escaping @Sendable () -> Void) {
      if let hop { hop(body) } else { body() }
    }
    func waitForMemory() {
      onEventLoop {
        context.repeatRead(after: allowance, call) { read(operation, call, granted: $0) }
      }
    }
    func finish(_ result: some EncodedResult, _ revision: Revision, records: Int) {
      let header = context.header(revision)
      guard inPieces || reserveBuffer(of: result.length(header), call, allowance) else {
        return waitForMemory()
      }

      if let hop {
        self.finish(call, result, header, inPieces: inPieces, on: hop)
      } else {
        self.finish(call, result, header, records: records)
      }
    }
    func execute() throws(StoreError) {
      switch operation {
      case .range(let range):
        let result = try store.range(range)
        finish(result, result.revision, records: result.records.count)
      case .sortedStream(let range):
        let result = try store.range(range)
        finish(SingleRangeChunk(range: result), result.revision, records: result.records.count)
      case .transaction(let transaction):
        let bytesMax = ProtocolLimits.responseBytes
        guard let result = try store.read(transaction, maxBytes: bytesMax) else {
          return onEventLoop { call.finish(.responseTooLarge) }
        }
        finish(result, result.revision, records: result.recordCount)
      }
    }

    do throws(StoreError) {
      try allowance.cover(execute)
    } catch {
      guard error == .noMemory else { return onEventLoop { call.finish(CallStatus(error)) } }
      let records = allowance.wantedBytes
      allowance.want(records + call.memoryBytes(forBufferedResponse: records))
      waitForMemory()
    }
  }

  /// Reserves the memory of a response that is buffered whole, as for the JSON gateway. Returns
  /// false if there is no room now.
  private func reserveBuffer(of length: Int, _ call: ServerCall, _ allowance: ReadAllowance) -> Bool
  {
    let bytes = call.memoryBytes(forBufferedResponse: length)
    if bytes == 0 { return true }

    guard let memory = allowance.reserve(bytes) else { return false }
    call.hold(memory, forBufferedResponse: length)
    return true
  }

  private func rangeStream(_ message: Bytes, _ call: ServerCall) {
    let request: (operation: RangeOperation, isSerializable: Bool)
    do throws(CallStatus) {
      request = try decoded(message, RangeOperation.decode)
      try request.operation.check()
      try request.operation.checkStream()
    } catch { return call.finish(error) }
    // A sort target without a sort order means ascending, as in Range.
    guard RangeCursor.isStreamable(request.operation) else {
      return read(.sortedStream(request.operation), isSerializable: request.isSerializable, call)
    }
    let streamer = RangeStreamer(request.operation, call: call, context: context)
    if request.isSerializable {
      streamer.start()
    } else {
      context.afterReadBarrier(for: call) { streamer.start() }
    }
  }

  private func compact(_ message: Bytes, _ call: ServerCall) {
    let request: (revision: Revision, isPhysical: Bool)
    do throws(CallStatus) { request = try decoded(message, CompactionRequest.decode) } catch {
      return call.finish(error)
    }
    let author: CommandAuthor
    do throws(CallStatus) {
      author = try context.access.author(of: .store(.compact(request.revision)), for: call)
    } catch { return call.finish(error) }
    let (member, revision) = (context.member, request.revision)
    let erase: @Sendable () -> Void = {
      member.compact(revision, physical: request.isPhysical, by: author) { result in
        call.execute {
          // The history is dropped now, but etcd would say that it was compacted before.
          let deferred = context.deferredRevision(for: call)
          let isRepeated = deferred > .zero && revision <= deferred
          finishCompaction(
            call, result.flatMap { isRepeated ? .failure(.store(.compacted)) : .success($0) })
        }
      }
    }
    if request.isPhysical || call.seesDeferredHistory { return erase() }

    // A kube-apiserver may have announced the revision through another member.
    context.afterReadBarrier(for: call) {
      guard member.defersCompaction(to: revision) else { return erase() }
      member.deferCompaction(revision, by: author) { result in
        call.execute { finishCompaction(call, result) }
      }
    }
  }

  private func finishCompaction(_ call: ServerCall, _ result: Result<Revision, ProposalError>) {
    switch result {
    case .failure(let error): call.finish(CallStatus(error))
    case .success(let revision):
      let header = context.header(revision)
      call.finish(count: header.fieldSize) { header.append(to: &$0) }
    }
  }

  /// Decodes a request, converting errors to etcd's statuses.
  private func decoded<Operation>(
    _ message: Bytes,
    _ decode: (Bytes, Range<Int>) throws(RequestDecodingError) -> Operation
  ) throws(CallStatus) -> Operation {
    if message.count > context.configuration.maxRequestBytes { throw .requestTooLarge }
    do { return try decode(message, 0..<message.count) } catch { throw CallStatus(error) }
  }
}

extension CallStatus {
  /// Returns the internal error for a result whose type does not match its command.
  static func mismatched(_ result: CommandResult) -> CallStatus {
    CallStatus(.internalError, "etcdserver: unexpected result of the command: \(result)")
  }
}

/// Reads an `etcdserverpb.CompactionRequest`.
enum CompactionRequest {
  static func decode(
    _ bytes: Bytes, in range: Range<Int>
  ) throws(RequestDecodingError) -> (revision: Revision, isPhysical: Bool) {
    var reader = ByteReader(bytes, in: range)
    var revision = Revision.zero
    var isPhysical = false
    do {
      while !reader.isAtEnd {
        let tag = try reader.readTag()
        switch (tag.field, tag.wireType) {
        case (1, 0): revision = Revision(Int64(bitPattern: try reader.readVarint()))
        case (2, 0): isPhysical = try reader.readVarint() != 0
        default: try reader.skipField(wireType: tag.wireType)
        }
      }
    } catch { throw .malformed(error) }
    return (revision, isPhysical)
  }
}
