internal import HTTPTransport
internal import MVCC
internal import Primitives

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
    for step in success {
      switch step {
      case .put(let put): written.insert(put.key)
      case .deleteRange(let deletion) where deletion.keys.isSingleKey:
        written.insert(deletion.keys.key)
      default: throw Self.notBatch
      }
    }
    if written.count < success.count { throw .duplicateKey }
  }
}
