internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The objects that have left the manifests folder, and are pruned if they stay away.
struct PendingPrunes {
  let gracePeriod: Duration
  private var deadlines: [Bytes: ContinuousClock.Instant] = [:]
  private var changeCount = 0

  init(gracePeriod: Duration) { self.gracePeriod = gracePeriod }

  /// The keys that may be pruned now; nil for all.
  var due: Set<Bytes>? {
    gracePeriod == .zero ? nil : Set(deadlines.filter { $0.value <= .now }.keys)
  }

  var nextDeadline: ContinuousClock.Instant? { deadlines.values.min() }

  /// Starts the grace period of absent objects, and returns those for which it is new.
  mutating func add(_ absent: [ObjectReference]) -> [ObjectReference] {
    let new = absent.filter { deadlines[$0.key] == nil }
    for object in new { deadlines[object.key] = .now + gracePeriod }
    return new
  }

  /// Restarts all grace periods if the folder has had a state in between, which may have held anything.
  mutating func advance(to folder: ManifestFolder) {
    if folder.changeCount > changeCount + 1 { deadlines = [:] }
    changeCount = folder.changeCount
  }

  /// Forgets all but these objects.
  mutating func retain(_ absent: [ObjectReference]) {
    let keys = Set(absent.map(\.key))
    deadlines = deadlines.filter { keys.contains($0.key) }
  }
}
