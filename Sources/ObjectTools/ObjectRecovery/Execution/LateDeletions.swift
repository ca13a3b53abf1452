internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Follows a deletion that controllers are still carrying out while a recovery takes it back.
struct LateDeletions {
  /// The revision through which the history has been read.
  private var revision: Revision
  /// The keys of the objects that return, and of what has gone with them since.
  private var returning: Set<Bytes> = []
  /// The UIDs of the objects that the recovery itself ends, and of what has gone with them.
  private var ended: Set<ByteString> = []
  /// The revision of the last deletion that has been found.
  private(set) var last = Revision.zero

  init(after revision: Revision) { self.revision = revision }

  /// Returns the objects that have gone since the last call, and depend on one that a plan brings back.
  /// Each is as it was before its deletion started.
  mutating func read(for plan: RecoveryPlan, in cluster: LiveCluster, _ table: ResourceTable)
    async throws -> [PastObject]
  {
    returning.formUnion(plan.steps.filter(\.returns).map(\.key))
    ended.formUnion(plan.steps.filter(\.endsLiveObject).compactMap(\.live?.uid))
    if returning.isEmpty { return [] }

    let history = cluster.history
    let (deletions, end) = try await cluster.deletions(after: revision)
    revision = end

    var found: [PastObject] = []
    for deletion in deletions {
      let before = Revision(deletion.modRevision.rawValue - 1)
      let states = try await history.records(at: [deletion.key], revision: before) { _ in true }
      guard let state = states.first, !state.isTerminating, let type = table.type(ofKey: state.key)
      else { continue }

      let object = PastObject(state, of: type)
      let uids =
        [object.metadata?.uid].compactMap(\.self) + (object.metadata?.owners ?? []).map(\.uid)
      if uids.contains(where: ended.contains) {
        ended.insert(uids[0])
      } else if object.parentKeys(table).contains(where: returning.contains),
        try await !Self.isByPerson(deletion, in: history)
      {
        returning.insert(object.key)
        found.append(object)
        last = deletion.modRevision
      }
    }
    return found
  }

  private static func isByPerson(_ write: StoredRecord, in history: any RecordHistory) async throws
    -> Bool
  {
    var isByPerson = false
    let before = Revision(write.modRevision.rawValue - 1)
    _ = try await history.forEachWrite(of: [write.key], after: before, through: write.modRevision) {
      _ in
      true
    } body: { _, author in
      isByPerson = author.map(ClientName.isHuman) == true
    }
    return isByPerson
  }
}

extension RecoveryGoal {
  /// Adds objects that controllers have deleted after the search, with some of the targets.
  mutating func add(late objects: [PastObject]) {
    var indexes = Dictionary(targets.indices.map { (targets[$0].object.key, $0) }) { $1 }
    for object in objects {
      if indexes[object.key] == nil, !object.isLeftToControllers {
        indexes[object.key] = targets.count
        let reversal = isUndo ? Reversal(object.type, from: object.record, in: pastTable) : nil
        targets.append(Target(object: object, reversal: reversal, followsDeletion: true))
      }

      // The search itself may have seen the deletion.
      guard let index = indexes[object.key], let current = targets[index].reversal?.current,
        !current.isTerminating, current.uid == object.metadata?.uid
      else { continue }
      targets[index].reversal?.catchUp(with: object.record)
      targets[index].reversal?.followSelected(.deletion, to: nil)
    }
  }
}
