internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ApplySetReport {
  /// How a member differs from its manifest in the set's last version.
  private enum Drift: ByteString {
    case matching = "none"
    case changed
    case missing
    /// An apply would not undo a difference, because the member is a hook or has a rule.
    case ignored
    case unknown
  }

  /// Returns each member of the last version, with its readiness and drift.
  func members(of set: ApplySet, _ history: ApplySetHistory) async throws -> [Value] {
    guard let last = history.versions.last else { return [] }
    let manifests = try await history.contents(of: last).manifests
    try ApplySetHistory.checkReading(manifests, admission)
    let staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
    let records = try await staged.recordsByKey(at: Array(manifests.keys))
    let compared = manifests.filter { records[$0.key] != nil && ReleaseHook($0.value) == nil }
    let (drifts, additions) = try await drifts(of: compared, in: set, staged)

    return manifests.sorted { isOrdered($0.key, before: $1.key) }.map { key, manifest in
      let member = ObjectReference(member: manifest, at: key)
      let isHook = ReleaseHook(manifest) != nil
      func entry(_ readiness: Value, _ drift: Drift, reason: ByteString? = nil) -> Value {
        Self.identity(of: member).with("readiness", readiness).with(
          "drift", .string(drift.rawValue)
        )
        .with("reason", reason.map(Value.string)).with("hook", isHook ? .bool(true) : nil)
        .with("added", additions[key].map { .array($0.map(Self.description)) })
      }
      guard let record = records[key] else {
        let mayGo = isHook || ApplyRule.createOnce.mark(on: manifest) != nil
        return entry("absent", mayGo ? .ignored : .missing)
      }
      let stored = StoredValue(record.value)
      guard let live = stored.object else {
        return entry("unknown", .unknown, reason: "it is \(stored.problem)")
      }

      let isIgnored =
        isHook || ApplyRule.preventsUpdates(of: manifest) || ApplyRule.suspend.mark(on: live) != nil
      let drift = isIgnored ? .ignored : drifts[ByteString(decoding: key)] ?? .unknown
      switch Readiness(of: live, member.type) {
      case .ready: return entry("ready", drift)
      case .inProgress(let reason): return entry("waiting", drift, reason: reason)
      case .failed(let reason): return entry("failed", drift, reason: reason)
      }
    }
  }

  private static func description(of field: OwnedField) -> Value {
    Value.object(["field": .string(field.title), "manager": .string(field.writer.manager)])
      .with("time", field.writer.time.map(Value.string))
  }

  /// Plans the manifests again, and returns the results by key. A reader must need no right to write
  /// and cause no webhook call, so the plan has no policies, and none of its messages is shown.
  private func drifts(of manifests: [Bytes: Value], in set: ApplySet, _ staged: StagedStore)
    async throws -> (drifts: [ByteString: Drift], additions: [Bytes: [OwnedField]])
  {
    var options = ImportOptions()
    options.isDryRun = true
    options.showsDifferences = true
    options.mode = .applySet(
      Membership(
        set: set, author: "", operation: .rollback(Rollback()),
        last: VersionContents(manifests: manifests)))
    var direct = DirectAdmission()
    direct.policies = AdmissionPolicies()
    var planner = ManifestImport(
      into: staged, options: options, admission: direct, now: { 0 }, random: { 0 })

    var drifts: [ByteString: Drift] = [:]
    let files = manifests.sorted { isOrdered($0.key, before: $1.key) }
      .map { LoadedFile(name: ByteString(decoding: $0.key), bytes: $0.value.json) }
    _ = try await planner.run(files) { event in
      switch event {
      case .imported(let manifest, _, let difference):
        drifts[manifest.file] = difference.isEmpty ? .matching : .changed
      case .skipped(let notice): drifts[notice.file] = .changed
      // An immutable field differs.
      case .failed(let error) where error.cause != nil || error.code == 409:
        drifts[error.file] = .changed
      default: break
      }
    }
    for key in planner.additions.keys {
      drifts[ByteString(decoding: key)] = .changed
    }
    return (drifts, planner.additions)
  }
}
