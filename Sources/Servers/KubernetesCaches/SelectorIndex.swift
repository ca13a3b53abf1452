internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// The keys below a prefix, grouped by one criterion.
struct SelectorIndex: Sendable {
  /// What is indexed.
  package struct Scope: Hashable, Sendable {
    /// The key prefix of a resource, or of its objects in one namespace.
    let prefix: Bytes
    let criterion: IndexCriterion
  }

  /// The approximate memory of an entry, besides its key or value.
  private static let entryBytes = 128
  /// The number of events that are copied from the store at once.
  private static let eventsAtOnce = 1_024

  private let scope: Scope
  private let store: DecryptingStore
  /// The revision that the index shows.
  private(set) var revision: Revision
  private var keys: [SelectorField.Content: Set<Bytes>] = [:]
  private var contents: [Bytes: SelectorField.Content] = [:]
  private(set) var byteCount = 0

  var keyCount: Int { contents.count }

  /// Reads all objects of a scope. Returns nil if one cannot be read or if `shouldContinue`, which gets the index
  /// so far, returns false. May block on disk I/O and on a KMS plugin.
  init?(_ scope: Scope, _ store: DecryptingStore, while shouldContinue: (SelectorIndex) -> Bool) {
    guard var cursor = try? store.raw.cursor(RangeOperation(.prefix(scope.prefix))) else {
      return nil
    }
    (self.scope, self.store, revision) = (scope, store, cursor.revision)
    while true {
      guard
        let chunk = try? cursor.read(maxRecords: ChunkLimits.records, maxBytes: ChunkLimits.bytes),
        let records = try? store.decrypted(chunk.records)
      else { return nil }
      for record in records {
        set(record.withValueSpan(scope.criterion.content), for: record.key)
      }
      guard shouldContinue(self) else { return nil }
      if chunk.summary != nil { return }
    }
  }

  /// Applies the store's new events. Returns false if they are no longer in memory, as after a snapshot install.
  mutating func catchUp() -> Bool {
    let last = store.raw.completeRevision
    let isComplete = Self.forEachChange(
      in: store.raw, below: scope.prefix, after: revision, through: last
    ) {
      // A value that cannot be read without blocking becomes a candidate of every list, which then reads it.
      let content: SelectorField.Content =
        $0.isTombstone
        ? .absent
        : store.resident($0)?.withValueSpan(scope.criterion.content) ?? .undecodable
      set(content, for: $0.key)
      return true
    }
    revision = max(revision, last)
    return isComplete
  }

  /// Returns a superset of the keys whose objects had one of `values` at a revision. Returns nil if there are more than
  /// `maximum`, or if the index cannot tell.
  func candidates(for values: [Bytes], at requested: Revision, maximum: Int) -> Set<Bytes>? {
    let groups = (values.map { .value($0) } + [.undecodable]).compactMap { keys[$0] }
    guard groups.reduce(0, { $0 + $1.count }) <= maximum else { return nil }

    var found = groups.dropFirst().reduce(into: groups.first ?? []) { $0.formUnion($1) }
    // An object that has the value at one revision has it at the other, or has changed in between.
    let isComplete = Self.forEachChange(
      in: store.raw, below: scope.prefix, after: min(requested, revision),
      through: max(requested, revision)
    ) {
      found.insert($0.key)
      return found.count <= maximum
    }
    return isComplete ? found : nil
  }

  /// Calls `body` with each record that was written below a prefix. Returns false if some are no longer in memory,
  /// or as soon as `body` does.
  private static func forEachChange(
    in store: Store, below prefix: Bytes, after first: Revision, through last: Revision,
    _ body: (Record) -> Bool
  ) -> Bool {
    var position = first
    while position < last {
      guard
        let slice = store.recentEvents(from: position.next, through: last, maxEvents: eventsAtOnce),
        slice.through > position
      else { return false }
      for event in slice.events where event.record.isBelow(prefix) {
        guard body(event.record) else { return false }
      }
      position = slice.through
    }
    return true
  }

  private mutating func set(_ content: SelectorField.Content, for key: Bytes) {
    let previous = contents[key] ?? .absent
    if previous == content { return }
    if previous != .absent {
      contents[key] = nil
      keys[previous]?.remove(key)
      byteCount -= Self.entryBytes + key.count
      if keys[previous]?.isEmpty == true {
        keys[previous] = nil
        byteCount -= Self.groupBytes(previous)
      }
    }
    if content == .absent { return }
    let group = keys.index(forKey: content)
    // Objects with the same value share its memory.
    contents[key] = group.map { keys.keys[$0] } ?? content
    keys[content, default: []].insert(key)
    byteCount += Self.entryBytes + key.count + (group == nil ? Self.groupBytes(content) : 0)
  }

  private static func groupBytes(_ content: SelectorField.Content) -> Int {
    if case .value(let value) = content { entryBytes + value.count } else { entryBytes }
  }
}
