internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ApplySetReport {
  /// How a member differs from its manifest in the set's last version.
  private enum Drift: ByteString {
    case matching = "none"
    case changed
    case missing
    /// An apply would not undo a difference, because the member has a rule.
    case ignored
    case unknown
  }

  private struct Finding {
    var readiness: Value
    var reason: ByteString?
    var drift: Drift
    /// The JSON form of what has drifted, and of the values that an apply keeps.
    var fields: [Value] = []
    var change: ObjectChange?
  }

  /// The result of planning the manifests of a set's last version again.
  private struct Comparison {
    let members: SetScope
    let staged: StagedStore
    /// The store's mutating webhooks and policies, which the plan has not run.
    let mutators: MutatedResources
    /// The drift of each member by its key, if the plan has revealed it.
    let drifts: [ByteString: Drift]
    /// The keys of the members that an apply cannot repair, because an immutable field differs.
    let irreparable: Set<ByteString>
  }

  /// Returns each member of the last version, with its readiness and drift.
  /// - Parameter withDiffs: whether a member that has drifted gets a `diff` and its `yaml`.
  func members(of set: ApplySet, _ history: ApplySetHistory, withDiffs: Bool) async throws
    -> [Value]
  {
    guard let last = history.versions.last else { return [] }
    let manifests = try await history.contents(of: last).manifests.filter {
      ReleaseHook($0.value) == nil
    }
    try ApplySetHistory.checkReading(manifests, admission)
    let staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
    let records = try await staged.recordsByKey(at: Array(manifests.keys))
    let comparison = try await compare(manifests.filter { records[$0.key] != nil }, in: set, staged)

    var entries: [Value] = []
    for (key, manifest) in manifests.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      let member = ObjectReference(member: manifest, at: key)
      let found = try await finding(about: member, manifest, records[key], comparison)
      entries.append(try entry(of: member, found, withDiff: withDiffs))
    }
    return entries
  }

  private func entry(of member: ObjectReference, _ found: Finding, withDiff: Bool) throws -> Value {
    let hasDrifted = found.drift == .changed || found.drift == .missing
    let fields = found.fields.sorted { $0.string("field") < $1.string("field") }
    let entry = Self.identity(of: member).with("readiness", found.readiness)
      .with("drift", .string(found.drift.rawValue))
      .with("reason", found.reason.map(Value.string))
      .with("fields", hasDrifted || !fields.isEmpty ? .array(fields) : nil)
    guard withDiff, hasDrifted, let change = found.change else { return entry }

    // The diff shows values that the object no longer has.
    let history = ObjectReference(Self.history, namespace: member.namespace, name: "")
    guard try admission.allows("read", history) else {
      return entry.with("omitted", "the diff, which needs the right to read history.keelson.dev")
    }
    return entry.with("diff", .string(change.diff)).with("yaml", .string(change.yaml))
  }

  private func finding(
    about member: ObjectReference, _ manifest: Value, _ record: StoredRecord?,
    _ comparison: Comparison
  ) async throws -> Finding {
    guard let record else {
      let mayGo = ApplyRule.createOnce.mark(on: manifest) != nil
      return Finding(
        readiness: "absent", drift: mayGo ? .ignored : .missing,
        fields: [.object(["change": "deleted"])],
        change: ObjectChange(member.type, from: member.type.strategy.normalize(manifest), to: nil))
    }
    let stored = StoredValue(record.value)
    guard let live = stored.object else {
      return Finding(readiness: "unknown", reason: "it is \(stored.problem)", drift: .unknown)
    }

    let isIgnored =
      ApplyRule.preventsUpdates(of: manifest) || ApplyRule.suspend.mark(on: live) != nil
    let drift =
      isIgnored ? .ignored : comparison.drifts[ByteString(decoding: record.key)] ?? .unknown
    var found =
      switch Readiness(of: live, member.type) {
      case .ready: Finding(readiness: "ready", drift: drift)
      case .inProgress(let reason): Finding(readiness: "waiting", reason: reason, drift: drift)
      case .failed(let reason): Finding(readiness: "failed", reason: reason, drift: drift)
      }
    guard drift == .changed || drift == .matching else { return found }

    let kept = comparison.members.kept[member.key] ?? []
    let overridden = try await overriding(kept, of: member)
    found.fields = kept.map { MemberDrift.entry($0.field.title, "kept", by: $0.field.writer) }
    if drift == .changed || !overridden.isEmpty {
      try await explain(&found, of: member, manifest, (record, live), overridden, comparison)
    }
    return found
  }

  /// Returns the kept values that are drift. A client chooses its field manager, so no name excuses
  /// a value. Only an empty string in the manifest does, or an autoscaler of the object.
  private func overriding(_ kept: [KeptValue], of member: ObjectReference) async throws
    -> [KeptValue]
  {
    let values = kept.filter { $0.wanted != "" }
    guard values.contains(where: \.isScale) else { return values }
    let autoscalers = try await Autoscalers(of: member, in: store)
    return values.filter { !$0.isScale || !autoscalers.mayHaveSet($0.stored) }
  }

  /// Finds how a member has changed from what its manifest asks for.
  private func explain(
    _ found: inout Finding, of member: ObjectReference, _ manifest: Value,
    _ stored: (record: StoredRecord, object: Value), _ overridden: [KeptValue],
    _ comparison: Comparison
  ) async throws {
    let apiVersion = manifest.string("apiVersion")
    func comparable(_ object: Value) -> Value {
      // The plan raises the generation, which is no drift.
      StorageVersion.converted(object, to: apiVersion).with(path: ["metadata", "generation"], nil)
    }
    let live = comparable(stored.object)
    let table = comparison.members.kinds.table
    let schema = StorageVersion.schema(of: member.type, apiVersion, in: table.schema)

    var applied: Value
    if !comparison.irreparable.contains(ByteString(decoding: member.key)),
      let planned = comparison.staged.knownRecord(member.key).flatMap({
        StoredValue($0.value).object
      })
    {
      applied = comparable(planned)
    } else {
      applied = ManifestMerge.merged(
        member.type.strategy.normalize(manifest), into: live, member.type, schema)
      applied = schema.map { ObjectDefaults.defaulted(applied, $0).inResponseForm($0) } ?? applied
    }
    // An apply leaves the fields that people have added, but they are drift too.
    let writers = OtherWriters(of: manifest, member, schema)
    let added = comparison.members.additions[member.key] ?? writers.drift(in: applied)
    let wanted = writers.addedFields(in: applied).removing(added, from: applied)

    let mayBeMutated =
      comparison.mutators.include(member.type) && MemberDrift.isLastApplied(manifest, to: live)
    let drift = MemberDrift(of: live, from: wanted, schema, mayBeMutated: mayBeMutated)
    var edits = EtcdEdits()
    if let recordHistory {
      try await edits.search(
        drift.admitted, of: stored.record, member.type, table, in: store, recordHistory)
    }

    let isExcused = drift.isAdmitted && edits.certain.isEmpty && overridden.isEmpty
    found.drift = !isExcused ? .changed : edits.possible.isEmpty ? .matching : .unknown
    found.fields += drift.fields(with: edits.certain.union(edits.possible))
    let original = overridden.reduce(wanted) { $1.field.setting($1.wanted, in: $0, schema) }
    found.change = ObjectChange(member.type, from: original, to: live)
  }

  /// Plans the manifests again. A reader must need no right to write and cause no webhook call, so
  /// the plan has no policies, and none of its messages is shown.
  private func compare(_ manifests: [Bytes: Value], in set: ApplySet, _ staged: StagedStore)
    async throws -> Comparison
  {
    var options = ImportOptions()
    options.isDryRun = true
    options.showsDifferences = true
    let membership = Membership(
      set: set, author: "", operation: .rollback(Rollback()),
      last: VersionContents(manifests: manifests))
    var direct = DirectAdmission()
    direct.policies = AdmissionPolicies()
    let members = SetScope(
      membership, ObjectImport(staged, direct, options, now: { 0 }, random: { 0 }))
    let planner = Planner(members, members.kinds)

    var drifts: [ByteString: Drift] = [:]
    var irreparable: Set<ByteString> = []
    let files = manifests.sorted { isOrdered($0.key, before: $1.key) }
      .map { LoadedFile(name: ByteString(decoding: $0.key), bytes: $0.value.json) }
    planner.log.sink = { event in
      switch event {
      case .imported(let manifest, let action, let difference):
        if action == .replaced {
          irreparable.insert(manifest.file)
        }
        drifts[manifest.file] = difference.isEmpty ? .matching : .changed
      case .skipped(let notice): drifts[notice.file] = .changed
      case .failed(let error) where error.cause != nil || error.code == 409:
        drifts[error.file] = .changed
        irreparable.insert(error.file)
      default: break
      }
    }
    try await planner.write(ManifestInput(files, membership.readingRules))
    for key in members.additions.keys {
      drifts[ByteString(decoding: key)] = .changed
    }
    return Comparison(
      members: members, staged: staged, mutators: try await MutatedResources(in: store),
      drifts: drifts, irreparable: irreparable)
  }
}
