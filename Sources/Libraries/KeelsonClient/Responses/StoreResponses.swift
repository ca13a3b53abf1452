package import KeelsonEtcdProtocol
internal import KeelsonPrimitives

/// The response to a range request.
public struct RangeResponse: Sendable, Hashable {
  package var message: Etcdserverpb_RangeResponse

  package init(_ message: Etcdserverpb_RangeResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The records, up to the request's limit. Cost: allocates an array, but does not copy keys or values.
  public var records: [KeyValue] { message.kvs.map(KeyValue.init) }
  /// Whether the range has more records than the limit allowed.
  public var hasMore: Bool { message.more }
  /// The number of keys in the range, regardless of the limit.
  public var count: Int64 { message.count }
}

/// The outcome of a put.
public struct PutResponse: Sendable, Hashable {
  package var message: Etcdserverpb_PutResponse

  package init(_ message: Etcdserverpb_PutResponse) { self.message = message }

  /// The response header. Its revision is that of the write.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The previous record, if it was requested and the key existed.
  public var previous: KeyValue? { message.hasPrevKv ? KeyValue(message.prevKv) : nil }
}

/// The outcome of a deletion.
public struct DeleteResponse: Sendable, Hashable {
  package var message: Etcdserverpb_DeleteRangeResponse

  package init(_ message: Etcdserverpb_DeleteRangeResponse) { self.message = message }

  /// The response header. Its revision is that of the deletion.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The number of keys that were deleted.
  public var deleted: Int64 { message.deleted }
  /// The deleted records, if they were requested.
  public var previous: [KeyValue] { message.prevKvs.map(KeyValue.init) }
}

/// The outcome of a transaction.
public struct TransactionResponse: Sendable, Hashable {
  /// The outcome of one operation.
  public indirect enum Result: Sendable, Hashable {
    /// The response to a range request.
    case range(RangeResponse)
    /// The response to a put.
    case put(PutResponse)
    /// The response to a deletion.
    case delete(DeleteResponse)
    /// The response to a nested transaction.
    case transaction(TransactionResponse)
    /// A response type that this version does not know.
    case unknown
  }

  package var message: Etcdserverpb_TxnResponse

  package init(_ message: Etcdserverpb_TxnResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// Whether all conditions held.
  public var succeeded: Bool { message.succeeded }
  /// The results of the executed branch, in order.
  public var results: [Result] {
    message.responses.map { response in
      switch response.response {
      case .responseRange(let response): .range(RangeResponse(response))
      case .responsePut(let response): .put(PutResponse(response))
      case .responseDeleteRange(let response): .delete(DeleteResponse(response))
      case .responseTxn(let response): .transaction(TransactionResponse(response))
      case nil: .unknown
      }
    }
  }
}

/// The outcome of a compaction.
public struct CompactResponse: Sendable, Hashable {
  package var message: Etcdserverpb_CompactionResponse

  package init(_ message: Etcdserverpb_CompactionResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
}
