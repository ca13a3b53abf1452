package import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
package import KeelsonMember
package import KeelsonPrimitives
package import KeelsonRequests
internal import Synchronization

/// Builds an index when a list first uses a label, a field or a selector, and keeps it while it is used.
///
/// Writes do not touch the indexes, which read the store's recent events instead. See docs/adr/0021-selector-indexes.md.
package final class SelectorIndexes: Sendable {
  /// Called once, on any thread, when a build has ended.
  package typealias Waiter = @Sendable () -> Void

  package enum Lookup: Equatable {
    /// A superset of the keys of the selected objects.
    case candidates(Set<Bytes>)
    /// The caller must scan.
    case unavailable
    /// An index is being built, and the waiter will be called.
    case waiting
  }

  private struct Entry {
    /// Nil during the build, and after a failed one. A failed build is not repeated until the entry expires.
    var index: SelectorIndex?
    /// Nil unless the index is being built.
    var waiters: [Waiter]?
    var secondsLeft = KubernetesLimits.selectorIndexIdleSeconds
  }

  private struct State {
    var entries: [SelectorIndex.Scope: Entry] = [:]
    var isMaintained = false

    var byteCount: Int { entries.values.reduce(0) { $0 + ($1.index?.byteCount ?? 0) } }
    var waiterCount: Int { entries.values.reduce(0) { $0 + ($1.waiters?.count ?? 0) } }

    /// Brings an index up to date, or removes it if that takes a new build.
    mutating func catchUp(_ scope: SelectorIndex.Scope) {
      if entries[scope]?.index?.catchUp() == false { entries[scope] = nil }
    }
  }

  /// The delay before a failed build may be repeated.
  private static let retrySeconds = 60

  private let store: DecryptingStore
  private let readers: ReaderPool
  private let maxBytes: Int
  private let isStopping: @Sendable () -> Bool
  private let state = Mutex(State())

  package init(
    _ store: DecryptingStore, _ readers: ReaderPool,
    maxBytes: Int = ResourceLimits.present.budgetBytes / 16,
    isStopping: @escaping @Sendable () -> Bool
  ) {
    (self.store, self.readers, self.maxBytes, self.isStopping) = (
      store, readers, maxBytes, isStopping
    )
  }

  package var byteCount: Int { state.withLock { $0.byteCount } }

  /// Finds the objects below a prefix that may match a selector at a revision. Does not block on I/O.
  /// - Parameter isClusterWide: whether the prefix is that of a whole resource.
  /// - Parameter maximum: the number of candidates beyond which a scan is preferred.
  /// - Parameter waiter: if nil, no index is built or waited for.
  package func lookUp(
    _ selector: ObjectSelector, below prefix: Bytes, isClusterWide: Bool, at revision: Revision,
    maximum: Int, waiter: Waiter?
  ) -> Lookup {
    var requirements = selector.equalities.map { (IndexCriterion.field($0.field), $0.values) }
    // It comes last, because the index of a label or field serves other selectors too.
    if selector.isWorthOwnIndex {
      requirements.append((.selector(selector), [IndexCriterion.matching]))
    }

    return state.withLock { state in
      var missing: [SelectorIndex.Scope] = []
      for (criterion, values) in requirements {
        let scope = SelectorIndex.Scope(prefix: prefix, criterion: criterion)
        state.catchUp(scope)
        guard state.entries[scope]?.index != nil else {
          missing.append(scope)
          continue
        }
        state.entries[scope]?.secondsLeft = KubernetesLimits.selectorIndexIdleSeconds
        if let keys = state.entries[scope]?.index?.candidates(
          for: values, at: revision, maximum: maximum)
        {
          return .candidates(keys)
        }
      }
      guard let waiter, !missing.isEmpty, state.waiterCount < KubernetesLimits.waitingObjectReads
      else {
        return .unavailable
      }
      for scope in missing {
        if state.entries[scope] == nil,
          Self.hasRoom(for: scope, isClusterWide: isClusterWide, in: state)
        {
          // The index of a selector that matches too many objects would never be used.
          startBuild(scope, keysMax: scope.criterion.isSelector ? maximum : .max, in: &state)
        }
        if state.entries[scope]?.waiters?.append(waiter) != nil { return .waiting }
      }
      return .unavailable
    }
  }

  /// Like `lookUp`, but cheap enough for an event loop: it neither waits for the lock, nor reads
  /// objects to bring an index up to date.
  package func quickLookUp(
    _ selector: ObjectSelector, below prefix: Bytes, at revision: Revision, maximum: Int
  ) -> Set<Bytes>? {
    guard let (field, values) = selector.equalities.first else { return nil }
    let scope = SelectorIndex.Scope(prefix: prefix, criterion: .field(field))
    return state.withLockIfAvailable { state -> Set<Bytes>? in
      guard let position = state.entries.index(forKey: scope),
        let index = state.entries.values[position].index,
        abs(revision.rawValue - index.revision.rawValue) <= maximum
      else { return nil }
      state.entries.values[position].secondsLeft = KubernetesLimits.selectorIndexIdleSeconds
      return index.candidates(for: values, at: revision, maximum: maximum)
    } ?? nil
  }

  /// Clients choose label keys and namespaces freely. They must not crowd out an index such as that of `spec.nodeName`.
  private static func hasRoom(for scope: SelectorIndex.Scope, isClusterWide: Bool, in state: State)
    -> Bool
  {
    if isClusterWide, case .field(let field) = scope.criterion, !field.isLabel { return true }

    // Nor may whole selectors, of which there are far more, crowd out labels.
    let rivals = state.entries.keys.filter { $0.criterion.isSelector == scope.criterion.isSelector }
    return rivals.count < KubernetesLimits.selectorIndexes
      && rivals.count { $0.prefix == scope.prefix } < KubernetesLimits.selectorIndexesOfOnePrefix
  }

  private func startBuild(_ scope: SelectorIndex.Scope, keysMax: Int, in state: inout State) {
    guard readers.submit(isLong: true, { self.build(scope, keysMax: keysMax) }) else { return }
    state.entries[scope] = Entry(waiters: [])
    if state.isMaintained { return }
    state.isMaintained = true
    Task { [weak self] in
      repeat { try await Task.sleep(for: .seconds(1)) } while self?.maintain() == true
    }
  }

  private func build(_ scope: SelectorIndex.Scope, keysMax: Int) {
    let room = maxBytes - state.withLock { $0.byteCount }
    let index = SelectorIndex(scope, store) {
      $0.byteCount <= room && $0.keyCount <= keysMax && !isStopping()
    }
    var entry = Entry(index: index)
    if index == nil { entry.secondsLeft = Self.retrySeconds }
    let previous = state.withLock { [entry] in $0.entries.updateValue(entry, forKey: scope) }
    for waiter in previous?.waiters ?? [] { waiter() }
  }

  /// Runs every second, because the store keeps its events only briefly. Returns whether any entries remain.
  private func maintain() -> Bool {
    state.withLock { state in
      for scope in Array(state.entries.keys) where state.entries[scope]?.waiters == nil {
        state.entries[scope]?.secondsLeft -= 1
        if state.entries[scope]?.secondsLeft == 0 { state.entries[scope] = nil }
        state.catchUp(scope)
      }
      // Indexes grow with their resources. The least recently used ones make room.
      while state.byteCount > maxBytes,
        let oldest = state.entries.filter({ $0.value.index != nil }).min(by: {
          $0.value.secondsLeft < $1.value.secondsLeft
        })
      {
        state.entries[oldest.key] = Entry(secondsLeft: Self.retrySeconds)
      }
      state.isMaintained = !state.entries.isEmpty && !isStopping()
      return state.isMaintained
    }
  }
}
