internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
internal import Synchronization

/// Caches what lists derive from records, for the next lists of the same records.
///
/// A full cache takes no more entries. If it evicted the oldest instead, a list that is larger than
/// the cache would find none. All entries are dropped together, a fixed time after the first.
package final class ListCache<Value: Sendable>: Sendable {
  package struct Key: Hashable, Sendable {
    private let revision: SubRevision
    private let variant: Int

    /// - Parameter revision: that of the record, which identifies it.
    /// - Parameter variant: identifies all else that the value depends on.
    package init(_ revision: SubRevision, variant: Int) {
      self.revision = revision
      self.variant = variant
    }
  }

  private struct State {
    var values: [Key: Value] = [:]
    var byteCount = 0
  }

  /// The approximate memory of an entry, besides its value.
  private static var entryBytes: Int { 192 }

  private let bytesMax: Int
  private let lifetime: Duration
  private let state = Mutex(State())

  package init(
    bytesMax: Int = KubernetesLimits.listCacheBytes,
    lifetime: Duration = .seconds(KubernetesLimits.listCacheSeconds)
  ) {
    self.bytesMax = min(bytesMax, ResourceLimits.present.budgetBytes / 64)
    self.lifetime = lifetime
  }

  package var byteCount: Int { state.withLock { $0.byteCount } }

  package subscript(key: Key) -> Value? { state.withLock { $0.values[key] } }

  /// Adds a value if there is room for it.
  package func insert(_ value: Value, byteCount: Int, for key: Key) {
    let isFirst = state.withLock { state in
      let total = state.byteCount + byteCount + Self.entryBytes
      guard total <= bytesMax, state.values[key] == nil else { return false }

      state.values[key] = value
      state.byteCount = total
      return state.values.count == 1
    }
    guard isFirst else { return }

    Task { [weak self, lifetime] in
      try? await Task.sleep(for: lifetime)
      // The values are freed outside the lock.
      _ = self?.state.withLock { exchange(&$0, with: State()) }
    }
  }
}
