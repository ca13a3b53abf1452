public import KeelsonPrimitives

/// The source of watch events: the store's recent records in memory, and its history in the engine.
///
/// Called with a stream's lock held, so a source must not call the hub or a stream while it holds a lock that
/// these functions take.
public protocol WatchSource: AnyObject, Sendable {
  /// The newest revision that may be read.
  var currentRevision: Revision { get }
  /// The revision up to which every event can be read: the newest one, unless some are still being written.
  var completeRevision: Revision { get }
  /// The revision below which history has been dropped; 0 if none was.
  var compactedRevision: Revision { get }

  /// Notifies the source that all events up to `revision` have been published. Later ones should stay in memory.
  func notePublished(through revision: Revision)

  /// Returns the recent events of `from...through` in order, in whole transactions, stopping once there are at least
  /// `maxEvents`. Nil if any of them was evicted, or if the result would have more than `longest` events.
  func recentEvents(from: Revision, through: Revision, maxEvents: Int, longest: Int)
    -> WatchEventSlice?

  /// Returns up to `maxEvents` recent events from a sub-revision on, possibly ending inside a transaction.
  func recentEvents(from position: SubRevision, through: Revision, maxEvents: Int) -> [WatchEvent]?

  /// Returns the recent events at `positions`, in order, or nil if any of them was evicted.
  func recentEvents(at positions: ArraySlice<SubRevision>) -> [WatchEvent]?

  /// Like `recentEvents(from:through:maxEvents:longest:)`, but also reads the engine and may block. Nil only if the
  /// result would have more than `longest` events.
  ///
  /// - Throws: `StoreError.compacted` if `from` lies below the compacted revision, and `noMemory` from `load`.
  func historyEvents(
    from: Revision, through: Revision, maxEvents: Int, longest: Int, _ load: HistoryLoad
  ) throws(StoreError) -> WatchEventSlice?
}

extension WatchSource {
  /// Returns recent events, with no limit on the length of a transaction.
  public func recentEvents(from: Revision, through: Revision, maxEvents: Int) -> WatchEventSlice? {
    recentEvents(from: from, through: through, maxEvents: maxEvents, longest: .max)
  }

  /// Returns events from the history with all previous versions, outside the memory budget.
  public func historyEvents(from: Revision, through: Revision, maxEvents: Int, longest: Int)
    throws(StoreError) -> WatchEventSlice?
  {
    try historyEvents(
      from: from, through: through, maxEvents: maxEvents, longest: longest, HistoryLoad())
  }

  /// Returns events from the history, with no limit on the length of a transaction.
  public func historyEvents(from: Revision, through: Revision, maxEvents: Int) throws(StoreError)
    -> WatchEventSlice
  {
    let slice = try historyEvents(
      from: from, through: through, maxEvents: maxEvents, longest: .max)
    guard let slice else {
      fatalError("invariant violated: an unlimited history read returned nil")
    }
    return slice
  }
}

public struct WatchEventSlice: Sendable {
  /// The events, in order; transactions are whole.
  public var events: [WatchEvent]
  /// The revision up to which `events` is complete.
  public var through: Revision

  public init(events: [WatchEvent], through: Revision) {
    self.events = events
    self.through = through
  }
}
