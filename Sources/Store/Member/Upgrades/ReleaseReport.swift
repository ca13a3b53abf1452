internal import KeelsonPrimitives

/// A member's response to the peer method `release`.
struct ReleaseReport: Hashable, Sendable {
  /// The version and the commit.
  var release: String
  var newestLevel: FeatureLevel
  /// How much longer the member must run before it agrees to an automatic finalization.
  var secondsLeft: Int64
  /// The backup before the finalization, if this member has started one as the leader.
  var backup: UpgradeBackup?
}

/// The state of the full backup that precedes a finalization.
package struct UpgradeBackup: Hashable, Sendable {
  package enum Phase: String, Sendable { case waiting, failed, complete }

  package let phase: Phase
  /// The flags that restore the backup once it is complete, and otherwise the reason, if known.
  package let detail: String

  package init(_ phase: Phase, _ detail: String = "") {
    self.phase = phase
    self.detail = detail
  }
}

extension ReleaseReport {
  var encoded: Bytes {
    let fields = [
      release, "\(newestLevel)", "\(secondsLeft)", backup?.phase.rawValue ?? "",
      backup?.detail ?? "",
    ]
    return PeerCallCodec.encode(fields.map { Bytes($0.utf8) })
  }

  /// Ignores further fields, which a later release may add.
  init?(encoded: Bytes) {
    let payloads = try? PeerCallCodec.decodePayloads(encoded)
    guard let fields = payloads?.map({ String(decoding: $0, as: UTF8.self) }), fields.count >= 5,
      let level = UInt64(fields[1]), let seconds = Int64(fields[2])
    else { return nil }
    self.init(
      release: fields[0], newestLevel: FeatureLevel(rawValue: level), secondsLeft: seconds,
      backup: UpgradeBackup.Phase(rawValue: fields[3]).map { UpgradeBackup($0, fields[4]) })
  }
}
