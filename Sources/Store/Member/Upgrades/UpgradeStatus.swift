package import KeelsonPrimitives
internal import KeelsonReplicaCore

/// The cluster's feature level, the members' releases, and when the level will rise.
package struct UpgradeStatus: Sendable {
  struct Row: Sendable {
    let member: ClusterMember
    /// Nil if the member has not responded.
    var report: ReleaseReport?
    /// The version in the member's last handshake.
    var version: String?

    var isReachable: Bool { report != nil }
    var newestLevel: FeatureLevel { report?.newestLevel ?? member.level }
  }

  /// While this key exists, only `keelsonctl upgrade finalize` raises the level.
  package static let holdKey = Bytes("/keelson/upgrade-hold".utf8)

  let level: FeatureLevel
  let isHeld: Bool
  let rows: [Row]

  /// Whether a member runs a release with a newer level than the cluster's.
  private var isPending: Bool { rows.contains { $0.newestLevel > level } }

  /// The level to which the cluster can rise now, if there is one.
  var nextLevel: FeatureLevel? {
    let common = rows.map { $0.report?.newestLevel ?? .unknown }.min()
    return common.flatMap { $0 > level ? $0 : nil }
  }

  /// The time until the level rises by itself; nil if it will not.
  var secondsLeft: Int64? {
    isHeld || nextLevel == nil ? nil : rows.compactMap(\.report?.secondsLeft).max()
  }

  private var obstacles: [String] {
    rows.filter { $0.report?.newestLevel ?? .unknown <= level }.map { row in
      let name = row.member.name.isEmpty ? "\(row.member.id)" : row.member.name
      return "member \(name) " + (row.isReachable ? "runs an earlier release" : "does not respond")
    }
  }

  private var backup: UpgradeBackup? { rows.lazy.compactMap(\.report?.backup).first }

  private var summary: String {
    let start = "The cluster is at feature level \(level)."
    guard isPending else {
      return "\(start) No upgrade waits to be finalized." + (isHeld ? " The next one is held." : "")
    }
    guard let nextLevel else {
      return "\(start) It cannot rise, because \(obstacles.joined(separator: ", and "))."
    }

    let command = "`keelsonctl upgrade finalize`"
    let moment =
      switch secondsLeft {
      case nil: "only with \(command), because the upgrade is held"
      case 0? where backup?.phase == .failed: "after a full backup, which has failed so far"
      case 0?: backup == nil ? "now" : "when a full backup is complete"
      case let seconds?: "in \(Self.text(seconds: seconds)), or with \(command)"
      }
    return "\(start) It rises to \(nextLevel) \(moment). "
      + "Until then, the members can go back to their earlier release."
  }

  private static func text(seconds: Int64) -> String {
    switch seconds {
    case 86_400...: "\(seconds / 86_400)d\(seconds % 86_400 / 3_600)h"
    case 3_600...: "\(seconds / 3_600)h\(seconds % 3_600 / 60)m"
    default: "\(seconds / 60)m\(seconds % 60)s"
    }
  }

  /// - Parameter withBackup: whether to describe the backup, whose errors can name the target.
  package func json(withBackup: Bool = false) -> String {
    func quoted(_ text: String) -> String { JSONText.quoted(text) }

    let members = rows.map { row in
      JSONText.object([
        ("id", quoted("\(row.member.id)")), ("name", quoted(row.member.name)),
        ("reachable", "\(row.isReachable)"),
        ("release", (row.report?.release ?? row.version).map(quoted)),
        ("newestLevel", row.newestLevel == .unknown ? nil : "\(row.newestLevel)"),
      ])
    }
    let described = backup.map {
      JSONText.object([("phase", quoted($0.phase.rawValue)), ("detail", quoted($0.detail))])
    }
    return JSONText.object([
      ("level", "\(level)"), ("pending", "\(isPending)"), ("held", "\(isHeld)"),
      ("nextLevel", nextLevel?.description), ("secondsLeft", secondsLeft?.description),
      ("summary", quoted(summary)), ("backup", withBackup ? described : nil),
      ("members", "[\(members.joined(separator: ","))]"),
    ])
  }
}
