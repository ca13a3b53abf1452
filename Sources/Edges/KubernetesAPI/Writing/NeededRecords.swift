internal import APIMachinery
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// The records that changes of objects go by: namespaces, limits, accounts, classes. Most changes need the same few, and
/// these seldom change.
///
/// Whoever asks after a change was acknowledged gets it.
final class NeededRecords: Sendable {
  /// What is asked for together.
  private struct Needs: Hashable {
    let keys: [Bytes]

    // An array would have each byte hashed by itself.
    func hash(into hasher: inout Hasher) {
      for key in keys { unsafe key.withUnsafeBytes { unsafe hasher.combine(bytes: $0) } }
    }
  }

  private struct State {
    var answers: [Needs: [Bytes: StoredRecord]] = [:]
    /// How many changes there had been when they were read.
    var changes: Int64 = 0
  }

  private let store: Store
  private let changes: ChangeCounter
  private let state = Mutex(State())

  /// Records of one kind that may decide about a change which is worked on where the request lives.
  private static let recordsMax = 16
  /// Answers that are kept. Beyond: all are read anew.
  private static let responsesMax = 512
  /// What the keys begin with whose records are kept.
  private static let prefixes = [
    "ingressclasses", "limitranges", "namespaces", "priorityclasses", "runtimeclasses",
    "serviceaccounts", "storageclasses",
  ].map { name in
    guard let type = ResourceTable.kubernetes.type(named: name) else {
      fatalError("the table has no \(name)")
    }
    return type.prefix()
  }

  init(_ store: Store) {
    self.store = store
    changes = store.countChanges(below: Self.prefixes)
  }

  /// The records at some keys, and those behind keys that end with a slash; nil if they are many or long, or in the engine.
  func records(at needs: [Bytes]) -> [Bytes: StoredRecord]? {
    if needs.isEmpty { return [:] }
    // Before the records: what changes meanwhile is read again.
    let count = changes.count
    let known = state.withLock { $0.changes == count ? $0.answers[Needs(keys: needs)] : nil }
    if let known { return known }
    guard let found = read(needs) else { return nil }
    if needs.allSatisfy({ need in Self.prefixes.contains { need.starts(with: $0) } }) {
      state.withLock { state in
        if state.changes != count || state.answers.count >= Self.responsesMax {
          state.answers = [:]
        }
        state.changes = count
        state.answers[Needs(keys: needs)] = found
      }
    }
    return found
  }

  private func read(_ needs: [Bytes]) -> [Bytes: StoredRecord]? {
    var found: [Bytes: StoredRecord] = [:]
    for need in needs {
      if need.last == UInt8(ascii: "/") {
        guard let records = few(behind: need) else { return nil }
        for record in records { found[record.key] = record }
      } else if let record = store.get(need, in: need.indices).record {
        if record.lacksValue || record.valueCount > KubernetesCall.shortBytes { return nil }
        found[need] = StoredRecord(record)
      }
    }
    return found
  }

  /// The records whose keys begin with a prefix; nil if they are many or long, or in the engine.
  private func few(behind prefix: Bytes) -> [StoredRecord]? {
    let range = RangeOperation(.prefix(prefix))
    guard store.estimatedCost(of: range) <= Self.recordsMax,
      let records = try? store.range(range).records,
      records.reduce(0, { $0 + $1.valueCount }) <= KubernetesCall.shortBytes
    else { return nil }
    return records.map(StoredRecord.init)
  }
}
