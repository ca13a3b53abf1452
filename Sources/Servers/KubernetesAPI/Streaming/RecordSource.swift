internal import KeelsonAPIMachinery
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Supplies the records of a large response in batches, converted to the client's API version.
struct RecordSource: Sendable {
  typealias Batch = (records: [Record], isLast: Bool)

  private var list: ListSource
  /// The webhook converter. Nil if the resource needs no conversion.
  private let converter: RecordConverter?
  let isSkimmed: Bool
  /// The batch that is held back for conversion.
  private var batch: Batch?
  private var isConverted = false
  /// Whether a conversion webhook is expected, or was needed so far.
  private(set) var usesWebhook: Bool

  /// - Parameter isSkimmed: whether only a small part of most records is read, which allows larger batches.
  init(_ list: ListSource, _ converter: RecordConverter?, isSkimmed: Bool = false) {
    self.isSkimmed = isSkimmed && converter == nil
    self.list = list
    self.converter = converter
    usesWebhook = converter?.expectsWebhook ?? false
  }

  var revision: Revision { list.revision }

  /// Returns the next batch, or nil if `convert` must be called first.
  /// - Parameter isContinuation: whether the request has a continue token.
  mutating func next(isContinuation: Bool = false) throws(APIError) -> Batch? {
    let next =
      if let batch { batch } else {
        try list.next(isContinuation: isContinuation, isSkimmed: isSkimmed)
      }
    if !isConverted, let converter, next.records.contains(where: { converter.changes($0.value) }) {
      batch = next
      usesWebhook =
        usesWebhook || next.records.contains { converter.needsWebhook($0.value) }
      return nil
    }
    batch = nil
    isConverted = false
    return next
  }

  /// Makes the unused rest of a batch the next one.
  mutating func putBack(_ records: ArraySlice<Record>, isLast: Bool) {
    (batch, isConverted) = ((Array(records), isLast), true)
  }

  /// Converts the pending batch. May block on disk I/O.
  func convert(completion: @escaping RecordConverter.Completion) {
    guard let converter, let batch else { fatalError("there is nothing to convert") }
    converter.read(batch.records, completion: completion)
  }

  /// Replaces the pending batch with the result of `convert`.
  mutating func take(_ converted: [Record]) {
    batch?.records = converted
    isConverted = true
  }
}
