internal import KeelsonEncoding
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension ObjectSelector {
  func matches(_ record: Record) -> Bool { selectsAll || record.withValueSpan(matches(stored:)) }
}

extension StoredRecord {
  /// Copies as much of a record as a response needs.
  init(_ record: Record, for writer: ResponseEncoder) {
    let value = record.withValueSpan(writer.shortened) ?? record.value
    self.init(key: record.key, value: value, modRevision: record.revision.main)
  }
}
