package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
package import KeelsonRequests
internal import KeelsonSerialization

/// Partitions the objects of a resource by what watches select.
package struct ObjectClassifier: RecordClassifier {
  /// The label or field whose values are the partitions. If nil, each key is a partition.
  package let field: SelectorField?
  /// The maximum size of a value that is classified.
  let maxBytes: Int
  package let store: DecryptingStore

  package init(field: SelectorField?, maxBytes: Int, store: DecryptingStore) {
    self.field = field
    self.maxBytes = maxBytes
    self.store = store
  }

  func classify(_ record: Record) -> RecordClass {
    guard let field else { return .partition(record.key) }
    guard record.valueCount <= maxBytes, let record = store.resident(record) else {
      return .unknown
    }
    return switch record.withValueSpan(field.content) {
    case .value(let value): .partition(value)
    case .absent: .none
    case .undecodable: .unknown
    }
  }

  package static func == (left: ObjectClassifier, right: ObjectClassifier) -> Bool {
    left.field == right.field
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(field) }
}
