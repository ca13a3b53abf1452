internal import KeelsonMVCC

/// Collects the records that a batch of watch events can expose to the client, so that they are converted together.
struct VisibleRecords {
  private let events: [WatchEvent]
  /// Whether every event needs its previous record, to evaluate a selector.
  private let needsPrevious: Bool
  /// The records, in event order.
  private(set) var records: [Record] = []

  init(of events: [WatchEvent], needsPrevious: Bool) {
    self.events = events
    self.needsPrevious = needsPrevious
    records = events.flatMap { [new(in: $0), previous(in: $0)] }.compactMap(\.self)
  }

  private func new(in event: WatchEvent) -> Record? {
    event.record.isTombstone ? nil : event.record
  }

  /// Returns the event's previous record if the watch needs it: for a deletion, or to evaluate a selector.
  private func previous(in event: WatchEvent) -> Record? {
    event.record.isTombstone || needsPrevious ? event.previous : nil
  }

  /// Returns the events with their records replaced by the converted ones.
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
