package import KeelsonPrimitives
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
package import KeelsonRequests
internal import KeelsonSerialization

/// Partitions the objects of a resource by what watches select.
package struct ObjectClassifier: RecordClassifier {
  /// The labels and fields whose values together name a partition. Without any, each key is one.
  let fields: [SelectorField]
  /// The maximum size of a value that is classified.
  let maxBytes: Int
  package let store: DecryptingStore

  package init(fields: [SelectorField], maxBytes: Int, store: DecryptingStore) {
    self.fields = fields
    self.maxBytes = maxBytes
    self.store = store
  }

  func classify(_ record: Record) -> RecordClass {
    if fields.isEmpty { return .partition(record.key) }
    guard record.valueCount <= maxBytes, let record = store.resident(record) else {
      return .unknown
    }
    var partition: Bytes = []
    for field in fields {
      switch record.withValueSpan(field.content) {
      case .value(let value): partition = Self.partition(partition, narrowedBy: value)
      case .absent: return .none
      case .undecodable: return .unknown
      }
    }
    return .partition(partition)
  }

  /// Adds the next field's value to the name of a partition. If two lists of values get the same
  /// name, a watch only has more events to filter.
  package static func partition(_ name: Bytes, narrowedBy value: Bytes) -> Bytes {
    name.isEmpty ? value : name + [0] + value
  }

  package static func == (left: ObjectClassifier, right: ObjectClassifier) -> Bool {
    left.fields == right.fields
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(fields) }
}
