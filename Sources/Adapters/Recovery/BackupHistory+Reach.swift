package import KeelsonStoredObjects

extension BackupHistory {
  /// Returns the reach of the snapshot, or of the plan's full backup. A target's errors list its ranges.
  package func reach() throws -> HistoryReach {
    HistoryReach(oldest: try compacted(), cause: .backup)
  }
}
