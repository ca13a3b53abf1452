/// Divides a member's memory between the store, the buffers, the requests and a margin.
///
/// The parts never add up to more than the memory, and none of them shrinks or jumps when the
/// memory grows (docs/adr/0057-memory-budget.md).
package struct MemoryPlan: Hashable, Sendable {
  package let totalBytes: Int

  package init(totalBytes: Int) { self.totalBytes = totalBytes }

  // MARK: The parts

  /// The margin for allocations that nothing counts, and for the heap's free space.
  package var marginBytes: Int { totalBytes / 4 }

  /// The memory for the program, and for its caches and buffers.
  package var bufferBytes: Int { min(256 << 20, totalBytes / 8 * 3) }

  /// The memory that requests have however large the store is.
  package var requestBytesMin: Int { min(256 << 20, totalBytes / 4) }

  /// The default budget of the store: what the other parts leave, but at most half of the memory.
  package var storeBytes: Int {
    min(totalBytes / 2, plannedBytes - bufferBytes - requestBytesMin)
  }

  // MARK: Derived limits

  /// The memory of all parts but the margin. A process that needs more is short of memory.
  package var plannedBytes: Int { totalBytes - marginBytes }

  /// Returns the memory for requests, which includes what the store does not use. It changes in
  /// steps of 1 MiB.
  package func requestBytes(besideStore heldBytes: Int) -> Int {
    let bytes = max(requestBytesMin, plannedBytes - bufferBytes - heldBytes)
    return bytes - bytes % (1 << 20)
  }

  /// The values that one command may read from disk beside a full store. The margin covers them.
  package var commandReadBytes: Int { storeBytes / 2 }

  /// The changes that may wait for the engine. Their values cannot be evicted yet.
  package var engineBacklogBytes: Int { min(256 << 20, cacheScaleBytes / 8) }

  /// The size of which each cache and buffer takes a fraction. It leaves out the fixed overhead,
  /// which dominates in a small container.
  package var cacheScaleBytes: Int { totalBytes - min(512 << 20, totalBytes / 2) }
}
