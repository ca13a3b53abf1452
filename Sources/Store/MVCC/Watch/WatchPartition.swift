public import KeelsonPrimitives

/// Assigns records to partitions, for example by the value of a label. Equal classifiers must give equal results.
public protocol RecordClassifier: Hashable, Sendable {
  /// Called on the thread that publishes events, so it must be quick and must not block. Never called with a tombstone.
  func classify(_ record: Record) -> RecordClass
}

public enum RecordClass: Hashable, Sendable {
  case partition(Bytes)
  /// The record is in no partition.
  case none
  /// The record may be in any partition.
  case unknown
}

extension RecordClassifier {
  /// Returns the distinct partitions that contain an event's key before or after it, or nil if they are unknown.
  public func partitions(of event: WatchEvent) -> [Bytes]? {
    let before: RecordClass =
      if let previous = event.previous {
        previous.lacksValue ? .unknown : classify(previous)
      } else {
        // Only a creation has no previous version. Otherwise, it was compacted.
        event.record.version == 1 ? .none : .unknown
      }
    switch (before, event.record.isTombstone ? .none : classify(event.record)) {
    case (.unknown, _), (_, .unknown): return nil
    case (.none, .none): return []
    case (.partition(let old), .partition(let new)): return old == new ? [old] : [old, new]
    case (.partition(let only), .none), (.none, .partition(let only)): return [only]
    }
  }
}

/// The partitions that a watch is interested in. It gets every event whose record or previous record is in one of them.
/// It may get other events of its range too, which the client must filter.
public struct WatchPartition: Sendable {
  public let classifier: any RecordClassifier
  public let values: Set<Bytes>

  public init(_ classifier: some RecordClassifier, _ values: Set<Bytes>) {
    (self.classifier, self.values) = (classifier, values)
  }
}
