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
  /// The upgrade hooks of a restored version whose end no wait has seen. The stored objects may be
  /// those of a later version, and so say nothing about this one.
  var unseen: Set<Bytes> = []

  static func digest(_ manifest: Value) -> ByteString {
    ByteString(decoding: Base64.urlEncoded(sha256(manifest.json)))
  }

  /// Returns the record for another version, which takes these hooks over without running them.
  ///
  /// Only a success is inherited. Any other upgrade hook that ran loses its digest, so that the next
  /// apply runs it. An installation hook cannot run again, and still counts for the outcome.
  func inherited(wasReady: Bool) -> HookRecord {
    if wasReady { return HookRecord(digests: digests) }
    let due = ran.union(unseen)
    return HookRecord(digests: digests.filter { !due.contains($0.key) }, ran: ran)
  }

  /// Returns the record for a rollback to the version that has these hooks.
  ///
  /// Undoing drift must not repeat a hook, so only a known failure makes one due again.
  /// - Parameter wasReady: nil if that version has no outcome.
  func restored(wasReady: Bool?) -> HookRecord {
    if let wasReady { return inherited(wasReady: wasReady) }

    let replaceable = ran.intersection(digests.keys)
    return HookRecord(
      digests: digests, ran: ran.subtracting(replaceable), unseen: unseen.union(replaceable))
  }

  /// Returns the stored form; nil if neither the input nor the version's members have a hook.
  func value(beside manifests: [Bytes: Value]) -> Value? {
    if self == HookRecord(), self == HookRecord(nil, manifests: manifests) { return nil }
    var listed = Value.Object()
    for (key, digest) in digests {
      listed[ByteString(decoding: key)] = .string(digest)
    }
    func list(_ keys: Set<Bytes>) -> Value {
      .array(keys.map { ByteString(decoding: $0) }.sorted().map(Value.string))
    }
    return Value.object(["digests": .object(listed), "ran": list(ran)])
      .with("unseen", unseen.isEmpty ? nil : list(unseen))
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
    func keys(_ name: ByteString) -> Set<Bytes> {
      Set(value.list(name).compactMap { $0.string.map { Bytes($0.utf8) } })
    }
    ran = keys("ran")
    unseen = keys("unseen")
  }
}
