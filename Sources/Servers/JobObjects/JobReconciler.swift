internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonJobs
internal import KeelsonKinds
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonManifests
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// One pass that makes the objects agree with the jobs. The target is the truth.
///
/// A status changes only when a job does something, so that writing it does not keep the archive busy.
struct JobReconciler {
  let api: KubernetesAPI
  let member: Member
  let job: ArchiveJob?
  /// Nil without a backup target.
  let status: ArchiveStatus?
  let defaults: ScheduleDefaults
  /// The number of the last outcome that has its Event.
  var reported: Int

  /// The label of the objects that this controller creates. They are records, and never requests.
  private static let timelineLabel = "keelson.dev/timeline"
  /// The number of scheduled drills that stay as objects. Those that users have requested are never deleted.
  private static let drillsKept = 5
  private static let noTarget = "the members have no --backup-target"

  private var now: WallTime { LinuxClock().wallTime() }

  mutating func run() throws {
    try install(JobManifests.crds, of: .customResourceDefinitions)
    try install(JobManifests.roles, of: .clusterRoles)
    try reconcileSchedules()
    try reconcileCompaction()
    // Until the target has been listed, it is unknown which requests are done.
    guard status?.isListed != false else { return }
    try reconcileBackups()
    try reconcileDrills()
    for outcome in status?.outcomes ?? [] where outcome.number > reported {
      try report(outcome)
      reported = outcome.number
    }
  }

  private func install(_ manifests: [Value], of type: ResourceType) throws {
    let path = ["metadata", "annotations", JobManifests.digestAnnotation]
    for manifest in manifests {
      let name = manifest.string("metadata", "name")
      let record = try api.store.range(
        RangeOperation(KeyRange(type.key(namespace: nil, name: name)))
      ).records.first
      if record.flatMap({ StoredValue($0.value).object })?.value(at: path)
        == manifest.value(at: path)
      {
        continue
      }
      try api.perform(
        record == nil ? .create(manifest) : .patch(name, subresource: nil, manifest),
        group: type.group, plural: type.plural)
    }
  }

  // MARK: Schedules and compaction

  private func reconcileSchedules() throws {
    let objects = try api.store.jobs("backupschedules")
    if status != nil,
      !objects.contains(where: { $0.name == ByteString(ArchiveSchedule.defaultName) })
    {
      try create("BackupSchedule", "backupschedules", ByteString(ArchiveSchedule.defaultName))
    }
    for object in objects {
      let (schedule, text, invalid) = defaults.resolve(object)
      let problem = invalid.map { ("InvalidSchedule", $0) } ?? problem(of: object.name)
      // A new leader knows nothing yet.
      if problem == nil, status?.isListed != true { continue }
      var new = object.value["status"] ?? .emptyObject
      if let status, status.isListed {
        let own = status.backups.filter { ByteString($0.origin.schedule) == object.name }
        new = Value.object(["backups": .integer(Int64(own.count))])
          .with("lastBackup", own.last.map { .string(ByteString($0.id)) }).with(
            "lastBackupTime", own.last.map { time($0.time) }
          )
          .with(
            "nextBackupTime",
            schedule.due(after: own, now: now.seconds).map { .string(Timestamp.text($0)) })
      }
      try setStatus(
        new.with("schedule", .string(text)).with("conditions", ready(object, problem)), of: object,
        "backupschedules")
    }
  }

  private func problem(of schedule: ByteString) -> (reason: ByteString, message: ByteString)? {
    guard let status else { return ("NoTarget", Self.noTarget) }
    if let problem = status.problem ?? status.checkProblem {
      return ("TargetFailing", ByteString(problem))
    }
    switch status.outcomes.last(where: {
      $0.task == ArchiveTask(.backup, .init(schedule: String(schedule)))
    })?.result {
    case .failed(let message): return ("BackupFailed", ByteString(message))
    case .gap(let message): return ("ArchiveGap", ByteString(message))
    default: break
    }
    if status.lastDrill?.hasPassed == false {
      return ("DrillFailed", "the last restore drill failed")
    }
    return (status.retentionProblem ?? status.mergeProblem).map {
      ("RetentionBlocked", ByteString($0))
    }
  }

