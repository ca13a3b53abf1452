package import KeelsonPrimitives

/// The fingerprints of the members' keys: empty objects `TIMELINE/keys/MEMBER-FINGERPRINT` (format 1).
///
/// Each member maintains its own objects. One without a key file has the fingerprint `none`. A member of an earlier
/// release has no objects.
package struct KeyHolders: Sendable {
  private var fingerprints: [MemberID: Set<String>] = [:]

  fileprivate static let noKey = "none"

  package init() {}

  fileprivate init(_ objects: [TargetObject]) {
    for object in objects {
      let fields = object.name.split(separator: "-")
      guard fields.count == 2, let member = UInt64(fields[0], radix: 16) else { continue }
      fingerprints[MemberID(member), default: []].insert(String(fields[1]))
    }
  }

  /// The members that have published, including removed ones. A sole member publishes nothing.
  package var members: Set<MemberID> { Set(fingerprints.keys) }

  /// Whether a member can continue a timeline that has this key, or nil if that is unknown.
  package func canContinue(_ member: MemberID, after keyID: String) -> Bool? {
    fingerprints[member].map { keyID.isEmpty || $0.contains(keyID) }
  }

  fileprivate func fingerprints(of member: MemberID) -> Set<String> { fingerprints[member] ?? [] }

  static func directory(of timeline: TimelineID) -> String { "\(timeline)/keys" }
}

extension Archive {
  package func keyHolders(in timeline: TimelineID) throws -> KeyHolders {
    KeyHolders(try target.list(KeyHolders.directory(of: timeline)))
  }

  /// Makes a member's objects agree with its keys.
  /// - Parameter keys: nil if the member cannot read its key file.
  package func publish(
    _ keys: ArchiveKeys?, of member: MemberID, in timeline: TimelineID, replacing old: KeyHolders
  ) throws {
    let wanted = Set(keys.map { $0.ids.isEmpty ? [KeyHolders.noKey] : $0.ids } ?? [])
    let present = old.fingerprints(of: member)
    let stem = "\(KeyHolders.directory(of: timeline))/\(String(member.rawValue, radix: 16))-"
    for id in wanted.subtracting(present).sorted() { try target.put(stem + id, []) }
    try delete(present.subtracting(wanted).sorted().map { stem + $0 })
  }
}
