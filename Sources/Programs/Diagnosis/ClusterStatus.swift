internal import KeelsonCommandRuntime
package import KeelsonDocuments
package import KeelsonPrimitives

/// Merges what the members say about themselves. The members decide what is a problem.
package struct ClusterStatus {
  package enum Health: ByteString { case healthy, warning, error }

  struct Member {
    let id: ByteString?
    /// The ID stands in until the member's first start.
    let name: ByteString
    let role: ByteString
    let release: ByteString?
    /// Nil if the member has sent none.
    let report: Value?
    /// What the member has just proved to the one that responds, such as `serving` or `stalled`.
    var standing: ByteString?

    var responds: Bool { report != nil }

    /// The reported problems. A member takes some seconds to report a disk that hangs by itself.
    var problems: [Value] {
      let reported = report?.list("problems") ?? []
      let isDisk = { (problem: Value) in problem.string("name") == "disk_slow" }
      let isReported = reported.contains { isDisk($0) && $0.string("level") == "error" }
      guard standing == "stalled", !isReported else { return reported }

      let stall = Value.object([
        "advice":
          "A quorum cannot rely on this member. Check its disk before you stop another one.",
        "level": "error", "name": "disk_slow", "title": "the disk does not complete writes in time",
      ])
      return reported.filter { !isDisk($0) } + [stall]
    }
  }

  /// A problem, with all members that report it in the same words.
  struct Problem {
    let fields: Value
    var members: [ByteString]

    var isError: Bool { fields.string("level") == "error" }
  }

  let members: [Member]
  /// Nil while the hold is off, or without a leader.
  package var volumes: HeldVolumes?
  private let report: Value
  /// Why only the problems of the endpoints are known, if so.
  private var failure: ByteString?
  /// What the command has found on its own machine.
  private var localProblems: [Problem] = []

  /// - Parameter report: the response of `keelson.v1.Status/Report`.
  init(_ report: Value) {
    self.report = report
    let releases = report.list("upgrade", "members")
    let all = report.list("members").map { entry in
      let id = entry.string("id")
      let role: ByteString = id == report.string("leader") ? "leader" : "voter"
      return Member(
        id: id, name: entry.string("name").isEmpty ? id : entry.string("name"),
        role: entry["learner"] == true ? "learner" : role,
        release: releases.first { $0.string("id") == id }?["release"]?.string,
        report: entry["report"], standing: entry["standing"]?.string)
    }
    members = all.sorted { $0.name < $1.name }
    volumes = leader?.report?["volumes"].map(HeldVolumes.init)
  }

  /// Creates the status of members that have told only their problems.
  init(_ members: [Member], after failure: ByteString) {
    self.members = members
    self.failure = failure
    report = .emptyObject
  }

  /// Adds a warning about something that no member can see, unless one reports that problem too.
  package mutating func warn(
    _ name: ByteString, title: ByteString, advice: ByteString, on member: ByteString
  ) {
    if problems.contains(where: { $0.fields.string("name") == name }) { return }
    let fields = Value.object([
      "advice": .string(advice), "level": "warning", "name": .string(name), "title": .string(title),
    ])
    localProblems.append(Problem(fields: fields, members: [member]))
  }

  package var health: Health {
    if failure != nil || problems.contains(where: \.isError) { return .error }
    return problems.isEmpty && unchecked.isEmpty ? .healthy : .warning
  }

  /// The errors first.
  var problems: [Problem] {
    var found: [Problem] = []
    for member in members {
      for fields in member.problems {
        if let index = found.firstIndex(where: { $0.fields == fields }) {
          found[index].members.append(member.name)
        } else {
          found.append(Problem(fields: fields, members: [member.name]))
        }
      }
    }
    if let missingTarget { found.append(missingTarget) }
    found += localProblems
    return found.filter(\.isError) + found.filter { !$0.isError }
  }

  /// Why a quorum cannot rely on one of the voters, if so.
  var quorumFault: String? {
    for voter in members where voter.role != "learner" {
      switch voter.standing {
      case "stalled"?: return "the disk of \(voter.name) does not complete writes in time"
      case "full"?: return "the disk of \(voter.name) is almost full"
      case "behind"?: return "\(voter.name) is still catching up with the log"
      case "stopping"?: return "\(voter.name) is stopping"
      default: continue
      }
    }
    return nil
  }

  /// What the command could not find out, and why.
  var unchecked: [ByteString] {
    var found: [ByteString] = members.filter { $0.report == nil }.map { member in
      "the problems of \(member.name), because it does not respond"
    }
    if let failure { return found + ["everything else, because \(failure)"] }

    if members.isEmpty {
      found.append("the members, because this one has not joined its cluster")
    }
    if upgrade == nil {
      found.append("the upgrade, because there is no leader")
    }
    if hasBackupTarget, backups == nil {
      found.append("the backups, because no leader reports on them")
    } else if backups?["listed"] == false {
      found.append("the full backups, because the leader has not listed the target yet")
    } else if backups?["uploadsFail"] == true, backups?["restorable"] == nil {
      // The member reports this as a problem with its next sample of the metrics.
      found.append("the backups, because no upload has succeeded; the leader's log has the error")
    }
    return found
  }

  // MARK: Facts

  /// Whether any member has described its store. If not, a missing fact means nothing.
  var hasFacts: Bool { space != nil }

  /// The responding member's clock, against which ages are measured.
  var seconds: Int64? { Timestamp.seconds(report.string("time")) }

  /// Nil without a leader, because a stale level would promise a way back that is gone.
  var upgrade: Value? { report["leader"] == nil ? nil : report["upgrade"]?.with("members", nil) }

  var space: Value? { fact("space") }
  var history: Value? { fact("history") }
  var mirrorLagSeconds: Int64? { fact("mirrorLagSeconds")?.integerValue }
  var hasBackupTarget: Bool { !backupTarget.isUnused }
  var backups: Value? { leader?.report?["backups"] }

  /// Each member has its own. This is the leader's, unless the cluster has a target.
  var localArchive: Value? { hasBackupTarget ? nil : fact("localArchive") }

  /// The certificates of all members, the first to expire first.
  var certificates: [Value] {
    let all = members.flatMap { member in
      (member.report?.list("certificates") ?? []).map { $0.with("member", .string(member.name)) }
    }
    return all.sorted { $0.string("expires") < $1.string("expires") }
  }

  private var leader: Member? { members.first { $0.role == "leader" } }

  /// Returns what the leader says about the store, or else the member with the newest data.
  private func fact(_ name: ByteString) -> Value? {
    let newest = members.compactMap(\.report).max { $0.number("revision") < $1.number("revision") }
    return (leader?.report ?? newest)?[name]
  }

  private var backupTarget: UniformFlag {
    let voters = members.filter { $0.role != "learner" && $0.report != nil }
    return UniformFlag(
      "--backup-target",
      on: voters.map { (String($0.name), $0.report?["hasBackupTarget"] == true) })
  }

  /// The check of `cluster check` that no member can make on its own.
  private var missingTarget: Problem? {
    guard hasBackupTarget, backupTarget.complaint != nil else { return nil }
    let names = backupTarget.lacking.map { ByteString($0) }
    let isLeading = leader.map { names.contains($0.name) } ?? false
    let advice: ByteString =
      "It cannot back up, and hands the leadership to a member that can. Give all members the same"
      + " --backup-target. On a node of kubeadm, run: keelsonctl kubeadm set-up-backups TARGET"
      + " --backup-key-file FILE"
    let fields = Value.object([
      "advice": .string(advice),
      "level": isLeading ? "error" : "warning", "name": "backup_target_missing",
      "title": "a member lacks --backup-target",
    ])
    return Problem(fields: fields, members: names)
  }

  // MARK: JSON

  package var value: Value {
    let rows = members.map { member in
      Value.object([
        "name": .string(member.name), "responds": .bool(member.responds),
        "role": .string(member.role),
      ])
      .with("id", member.id.map(Value.string))
      .with("release", member.release.map(Value.string))
      .with("revision", member.report?["revision"])
    }
    let described = problems.map { $0.fields.with("members", .array($0.members.map(Value.string))) }
    let backups = (backups ?? .emptyObject).with("enabled", .bool(hasBackupTarget))
      .with("local", localArchive)

    return Value.object([
      "health": .string(health.rawValue), "members": .array(rows), "problems": .array(described),
      "unchecked": .array(unchecked.map(Value.string)),
    ])
    .with("backups", hasFacts ? backups : nil)
    .with("certificates", hasFacts ? .array(certificates) : nil)
    .with("cluster", report["cluster"])
    .with("history", history)
    .with("mirrorLagSeconds", mirrorLagSeconds.map(Value.integer))
    .with("space", space)
    .with("time", report["time"])
    .with("upgrade", upgrade)
    .with("volumes", volumes?.value)
  }
}
