internal import APIMachinery
internal import MVCC
internal import Primitives

/// Where the objects of a long answer come from, some at a time, in the version that the client reads.
struct RecordSource: Sendable {
  /// Records, and whether they are the last.
  typealias Batch = (records: [Record], isLast: Bool)

  private var list: ListSource
  /// Nil if there is nothing to convert.
  private let converter: RecordConverter?
  /// What has been read and is not taken yet.
  private var batch: Batch?
  private var isConverted = false
  /// Whether a webhook converts the objects, as far as that can be told by now.
  private(set) var usesWebhook: Bool

  init(_ list: ListSource, _ converter: RecordConverter?) {
    self.list = list
    self.converter = converter
    usesWebhook = converter?.expectsWebhook ?? false
  }

  /// The revision of the list.
  var revision: Revision { list.revision }

  /// The next records; nil if a webhook has to be asked first, which `convert` does.
  /// - Parameter isContinuation: whether the client has the beginning of the list.
  mutating func next(isContinuation: Bool = false) throws(APIError) -> Batch? {
    let next: Batch
    if let batch { next = batch } else { next = try list.next(isContinuation: isContinuation) }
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

  /// Has the next records converted. To be called where the engine may be waited for.
  func convert(completion: @escaping RecordConverter.Completion) {
    guard let converter, let batch else { fatalError("there is nothing to convert") }
    converter.convert(batch.records, completion: completion)
  }

  /// Takes what came of that.
  mutating func take(_ converted: [Record]) {
    batch?.records = converted
    isConverted = true
  }
}
