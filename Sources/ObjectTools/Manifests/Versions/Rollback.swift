internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The return of an apply set to one of its versions.
struct Rollback: Sendable {
  private(set) var number: Int64 = 0
  /// All manifests of that version.
  private(set) var manifests: [Bytes: Value] = [:]
  /// What the next version takes over from the hooks of that one.
  private(set) var hooks = HookRecord()
  /// See `VersionContents.restricted`.
  private(set) var restricted: [Bytes: ByteString] = [:]
  /// Whether that version was not checked, so that `restricted` is only a precaution.
  private(set) var isUnchecked = false
  /// The objects that `--skip` names. Some may have left the set since that version.
  private(set) var skipped: Set<Bytes> = []
  /// All objects that are neither written nor pruned.
  private(set) var untouched: Set<Bytes> = []
}

extension Rollback {
  init(to number: Int64, in history: ApplySetHistory, for admission: any WriteAdmission)
    async throws(APIError)
  {
    let version = try history.version(number)
    let contents = try await history.contents(of: version)
    try ApplySetHistory.checkReading(contents.manifests, admission)
    self.init(to: version, contents, restricted: await history.restrictions(in: contents))
  }

  init(to version: ApplySetVersion, _ contents: VersionContents, restricted: [Bytes: ByteString]) {
    self.init(
      number: version.number, manifests: contents.manifests,
      hooks: contents.hooks.restored(wasReady: version.wasReady), restricted: restricted,
      isUnchecked: contents.restricted == nil)
    // A rollback runs no hook.
    untouched = Set(manifests.filter { ReleaseHook($0.value) != nil }.keys)
  }

  /// - Parameter titles: `KIND/NAME` of objects in that version, or in the last one.
  /// - Parameter previous: the manifests of the last version.
  mutating func skip(_ titles: [ByteString], after previous: [Bytes: Value]) throws(APIError) {
    for title in titles {
      let matches = manifests.merging(previous) { $1 }.filter { key, manifest in
        ObjectReference(member: manifest, at: key).isNamed(title)
      }
      if matches.isEmpty { throw .badRequest("skip: neither version has the object \(title)") }
      skipped.formUnion(matches.keys)
    }
    untouched.formUnion(skipped)
  }

  mutating func restore(only keys: Set<Bytes>) {
    untouched.formUnion(Set(manifests.keys).subtracting(keys))
  }

  /// Whether all fields of a member's last manifest give way to those of the earlier one.
  func restoresAllFields(at key: Bytes, after last: Value) -> Bool {
    guard let manifest = manifests[key], !untouched.contains(key) else { return false }
    return ![manifest, last].contains(where: ApplyRule.mayWithholdValues)
  }

  /// Names the ordinary members that are left, because that version has them as hooks.
  func formerHookWarnings(after previous: [Bytes: Value]) -> [ManifestError] {
    manifests.sorted { isOrdered($0.key, before: $1.key) }.compactMap { key, manifest in
      guard ReleaseHook(manifest) != nil, let last = previous[key], ReleaseHook(last) == nil
      else { return nil }
      return ManifestError(
        ObjectReference(member: last, at: key),
        "not rolled back, because it was a hook in that version")
    }
  }
}
