internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// The ClusterIP and NodePort allocator of one client's concurrent writes.
///
/// Plans are pipelined: each assumes the allocations of the earlier ones, without waiting for their
/// commits. Its transaction succeeds only if theirs did.
actor SharedAllocator {
  private enum Update { case none, resume, reload }

  private let store: any WritableObjectStore
  private let flags: ServiceRanges.Flags?
  /// Nil if the store has no ClusterIP range.
  private var allocator: ServiceAllocator?
  private var neededUpdate = Update.reload
  /// Counts the updates. The transactions of one generation depend on each other.
  private var generation = 0
  /// The writes that wait for the lock, at most one for each task of an import. Nil if it is free.
  private var waiting: [CheckedContinuation<Void, Never>]?

  init(_ store: any WritableObjectStore, _ flags: ServiceRanges.Flags?) {
    self.store = store
    self.flags = flags
  }

  func lock() async {
    guard waiting != nil else {
      waiting = []
      return
    }
    await withCheckedContinuation { waiting?.append($0) }
  }

  func unlock() {
    if waiting?.isEmpty == false { waiting?.removeFirst().resume() } else { waiting = nil }
  }

  /// Returns the allocator, and whether it is older than this call. Hold the lock.
  func current(reloading: Bool) async throws(StoreFailure) -> (ServiceAllocator?, isCached: Bool) {
    if reloading { neededUpdate = .reload }
    if neededUpdate == .none { return (allocator, true) }
    generation += 1

    // Most conflicts are among this client's own plans, and need no reading of all Services.
    var isCached = false
    if neededUpdate == .resume {
      let ranges = try await store.recordsByKey(at: ServiceAllocator.recordKeys)
      isCached = allocator?.resume(from: ranges) ?? true
    }
    if !isCached { allocator = try await store.allocator(flags) }
    neededUpdate = .none
    return (allocator, isCached)
  }

  /// Marks a plan's values as allocated, and returns the generation for `invalidate`. Hold the lock.
  func reserve(_ plan: WritePlan) -> Int {
    allocator?.reserve(plan)
    return generation
  }

  /// Has the allocator updated after a conflict, unless that has happened since the reservation.
  /// - Parameter isRepeated: whether the write has had a conflict before. The cause may then be a
  ///   ClusterIP that a kube-apiserver has allocated, which the range records lack.
  func invalidate(_ reserved: Int, isRepeated: Bool) {
    guard reserved == generation, neededUpdate != .reload else { return }
    neededUpdate = isRepeated ? .reload : .resume
  }
}