  private func reconcileCompaction() throws {
    for object in try api.store.jobs("compactionpolicies") {
      let (spec, floor) = (object.value["spec"], member.store.compactedRevision)
      let isInvalid = AutoCompaction(spec) == .off && spec?["suspend"] != true
      let conditions = ready(
        object, isInvalid ? ("InvalidRetention", "retention must be at least 1s") : nil)
      // In an idle store, each status would cause a compaction, and that the next status.
      if object.revision == member.store.currentRevision,
        conditions == object.value[path: "status", "conditions"]
      {
        continue
      }
      let old = object.value["status"]
      let since =
        old?.number("compactedRevision") == floor.rawValue
        ? old?["historySince"] : member.time(of: floor).map(time)
      let new = Value.object([
        "compactedRevision": .integer(floor.rawValue), "conditions": conditions,
      ]).with("historySince", since)
      try setStatus(new, of: object, "compactionpolicies")
    }
  }

  private func ready(_ object: StoredJob, _ problem: (reason: ByteString, message: ByteString)?)
    -> Value
  {
    var conditions = StatusConditions(of: object.value, time: time(now))
    let reason = object.value[path: "spec", "suspend"] == true ? "Suspended" : "Ready"
    conditions.set("Ready", problem == nil, problem?.reason ?? reason, problem?.message ?? "")
    return .array(conditions.conditions)
  }

  // MARK: Backups and drills

  private func reconcileBackups() throws {
    var unshown = status?.backups ?? []
    for object in try api.store.jobs("backups") {
      let (uid, isRecord) = (object.value.string("metadata", "uid"), isRecord(object))
      if let index = unshown.firstIndex(where: {
        isRecord
          ? ByteString($0.id) == object.name : ByteString($0.origin.uid) == uid && !uid.isEmpty
      }) {
        try setStatus(status(of: unshown.remove(at: index)), of: object, "backups")
      } else if isRecord {
        if status != nil {
          try api.perform(.delete(object.name), group: JobManifests.group, plural: "backups")
        }
      } else if object.value.string("status", "phase") == "Completed",
        let timeline = status?.timeline, let old = object.value["status"]
      {
        let message =
          old.string("timeline") == "\(timeline)"
          ? "it is damaged, or no longer in the target" : "it belongs to another timeline"
        try setStatus(
          old.with("phase", "Unavailable").with("message", .string(message)), of: object, "backups")
      } else {
        try serve(object, as: .backup, "backups")
      }
    }
    for backup in unshown {
      try create("Backup", "backups", ByteString(backup.id), status: status(of: backup))
    }
  }

  private func reconcileDrills() throws {
    let objects = try api.store.jobs("restoredrills")
    for object in objects where !isRecord(object) { try serve(object, as: .drill, "restoredrills") }
    for object in objects.filter(isRecord).dropLast(Self.drillsKept) {
      try api.perform(.delete(object.name), group: JobManifests.group, plural: "restoredrills")
    }
  }

  /// Passes a user's request to the job, and shows its progress.
  private func serve(_ object: StoredJob, as kind: ArchiveTask.Kind, _ plural: ByteString) throws {
    guard ["", "Pending", "Running"].contains(object.value.string("status", "phase")),
      !object.value.isNull
    else { return }
    guard let status, let timeline = status.timeline else {
      return try setStatus(phase("Failed", Self.noTarget), of: object, plural)
    }
    guard object.value.string("status", "timeline", or: "\(timeline)") == "\(timeline)" else {
      return try setStatus(
        phase("Unavailable", "it was requested before a restore"), of: object, plural)
    }
    let task = ArchiveTask(
      kind, .init(name: String(object.name), uid: String(object.value.string("metadata", "uid"))))
    if let outcome = status.outcomes.last(where: { $0.task == task }) {
      return try setStatus(self.status(of: outcome), of: object, plural)
    }
    job?.submit(task)
    try setStatus(phase(status.running == task ? "Running" : "Pending"), of: object, plural)
  }

  private func phase(_ name: ByteString, _ message: ByteString? = nil) -> Value {
    Value.object(["phase": .string(name)]).with("message", message.map(Value.string))
      .with("timeline", status?.timeline.map { .string("\($0)") })
  }

  private func status(of backup: BackupManifest) -> Value {
    phase("Completed").with("id", .string(ByteString(backup.id))).with("time", time(backup.time))
      .with("revision", .integer(backup.position.revision.rawValue)).with(
        "sizeBytes", .integer(backup.storedBytes)
      )
      .with(
        "schedule",
        backup.origin.schedule.isEmpty ? nil : .string(ByteString(backup.origin.schedule))
      )
      .with("key", backup.keyID.isEmpty ? nil : .string(ByteString(backup.keyID)))
  }

