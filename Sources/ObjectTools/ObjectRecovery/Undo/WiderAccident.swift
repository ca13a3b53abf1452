internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The deletions around those that a command reverses: the run of one person's deletions in the same
/// namespaces that no other change by a person interrupts.
package struct WiderAccident: Sendable {
  /// The revision before the run, and its last one.
  package let start: Revision
  package let end: Revision
  /// Nil unless the run stays in one namespace.
  package let namespace: ByteString?
  /// Nil if it is not recorded.
  package let author: ByteString?
  /// The titles of the run's objects that are still gone, by key.
  var lost: [Bytes: ByteString]

  private static let revisionsMax = Int64(RecoveryLimits.surroundingRevisions)

  package var lostObjects: ByteString { lost.values.sorted().listed }

  /// - Parameter deleted: objects, each with the revision before its deletion, in that order.
  /// - Parameter compacted: the revision up to which the history is compacted.
  /// - Parameter start: if set, the result is nil unless the run begins before it.
  init?(
    around deleted: [(object: PastObject, revision: Revision)], in history: some RecordHistory,
    compacted: Revision, _ table: ResourceTable, beginningBefore start: Revision? = nil
  ) async throws {
    guard let first = deleted.first, let last = deleted.last else { return nil }
    let homes = Set(
      deleted.map {
        WriteSelection.home(of: $0.object.record.objectOrStandIn($0.object.type), $0.object.type)
      })
    let places = table.prefixes(in: Set(homes.compactMap(\.self)))

    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func search(before: Int64, after: Int64) async throws -> Self? {
      let log = try await WriteLog(
        after: max(compacted, Revision(max(1, first.revision.rawValue - before))),
        through: Revision(last.revision.rawValue + after), at: places,
        entriesMax: 2 * RecoveryLimits.surroundingRevisions, of: history)
      return Self(around: last.revision, at: homes, log.attributed(log.kinds(besides: table)))
    }

    // Most runs are short, and the writes far from them should cost nothing.
    let near = Self.revisionsMax / 10
    func margin(forRunOf length: Int64) -> Int64 { length > near / 2 ? Self.revisionsMax : near }
    if let start {
      let oldest = max(compacted, Revision(max(1, first.revision.rawValue - near)))
      guard try await Self.hasDeletion(at: places, after: oldest, through: start, in: history),
        let earlier = try await search(before: near, after: 1), earlier.start < start
      else { return nil }
    }
    guard let run = try await search(before: near, after: near) else { return nil }

    let before = margin(forRunOf: first.revision.rawValue - run.start.rawValue)
    let after = margin(forRunOf: run.end.rawValue - last.revision.rawValue)
    self = max(before, after) == near ? run : try await search(before: before, after: after) ?? run
  }

  /// Unlike a search, this holds no object, and looks up no author.
  private static func hasDeletion(
    at places: [Bytes], after start: Revision, through last: Revision,
    in history: some RecordHistory
  ) async throws -> Bool {
    guard start < last else { return false }
    var isFound = false
    _ = try await history.forEachWrite(of: places, after: start, through: last) {
      isFound = isFound || $0.value.isEmpty || $0.isTerminating || HelmRelease.isUninstalling($0)
      return false
    } body: { _, _ in
    }
    return isFound
  }

  /// - Parameter homes: the namespaces, and nil for the objects that belong to none.
  init?(around revision: Revision, at homes: Set<ByteString?>, _ writes: [AttributedWrite]) {
    let requests = writes.filter { write in
      write.request != nil
        && write.change.states.contains {
          homes.contains(WriteSelection.home(of: $0, write.type))
        }
    }
    func user(of write: AttributedWrite) -> ByteString? {
      write.request?.author.flatMap { $0.isEtcdClient ? nil : $0.user }
    }

    let before = requests.prefix { $0.entry.record.modRevision <= revision }
    let after = requests.dropFirst(before.count)
    let deleter = after.first.flatMap(user)
    func belongs(_ write: AttributedWrite) -> Bool {
      let isDeletion =
        write.kind == .deletion || write.entry.state.map(HelmRelease.isUninstalling) == true
      return isDeletion && user(of: write) == deleter
    }

    author = deleter
    let run = before.reversed().prefix(while: belongs).reversed() + after.prefix(while: belongs)
    guard let first = run.first, let last = run.last else { return nil }
    start = Revision(first.entry.record.modRevision.rawValue - 1)
    end = last.entry.record.modRevision
    namespace = homes.count == 1 ? homes.first ?? nil : nil

    // What Kubernetes has deleted with an object is named by that object.
    let lastKinds = Dictionary(writes.map { ($0.key, $0.kind) }) { $1 }
    let gone = run.filter {
      !$0.isConsequence && [.deletion, .finalization].contains(lastKinds[$0.key])
    }
    lost = Dictionary(gone.map { ($0.key, PastObject($0.entry.record, of: $0.type).title) }) { $1 }
  }
}
