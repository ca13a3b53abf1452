package import APIMachinery
internal import Authorization
package import Documents
package import ObjectClient
package import Primitives
internal import Registry
internal import Serialization

/// The last versions of an apply set, in format 1 (ADR 25).
///
/// They are no objects, because a set may hold Secrets of any namespace. Their keys are reserved for
/// etcd's root user, and encrypted like Secrets.
package struct ApplySetHistory: Sendable {
  package struct Version: Hashable, Sendable {
    package var number: Int64
    package var time: ByteString
    package var user: ByteString
    package var objects: Int64
    /// The version that this one returned to, if any.
    package var restores: Int64?
    fileprivate var chunks: Int64 = 0
  }

  private static let format: Value = 1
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

  /// Returns the manifests of a version, by their objects' keys.
  func manifests(of version: Version) async throws(APIError) -> [Bytes: Value] {
    var text = Bytes()
    for key in keys(of: version) { text += try await read(key) ?? [] }
    var manifests: [Bytes: Value] = [:]
    var lines = text.split(separator: Self.newline).map { try? Value(json: Bytes($0)) }[...]
    while let key = lines.popFirst()??.string, case let manifest?? = lines.popFirst() {
      guard manifest["metadata"]?.object != nil else { break }
      manifests[Bytes(key.utf8)] = manifest
    }
    guard Int64(manifests.count) == version.objects else { throw unreadable(text) }
    return manifests
  }

  /// Adds a version, and drops the oldest. The parent must have been written.
  func append(
    _ manifests: [Bytes: Value], by user: ByteString, at seconds: Int64, restoring: Int64?
  ) async throws(APIError) {
    var text = Bytes()
    for (key, manifest) in manifests.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      let name = Value.string(ByteString(decoding: key))
      for line in [name, manifest] { text += line.json + [Self.newline] }
    }
    let chunks = stride(from: 0, to: text.count, by: Self.chunkBytes).map {
      Bytes(text[$0...].prefix(Self.chunkBytes))
    }
    let new = Version(
      number: nextNumber, time: Timestamp.text(seconds), user: user,
      objects: Int64(manifests.count), restores: restoring, chunks: Int64(chunks.count))
    let all = versions + [new]
    let kept = all.suffix(ApplyLimits.applySetVersions)
    let index = Value.object([
      "format": Self.format, "uid": try await readParent()?[path: "metadata", "uid"] ?? .null,
      "versions": .array(kept.map { $0.value.with("chunks", .integer($0.chunks)) }),
    ])

    var transaction = RecordTransaction()
    transaction.writes = (orphaned + all.dropLast(kept.count)).flatMap(keys).map { ($0, nil) }
    transaction.writes += zip(keys(of: new), chunks).map { ($0, $1) }
    transaction.writes.append((key("index"), index.json))
    do throws(StoreFailure) { _ = try await store.commit(transaction) } catch {
      throw APIError(error)
    }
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
      chunks: value.number("chunks"))
  }

  package var value: Value {
    Value.object([
      "objects": .integer(objects), "time": .string(time), "user": .string(user),
      "version": .integer(number),
    ]).with("restores", restores.map(Value.integer))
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
