internal import MVCC

/// The records of changes that a client may be shown, so that they can be converted together.
struct VisibleRecords {
  private let events: [WatchEvent]
  /// Whether it matters for every change what was there before: objects may not have been meant.
  private let needsPrevious: Bool
  /// In the order of the changes.
  private(set) var records: [Record] = []

  /// Looks at changes.
  /// - Parameter needsPrevious: whether it matters for every change what was there before.
  init(of events: [WatchEvent], needsPrevious: Bool) {
    self.events = events
    self.needsPrevious = needsPrevious
    records = events.flatMap { [new(in: $0), previous(in: $0)] }.compactMap(\.self)
  }

  private func new(in event: WatchEvent) -> Record? {
    event.record.isTombstone ? nil : event.record
  }

  /// What is gone is told as it was.
  private func previous(in event: WatchEvent) -> Record? {
    event.record.isTombstone || needsPrevious ? event.previous : nil
  }

  /// The changes with other records in their places.
  func replaced(by records: [Record]) -> [WatchEvent] {
    var records = records.makeIterator()
    return events.map { event in
      var shown = event
      if new(in: event) != nil { shown.record = records.next() ?? event.record }
      if previous(in: event) != nil { shown.previous = records.next() }
      return shown
    }
  }
}
