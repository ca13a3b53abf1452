internal import APIMachinery
internal import MVCC
internal import Primitives

/// Where the objects of a long answer come from, some at a time, in the version that the client reads.
struct RecordSource: Sendable {
  /// Records, and whether they are the last.
  typealias Chunk = (records: [Record], isLast: Bool)

  private var list: ListSource
  /// Nil if there is nothing to convert.
  private let converter: RecordConverter?
  /// What has been read and is not taken yet.
  private var chunk: Chunk?
  private var isConverted = false
  /// Whether a webhook converts the objects, as far as that can be told by now.
  private(set) var asksWebhook: Bool

  init(_ list: ListSource, _ converter: RecordConverter?) {
    self.list = list
    self.converter = converter
    asksWebhook = converter?.expectsWebhook ?? false
  }

  /// The revision of the list.
  var revision: Revision { list.revision }

  /// The next records; nil if a webhook has to be asked first, which `convert` does.
  /// - Parameter goesOn: whether the client has the beginning of the list.
  mutating func next(goesOn: Bool = false) throws(APIError) -> Chunk? {
    let next: Chunk
    if let chunk { next = chunk } else { next = try list.next(goesOn: goesOn) }
    if !isConverted, let converter, next.records.contains(where: { converter.changes($0.value) }) {
      chunk = next
      asksWebhook =
        asksWebhook || next.records.contains { converter.needsWebhook($0.value) }
      return nil
    }
    chunk = nil
    isConverted = false
    return next
  }

  /// Has the next records converted. To be called where the engine may be waited for.
  func convert(completion: @escaping RecordConverter.Completion) {
    guard let converter, let chunk else { fatalError("there is nothing to convert") }
    converter.convert(chunk.records, completion: completion)
  }

  /// Takes what came of that.
  mutating func take(_ converted: [Record]) {
    chunk?.records = converted
    isConverted = true
  }
}
