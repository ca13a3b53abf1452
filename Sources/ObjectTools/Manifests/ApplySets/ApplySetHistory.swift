package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// The last versions of an apply set (ADR 25).
///
/// They are no objects, because a set may hold Secrets of any namespace. Their keys are reserved for
/// etcd's root user, and encrypted like Secrets.
package struct ApplySetHistory: Sendable {
  /// How the wait for a version has ended.
  package enum Outcome: ByteString, Sendable {
    /// No wait has ended. This is the longest value, so recording another needs no space.
    case unknown
    case ready
    case failed
  }

  package struct Version: Hashable, Sendable {
    package var number: Int64
    package var time: ByteString
    package var user: ByteString
    package var objects: Int64
    /// The version that this one returned to, if any.
    package var restores: Int64?
    /// Whether members were pruned after it, when there was no space for a further version.
    package var isPruned = false
    package var outcome = Outcome.unknown
    /// Whether the version in `restores` has failed. It is stored, because that one is dropped first.
    fileprivate var restoresFailure = false
    fileprivate var chunks: Int64 = 0

    /// A return to a failed version repeats its failure, unless a wait has shown otherwise.
    package var hasFailed: Bool { outcome == .failed || outcome == .unknown && restoresFailure }

    /// Nil if neither a success nor a failure is known.
    var wasReady: Bool? { outcome == .ready || hasFailed ? !hasFailed : nil }
  }

  /// What a version holds.
  struct Contents: Equatable {
    /// The manifests, by their objects' keys.
    var manifests: [Bytes: Value] = [:]
    /// The members that existed before they joined the set; nil in format 1, which does not say.
    var adopted: Set<Bytes>?
    /// See `Membership.restricted`; nil if the release that wrote the version did not check.
    var restricted: [Bytes: ByteString]?
    var hooks = HookRecord()
  }

  /// The format of the index.
  private static let format: Value = 1
  /// The format of a version's text. Readers of format 1 ignore its last line.
  private static let textFormat: Value = 2
  /// A warning must fit into a header.
  private static let namedMembersMax = 20
  private static let newline = UInt8(ascii: "\n")
  /// Each value must fit in one request, so that it can be re-encrypted and copied.
  private static let chunkBytes = 1 << 20

  private let set: ApplySet
  private let store: any WritableObjectStore
  /// The versions, oldest first.
  package private(set) var versions: [Version] = []
  /// The versions of a deleted set of the same name, which its successor's user must not see.
  private var orphaned: [Version] = []
  private(set) var hasParent = false

  package init(
    of set: ApplySet, in store: any WritableObjectStore, for admission: any WriteAdmission
  ) async throws(APIError) {
    (self.set, self.store) = (set, store)
    try admission.authorize("get", set.parent)
    let parent = try await readParent()
    if let parent { try set.check(parent: parent) }
    hasParent = parent != nil

    guard let bytes = try await read(key("index")) else { return }
    guard let index = try? Value(json: bytes), index["format"] == Self.format else {
      throw unreadable(bytes)
    }
    let listed = index.list("versions").map(Version.init)
    let chunks = 1...Int64(BatchLimits.bytesMax / Self.chunkBytes)
    guard listed.allSatisfy({ chunks.contains($0.chunks) && $0.number < .max }) else {
      throw unreadable(bytes)
    }
    if index["uid"] == parent?[path: "metadata", "uid"] {
      versions = listed
    } else {
      orphaned = listed
    }
  }

  var nextNumber: Int64 { (versions.last?.number ?? 0) + 1 }

  func version(_ number: Int64) throws(APIError) -> Version {
    guard let version = versions.first(where: { $0.number == number }) else {
      throw .badRequest("the apply set has no version \(number)")
    }
    return version
  }

  func requireParent() throws(APIError) {
    if hasParent { return }
    throw APIError(404, "NotFound", "there is no apply set \(set.parent.place)")
  }

  func contents(of version: Version) async throws(APIError) -> Contents {
    var text = Bytes()
    for key in keys(of: version) { text += try await read(key) ?? [] }
    var manifests: [Bytes: Value] = [:]
    var lines = text.split(separator: Self.newline).map { try? Value(json: Bytes($0)) }[...]
    let last = (lines.last ?? nil).flatMap { lines.count.isMultiple(of: 2) ? nil : $0 }
    while let key = lines.popFirst()??.string, case let manifest?? = lines.popFirst() {
      guard manifest["metadata"]?.object != nil else { break }
      manifests[Bytes(key.utf8)] = manifest
    }
    guard Int64(manifests.count) == version.objects else { throw unreadable(text) }
    let hooks = HookRecord(last?["hooks"], manifests: manifests)
    guard let last else { return Contents(manifests: manifests, hooks: hooks) }
    guard last["format"] == Self.textFormat else { throw unreadable(text) }
    let adopted = last.list("adopted").compactMap { $0.string.map { Bytes($0.utf8) } }
    let restricted = last["restricted"]?.object.map { authors in
      Dictionary(authors.members.map { (Bytes($0.name.utf8), $0.value.string ?? "") }) { $1 }
    }
    return Contents(
      manifests: manifests, adopted: Set(adopted), restricted: restricted, hooks: hooks)
  }

  /// Returns `Membership.earliestCreations` for the members that have joined since a version, up
  /// to the last one in format 1.
  func earliestCreations(since number: Int64) async throws(APIError) -> [Bytes: Int64] {
    var (all, unrecorded): ([Bytes: Int64], [Bytes: Int64]) = ([:], [:])
    var before: (members: Set<Bytes>, seconds: Int64)?
    for version in versions where version.number >= number {
      let contents = try await contents(of: version)
      let (members, seconds) = (Set(contents.manifests.keys), Timestamp.seconds(version.time) ?? 0)
      if let before {
        // What is as old as the version before may have been there already.
        for key in members.subtracting(before.members) {
          (all[key], unrecorded[key]) = (max(seconds, before.seconds + 1), nil)
        }
      }
      if contents.adopted == nil { unrecorded = all }
      before = (members, seconds)
    }
    return unrecorded
  }

  /// Returns the warning for a user who deletes the set's parent; nil if it has no versions.
  /// - Parameter isVisible: whether the user may learn of a member.
  package func deletionWarning(
    naming isVisible: (ObjectReference) -> Bool
  ) async throws(APIError) -> ByteString? {
    guard let last = versions.last else { return nil }
    let members = try await contents(of: last).manifests
      .sorted { isOrdered($0.key, before: $1.key) }
    let names = members.prefix(Self.namedMembersMax)
      .map { ObjectReference(member: $0.value, at: $0.key) }.filter(isVisible)
      .map(\.place)
    let rest = members.count > names.count ? ["\(members.count - names.count) not shown"] : []
    return "the apply set \(set.parent.name) loses its versions, and releases its members, which "
      + "stay: " + (names + rest).joined(separator: ", ")
  }

  /// Adds a version, and drops those beyond the limit. The parent must have been written.
  func append(
    _ contents: Contents, by user: ByteString, at seconds: Int64, restoring: Int64?
  ) async throws(APIError) {
    var text = Bytes()
    for (key, manifest) in contents.manifests.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      let name = Value.string(ByteString(decoding: key))
      for line in [name, manifest] { text += line.json + [Self.newline] }
    }
    let adopted = (contents.adopted ?? []).map { ByteString(decoding: $0) }.sorted()
    var restricted = Value.Object()
    for (key, author) in contents.restricted ?? [:] {
      restricted[ByteString(decoding: key)] = .string(author)
    }
    let last: Value.Object = [
      "adopted": .array(adopted.map(Value.string)), "format": Self.textFormat,
      "restricted": .object(restricted),
    ]
    let hooks = contents.hooks.value(beside: contents.manifests)
    text += Value.object(last).with("hooks", hooks).json + [Self.newline]

    let chunks = stride(from: 0, to: text.count, by: Self.chunkBytes).map {
      Bytes(text[$0...].prefix(Self.chunkBytes))
    }
    let new = Version(
      number: nextNumber, time: Timestamp.text(seconds), user: user,
      objects: Int64(contents.manifests.count), restores: restoring, chunks: Int64(chunks.count))
    let dropped = surplus
    let kept = Self.markingRestoredFailures(in: versions + [new])
      .filter { !dropped.map(\.number).contains($0.number) }
    let index = Value.object([
      "format": Self.format, "uid": try await readParent()?[path: "metadata", "uid"] ?? .null,
      "versions": .array(kept.map { $0.value.with("chunks", .integer($0.chunks)) }),
    ])

    var transaction = RecordTransaction()
    transaction.writes = (orphaned + dropped).flatMap(keys).map { ($0, nil) }
    transaction.writes += zip(keys(of: new), chunks).map { ($0, $1) }
    transaction.writes.append((key("index"), index.json))
    do throws(StoreFailure) { _ = try await store.commit(transaction) } catch {
      throw APIError(error)
    }
  }

  /// Returns the version to which a set returns if a version after these fails.
  package static func lastWithoutFailure(among versions: [Version]) -> Version? {
    markingRestoredFailures(in: versions).last { !$0.hasFailed }
  }

  /// Sets `restoresFailure` from the outcomes of these versions.
  private static func markingRestoredFailures(in versions: [Version]) -> [Version] {
    var marked: [Version] = []
    for var version in versions {
      if let restored = marked.first(where: { $0.number == version.restores }) {
        version.restoresFailure = restored.hasFailed
      }
      marked.append(version)
    }
    return marked
  }

  /// The version that always stays beside a new one, so that the set has a way back.
  var fallback: Version? { Self.lastWithoutFailure(among: versions) ?? versions.last }

  /// All other versions, oldest first.
  private var unprotected: [Version] {
    let protected = fallback?.number
    return versions.filter { $0.number != protected }
  }

  /// The versions that `append` drops. The fallback and the new version take two places.
  private var surplus: [Version] { unprotected.dropLast(ApplyLimits.applySetVersions - 2) }

  /// The versions that `append` keeps, and that may give way to a storage budget.
  var dispensable: [Version] { Array(unprotected.dropFirst(surplus.count)) }

  /// Drops a version, after `append`.
  func drop(_ version: Version) async throws {
    let index = try Value(json: await read(key("index")) ?? [])
    let others = index.list("versions").filter { Version($0).number != version.number }
    var transaction = RecordTransaction()
    transaction.writes = keys(of: version).map { ($0, nil) }
    transaction.writes.append((key("index"), index.with("versions", .array(others)).json))
    _ = try await store.commit(transaction)
  }

  /// Records that the last version has members that were pruned since.
  func markAsPruned() async throws {
    guard versions.last?.isPruned == false else { return }
    let index = try Value(json: await read(key("index")) ?? [])
    let listed = index.list("versions")
    let marked = listed.dropLast() + listed.suffix(1).map { $0.with("pruned", true) }
    var transaction = RecordTransaction()
    transaction.writes = [(key("index"), index.with("versions", .array(Array(marked))).json)]
    _ = try await store.commit(transaction)
  }

  /// Sets the outcome of a version.
  func record(_ outcome: Outcome, of version: Version) async throws {
    let index = try Value(json: await read(key("index")) ?? [])
    let listed = index.list("versions").map {
      Version($0).number == version.number ? $0.with("outcome", .string(outcome.rawValue)) : $0
    }
    // This write ends no batch, so the timeline must not take it for an apply.
    let changed = index.with("versions", .array(listed)).with("writes", nil)
    var transaction = RecordTransaction()
    transaction.writes = [(key("index"), changed.json)]
    _ = try await store.commit(transaction)
  }

  func removeAll() async throws(StoreFailure) {
    var transaction = RecordTransaction()
    transaction.writes = ((orphaned + versions).flatMap(keys) + [key("index")]).map { ($0, nil) }
    _ = try await store.commit(transaction)
  }

  package static func isIndex(_ key: Bytes) -> Bool {
    key.starts(with: ApplySetKeys.prefix) && key.suffix(6).elementsEqual("/index".utf8)
  }

  /// Ends a batch with its new index, and notes the number of writes there. Nothing else shows which
  /// revisions belong to a version.
  static func delimit(_ batch: inout RecordTransaction) {
    guard let position = batch.writes.lastIndex(where: { isIndex($0.0) }),
      let index = batch.writes[position].1.flatMap({ try? Value(json: $0) })
    else { return }
    let value = index.with("writes", .integer(Int64(batch.writes.count))).json
    let (key, _) = batch.writes.remove(at: position)
    batch.writes.append((key, value))
  }

  private func key(_ name: ByteString) -> Bytes {
    let parent = set.root + set.parent.key.dropFirst(ResourceType.root.utf8.count)
    return ApplySetKeys.prefix(ofParent: parent) + name.utf8
  }

  private func keys(of version: Version) -> [Bytes] {
    (0..<version.chunks).map { key("\(version.number).\($0)") }
  }

  private func read(_ key: Bytes) async throws(APIError) -> Bytes? {
    do throws(StoreFailure) { return try await store.record(key)?.value } catch {
      throw APIError(error)
    }
  }

  private func readParent() async throws(APIError) -> Value? {
    guard let bytes = try await read(set.parent.key) else { return nil }
    guard let object = StoredValue(bytes).object else { throw unreadable(bytes) }
    return object
  }

  private func unreadable(_ bytes: Bytes) -> APIError {
    let cause =
      bytes.starts(with: "k8s:enc:".utf8)
      ? "is encrypted: give --encryption-provider-config, or use --kubeconfig"
      : "is damaged, or from a newer release"
    return APIError(500, "InternalError", "the apply set \(set.parent.title) \(cause)")
  }
}

extension ApplySetHistory.Version {
  package init(_ value: Value) {
    self.init(
      number: value.number("version"), time: value.string("time"), user: value.string("user"),
      objects: value.number("objects"), restores: value["restores"]?.integerValue,
      isPruned: value["pruned"] == true,
      outcome: .init(rawValue: value.string("outcome")) ?? .unknown,
      restoresFailure: value["restoresFailure"] == true, chunks: value.number("chunks"))
  }

  package var value: Value {
    Value.object([
      "objects": .integer(objects), "outcome": .string(outcome.rawValue), "time": .string(time),
      "user": .string(user),
      "version": .integer(number),
    ]).with("restores", restores.map(Value.integer)).with("pruned", isPruned ? .bool(true) : nil)
      .with("restoresFailure", restoresFailure ? .bool(true) : nil)
  }
}

extension APIError {
  init(_ failure: StoreFailure) {
    self =
      failure == .tooLarge || failure == .tooManyValues
      ? APIError(413, "RequestEntityTooLarge", failure.message)
      : APIError(503, "ServiceUnavailable", failure.message)
  }
}