  private func status(of outcome: ArchiveOutcome) -> Value {
    let result =
      switch outcome.result {
      case .backedUp(let backup): status(of: backup)
      case .drilled(let drill):
        phase("Passed").with("backup", .string(ByteString(drill.backup))).with(
          "revision", .integer(drill.revision.rawValue)
        )
        .with("keys", .integer(Int64(drill.keyCount))).with("hash", .integer(Int64(drill.hash)))
        .with("replayedFrom", drill.replayedFrom.map { .string(ByteString($0)) })
      case .skipped(let message): phase("Skipped", ByteString(message))
      case .failed(let message), .gap(let message): phase("Failed", ByteString(message))
      }
    return outcome.task.kind == .backup
      ? result
      : result.with("startTime", time(outcome.start)).with("completionTime", time(outcome.end))
  }

  /// Records an outcome as an Event and, for a scheduled drill, as an object.
  private func report(_ outcome: ArchiveOutcome) throws {
    let (origin, isDrill) = (outcome.task.origin, outcome.task.kind == .drill)
    var (kind, plural, name) =
      isDrill ? ("RestoreDrill", "restoredrills", origin.name) : ("Backup", "backups", origin.name)
    if name.isEmpty, isDrill {
      name = "drill-\(outcome.end.nanoseconds / 1_000_000)"
      try create(kind, plural, ByteString(name), status: status(of: outcome))
    } else if name.isEmpty {
      (kind, plural, name) = ("BackupSchedule", "backupschedules", origin.schedule)
    }
    let (reason, message, isWarning) =
      switch outcome.result {
      case .backedUp(let backup):
        ("BackupCompleted", "\(backup.id) has revision \(backup.position.revision)", false)
      case .drilled(let drill):
        (
          "DrillPassed", "revision \(drill.revision) with \(drill.keyCount) keys equals the store",
          false
        )
      case .skipped(let message): ("DrillSkipped", ByteString(message), true)
      case .failed(let message):
        (isDrill ? "DrillFailed" : "BackupFailed", ByteString(message), true)
      case .gap(let message): ("ArchiveGap", ByteString(message), true)
      }
    let uid = try api.store.jobs(plural).first { $0.name == ByteString(name) }?.value[
      path: "metadata", "uid"]
    let event = Value.object([
      "apiVersion": "v1", "kind": "Event",
      "metadata": .object(["generateName": .string("\(name.prefix(40))-")]),
      "involvedObject": Value.object([
        "apiVersion": .string("\(JobManifests.group)/v1"), "kind": .string(kind),
        "name": .string(ByteString(name)),
      ])
      .with("uid", uid),
      "reason": .string(reason), "message": .string(message),
      "type": isWarning ? "Warning" : "Normal", "count": .integer(1),
      "firstTimestamp": time(outcome.end), "lastTimestamp": time(outcome.end),
      "source": .object(["component": "keelson"]),
    ])
    // An Event that a quota rejects must not hold up the later ones.
    try? api.perform(.create(event), group: "", plural: "events", namespace: "default")
  }

  // MARK: Writes

  private func isRecord(_ object: StoredJob) -> Bool {
    object.value[path: "metadata", "labels", Self.timelineLabel] != nil
  }

  private func time(_ time: WallTime) -> Value { .string(Timestamp.text(time.seconds)) }

  /// Creates an object. With a status, it is a record of the target's contents.
  private func create(
    _ kind: ByteString, _ plural: ByteString, _ name: ByteString, status: Value? = nil
  ) throws {
    let labels = status?["timeline"].map { Value.object([Self.timelineLabel: $0]) }
    let object = Value.object([
      "apiVersion": .string("\(JobManifests.group)/v1"), "kind": .string(kind),
      "metadata": Value.object(["name": .string(name)]).with("labels", labels),
    ])
    do throws(APIError) {
      try api.perform(.create(object), group: JobManifests.group, plural: plural)
    } catch {
      // A user's object has the name.
      if error.reason == "AlreadyExists" { return }
      throw error
    }
    if let status { try setStatus(status, of: StoredJob(name: name, value: object), plural) }
  }

  private func setStatus(_ new: Value, of object: StoredJob, _ plural: ByteString) throws {
    var new = new
    if let phase = new["phase"]?.string {
      var conditions = StatusConditions(of: object.value, time: time(now))
      conditions.set(
        "Ready", ["Completed", "Passed"].contains(phase), phase, new.string("message"))
      new = new.with("conditions", .array(conditions.conditions))
    }
    let old = object.value["status"]
    guard old != new, !object.value.isNull else { return }
    let patch = (old?.object?.members ?? []).reduce(new) {
      $0[$1.name] == nil ? $0.with($1.name, .null) : $0
    }
    let body = Value.object(["status": patch]).withMetadata {
      $0["uid"] = object.value[path: "metadata", "uid"]
    }
    try api.perform(
      .patch(object.name, subresource: "status", body), group: JobManifests.group, plural: plural)
  }
}
