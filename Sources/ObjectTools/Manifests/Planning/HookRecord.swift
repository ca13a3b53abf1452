internal import KeelsonAPIMachinery
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What a version of an apply set knows about its hooks.
///
/// A hook that has not run has passed no admission. So only its digest is stored, from which no
/// rollback of any release can create an object.
struct HookRecord: Equatable {
  /// The digests of the input's upgrade hooks, by key.
  var digests: [Bytes: ByteString] = [:]
  /// The hooks that ran with this version, and so count for its outcome.
  var ran: Set<Bytes> = []

  static func digest(_ manifest: Value) -> ByteString {
    ByteString(decoding: Base64.urlEncoded(sha256(manifest.json)))
  }

  /// Returns the stored form; nil if neither the input nor the version's members have a hook.
  func value(beside manifests: [Bytes: Value]) -> Value? {
    if self == HookRecord(), self == HookRecord(nil, manifests: manifests) { return nil }
    var listed = Value.Object()
    for (key, digest) in digests {
      listed[ByteString(decoding: key)] = .string(digest)
    }
    let keys = ran.map { ByteString(decoding: $0) }.sorted()
    return .object(["digests": .object(listed), "ran": .array(keys.map(Value.string))])
  }
}

extension HookRecord {
  /// - Parameter manifests: the version's members. Earlier releases made every hook a member.
  init(_ value: Value?, manifests: [Bytes: Value]) {
    self.init()
    guard let value else {
      digests = manifests.filter { ReleaseHook($0.value)?.runsAtUpgrade == true }
        .mapValues(Self.digest)
      ran = Set(manifests.filter { ReleaseHook($0.value) != nil }.keys)
      return
    }
    for member in value["digests"]?.object?.members ?? [] {
      digests[Bytes(member.name.utf8)] = member.value.string
    }
    ran = Set(value.list("ran").compactMap { $0.string.map { Bytes($0.utf8) } })
  }
}
