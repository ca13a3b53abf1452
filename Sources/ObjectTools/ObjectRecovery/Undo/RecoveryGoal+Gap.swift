package import KeelsonPrimitives

extension RecoveryGoal {
  /// Makes an undo fail, because the history lacks writes that it may have had to reverse.
  package mutating func noteGap(_ reason: ByteString) {
    notices.append(.omission(.gap(reason)))
  }
}
