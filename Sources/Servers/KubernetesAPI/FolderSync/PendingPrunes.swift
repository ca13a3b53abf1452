internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The objects that have left the manifests folder, and are pruned if they stay away.
struct PendingPrunes {
  let gracePeriod: Duration
  private var deadlines: [Bytes: ContinuousClock.Instant] = [:]
  private var changeCount = 0
  /// When the last apply has started.
  private var lastApply = ContinuousClock.now

  init(gracePeriod: Duration) { self.gracePeriod = gracePeriod }

  /// The keys that may be pruned now; nil for all.
  var due: Set<Bytes>? {
    gracePeriod == .zero ? nil : Set(deadlines.filter { $0.value <= .now }.keys)
  }

  /// A prune that is overdue has been left out, and is tried again with the next regular apply.
  var nextDeadline: ContinuousClock.Instant? { deadlines.values.filter { $0 > lastApply }.min() }

  /// Starts the grace period of absent objects, and returns those for which it is new.
  mutating func add(_ absent: [ObjectReference]) -> [ObjectReference] {
    // Without a grace period, only a prune that was left out is postponed.
    let new = absent.filter { deadlines[$0.key] == nil && gracePeriod > .zero }
    for object in new { deadlines[object.key] = .now + gracePeriod }
    return new
  }

  /// Restarts all grace periods if the folder has had a state in between, which may have held anything.
  mutating func advance(to folder: ManifestFolder) {
    if folder.changeCount > changeCount + 1 { deadlines = [:] }
    changeCount = folder.changeCount
    lastApply = .now
  }

  /// Forgets all but these objects.
  mutating func retain(_ absent: [ObjectReference]) {
    let keys = Set(absent.map(\.key))
    deadlines = deadlines.filter { keys.contains($0.key) }
  }
}
