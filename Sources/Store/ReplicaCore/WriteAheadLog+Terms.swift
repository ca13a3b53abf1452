internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonWriteAheadLog

extension WriteAheadLog {
  /// The terms of all entries, in Raft's representation. Cost: one in-memory lookup per entry.
  var terms: TermRuns {
    var runs = TermRuns(after: EntryID(index: base.index, term: base.term))
    while runs.lastIndex < lastIndex {
      guard let term = term(at: runs.lastIndex.next) else {
        invariant(false, "no term for entry \(runs.lastIndex.next) of a log to \(lastIndex)")
        break
      }
      runs.append(term)
    }
    return runs
  }
}
