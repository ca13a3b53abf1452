public import Environment
public import Primitives
internal import Synchronization

/// The store's timeline and the times of its revisions. The replica writes them, and any thread may read them.
public final class StoreHistory: Sendable {
  let id = Mutex<TimelineID?>(nil)
  let times = Mutex(RevisionTimes())

  /// The identity of the store's history; nil until the cluster has reached the feature level `timelines`.
  public var timeline: TimelineID? { id.withLock { $0 } }

  /// See `RevisionTimes.revision(at:current:)`.
  public func revision(at time: WallTime, current: Revision) -> Revision? {
    times.withLock { $0.revision(at: time, current: current) }
  }

  /// See `RevisionTimes.time(of:)`.
  public func time(of revision: Revision) -> WallTime? { times.withLock { $0.time(of: revision) } }
}
