internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives

extension TransactionOperation {
  private static let notBatch = CallStatus(
    .invalidArgument,
    "etcdserver: a batch compares single keys, writes single keys on success, "
      + "and reads single keys on failure")

  /// Decodes and validates the request of `keelson.v1.Batch/Txn`.
  init(batch message: Bytes) throws(CallStatus) {
    let comparisonsMax = 2 * BatchLimits.operationsMax
    do throws(RequestDecodingError) {
      self = try Self.decodeFlat(message, limit: comparisonsMax)
    } catch {
      if case .tooDeep = error { throw Self.notBatch }
      throw CallStatus(error)
    }
    isBatch = true
    try checkSteps(limit: comparisonsMax)
    guard success.count <= BatchLimits.operationsMax,
      failure.count <= EtcdLimits.transactionOperations
    else { throw .tooManyOperations }

    guard comparisons.allSatisfy({ $0.keys.isSingleKey }) else { throw Self.notBatch }
    for step in failure {
      guard case .range(let range) = step, range.keys.isSingleKey else { throw Self.notBatch }
    }
    var written = Set<Bytes>(minimumCapacity: success.count)
    var justDeleted: Bytes?
    for step in success {
      let isNew: Bool
      switch step {
      // An object is replaced by a put that follows its deletion.
      case .put(let put): isNew = justDeleted.take() == put.key || written.insert(put.key).inserted
      case .deleteRange(let deletion) where deletion.keys.isSingleKey:
        justDeleted = deletion.keys.key
        isNew = written.insert(deletion.keys.key).inserted
      default: throw Self.notBatch
      }
      if !isNew { throw .duplicateKey }
    }
  }
}
