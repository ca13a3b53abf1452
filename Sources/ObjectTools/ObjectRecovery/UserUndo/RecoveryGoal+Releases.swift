internal import KeelsonOperations
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// Helm's record of a release lists all its objects. So its reader may learn which of them an undo leaves.
extension RecoveryGoal {
  /// The names of the releases whose records are among the targets.
  package var recordedReleases: [ByteString] {
    let records = targets.map(\.object.record).filter(HelmRelease.isRecord)
    return Set(records.compactMap { $0.object.flatMap(HelmRelease.init(of:))?.name }).sorted()
  }

  /// Names the objects that a release's own undo would write, and that the user may not list.
  package mutating func noteObjects(of release: RecoveryGoal, outside visible: KeyScope) {
    let hidden = release.targets.filter { target in
      !visible.covers(target.object.key) && target.reversal?.result != .reached
        && target.object.record.object.flatMap(HelmRelease.init(of:)) != nil
    }
    if !hidden.isEmpty {
      notices.append(.omission(.beyondRights(hidden.map(\.object.title))))
    }
  }
}
