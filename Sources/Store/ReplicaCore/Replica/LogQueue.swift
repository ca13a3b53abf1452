internal import DequeModule
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonWriteAheadLog

/// Raft's `persist` effects, on their way to the log. They wait here while the log is being written, and
/// then share its next write. Raft bounds their size (`RaftSettings.unsyncedBytes`).
struct LogQueue {
  private enum Change {
    case truncation(from: LogIndex)
    case entry(LogEntry)
    /// The end of an effect.
    case end(PersistNumber, HardState?)
  }

  private var changes: Deque<Change> = []
  /// The last effect that was added.
  private(set) var lastAdded: PersistNumber?

  var isEmpty: Bool { changes.isEmpty }

  mutating func add(_ persist: Persist, entries: ArraySlice<LogEntry>) {
    if let from = persist.truncateFrom {
      changes.append(.truncation(from: from))
    }
    for entry in entries {
      changes.append(.entry(entry))
    }
    changes.append(.end(persist.number, persist.hardState))
    lastAdded = persist.number
  }

  /// Moves as many changes to the log's buffer as fit into one write.
  /// - Returns: the last effect that this write completes, if any.
  mutating func move(to log: WriteAheadLog) throws(LogError) -> PersistNumber? {
    var completed: PersistNumber?
    while let change = changes.popFirst() {
      switch change {
      case .truncation(let from):
        try log.truncateSuffix(from: from)
      case .entry(let entry):
        guard log.hasRoom(for: entry) else {
          changes.prepend(change)
          return completed
        }
        try log.append(entry)
      case .end(let number, let hardState):
        if let hardState { try log.setHardState(hardState) }
        completed = number
      }
    }
    return completed
  }
}
