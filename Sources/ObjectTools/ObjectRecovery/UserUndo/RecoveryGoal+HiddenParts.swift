internal import KeelsonDependencies
internal import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// A user's undo is whole only if an administrator's would write nothing else for the same commands.
extension RecoveryGoal {
  /// Returns the Helm releases of a namespace that it writes to.
  package func releaseNames(in namespace: ByteString?) -> [ByteString] {
    releases.filter { $0.namespace == namespace }.map(\.name).sorted()
  }

  private var releases: Set<HelmRelease> {
    Set(targets.compactMap { HelmRelease(of: $0.object.record) })
  }

  /// Whether another goal has a hidden object that belongs to one of this goal's, as a part of its
  /// release or as its dependent.
  /// - Parameter isOneCommand: whether both select one operation, so that all belong together.
  package func lacksPart(of whole: RecoveryGoal, outside visible: KeyScope, isOneCommand: Bool)
    -> Bool
  {
    let releases = releases
    let owners = Set(targets.compactMap(\.object.metadata?.uid))
    return whole.targets.contains { target in
      guard !visible.covers(target.object.key), target.reversal?.result != .reached else {
        return false
      }
      return isOneCommand || HelmRelease(of: target.object.record).map(releases.contains) == true
        || target.followsDeletion
          && target.object.metadata?.owners.contains { owners.contains($0.uid) } == true
    }
  }

  package mutating func noteHiddenParts() { notices.append(.omission(.beyondRights)) }
}
