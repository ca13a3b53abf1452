internal import MVCC
internal import Primitives
internal import Requests
internal import Serialization

/// Partitions the objects of a resource by what watches select.
struct ObjectClassifier: RecordClassifier {
  /// The label or field whose values are the partitions. If nil, each key is a partition.
  let field: SelectorField?
  /// The maximum size of a value that is classified.
  let maxBytes: Int
  let store: DecryptingStore

  func classify(_ record: Record) -> RecordClass {
    guard let field else { return .partition(record.key) }
    guard record.valueCount <= maxBytes, let record = store.resident(record) else {
      return .unknown
    }
    return switch field.content(of: StoredRecord(record)) {
    case .value(let value): .partition(value)
    case .absent: .none
    case .undecodable: .unknown
    }
  }

  static func == (left: ObjectClassifier, right: ObjectClassifier) -> Bool {
    left.field == right.field
  }

  func hash(into hasher: inout Hasher) { hasher.combine(field) }
}
