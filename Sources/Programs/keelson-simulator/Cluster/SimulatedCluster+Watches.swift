import KeelsonClientHistory
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore

/// A watching client that fails over between members.
struct Watcher {
  var checker: WatchChecker
  let range: KeyRange
  var connection: (stream: WatchStream, member: MemberID, incarnation: Int)?

  /// Creates a watcher of all keys, or of a narrow range.
  init(after revision: Revision, isNarrow: Bool) {
    let from = Bytes((isNarrow ? "/registry/pods/default/p1" : "/").utf8)
    let end = Bytes((isNarrow ? "/registry/pods/default/p3" : "0").utf8)
    range = KeyRange(from, end: end)
    checker = WatchChecker(after: revision, from: from, end: end)
  }
}

extension SimulatedCluster {
  func pull(_ watcher: Int) {
    if let present = watchers[watcher].connection {
      let member = member(present.member)
      if !member.isUp || member.incarnation != present.incarnation || !isQuiet && below(60) == 0 {
        present.stream.close()
        disconnect(watcher)
        mark(.watchMoved)
      } else {
        // A hash, flush or snapshot may have written the tombstones of a lazy range deletion since events were last
        // published. A watch that reads history sees them immediately, so update the expected history first.
        compareHistory(member)
        drain(watcher, present.stream)
      }
    }
    if watchers[watcher].connection == nil { connect(watcher) }
  }

  private func disconnect(_ watcher: Int) {
    watchers[watcher].checker.reconnect()
    watchers[watcher].connection = nil
  }

  private func connect(_ watcher: Int) {
    let up = members.filter(\.isUp)
    guard !up.isEmpty else { return }
    let member = up[below(up.count)]
    guard let hub = member.hub, let store = member.replica?.store else { return }
    if watchers[watcher].checker.last < store.compactedRevision {
      // The missed events are compacted, so restart at the current revision, like a client that relists.
      mark(.watchCompacted)
      compareHistory(member)
      watchers[watcher].checker.begin(after: store.currentRevision)
    }
    let stream = hub.openStream(onReady: {})
    var request = WatchRequest(watchers[watcher].range)
    request.startRevision = watchers[watcher].checker.last.next
    _ = stream.create(request)
    if below(4) == 0 { stream.requestProgress() }
    watchers[watcher].connection = (stream, member.id, member.incarnation)
  }

  private func drain(_ watcher: Int, _ stream: WatchStream) {
    let history = machines.history
    for _ in 0..<50 {
      switch stream.next(maxBytes: 1 << 16) {
      case .none: return
      case .needsHistory:
        mark(.watchHistory)
        stream.readHistory()
      case .progress(_, let revision):
        check(watchers[watcher].checker.take(progressAt: revision, in: history))
      case .canceled:
        mark(.watchCompacted)
        stream.close()
        return disconnect(watcher)
      case .events(_, let revision, let events, let isFragment):
        for event in events {
          let record = event.record
          check(
            watchers[watcher].checker.take(
              .init(key: record.key, value: record.isTombstone ? nil : record.value),
              at: event.revision.main, in: history))
        }
        if !isFragment {
          check(watchers[watcher].checker.take(progressAt: revision, in: history))
        }
      }
    }
  }
}
