internal import KeelsonMVCC
public import KeelsonPrimitives

/// The fuzzing entry point that decodes arbitrary bytes with each hand-written request codec. It must return for every
/// input.
public func fuzzRequests(_ bytes: Bytes) {
  let all = 0..<bytes.count
  _ = try? RangeOperation.decode(bytes, in: all)
  _ = try? PutOperation.decode(bytes, in: all)
  _ = try? DeleteRangeOperation.decode(bytes, in: all)
  _ = try? CompactionRequest.decode(bytes, in: all)
  if let transaction = try? TransactionOperation.decode(bytes, in: all) {
    _ = try? transaction.operation.check(limit: EtcdLimits.transactionOperations)
  }
}
