internal import KeelsonAPIMachinery
public import KeelsonArchive
internal import KeelsonCEL
internal import KeelsonDocuments
public import KeelsonJobs
internal import KeelsonKinds
internal import KeelsonKubernetesAPI
public import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonManifests
public import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonSerialization

/// The schedule and the retention that the flags give, and that a BackupSchedule may override.
public struct ScheduleDefaults: Sendable {
  /// Cron fields, or a descriptor such as `@every 6h`.
  public var schedule: ByteString
  public var timeZone: ByteString
  public var retention: RetentionPolicy
  public var drills: Bool

  /// - Throws: if the schedule or the time zone is invalid.
  public init(schedule: ByteString, timeZone: ByteString, retention: RetentionPolicy, drills: Bool)
    throws(BackupFailure)
  {
    (self.schedule, self.timeZone, self.retention, self.drills) = (
      schedule, timeZone, retention, drills
    )
    if let problem = resolve(StoredJob.defaultSchedule).problem {
      throw BackupFailure(description: String(problem))
    }
  }

  /// Returns the schedules in effect. The job reads them from the store at each decision, so that a new leader never
  /// prunes by the flags what an object keeps.
  /// - Parameter store: nil if objects do not count.
  public func schedules(in store: DecryptingStore?) -> [ArchiveSchedule] {
    guard var objects = store.map({ try? $0.jobs("backupschedules") }) ?? [] else {
      return [
        resolve(StoredJob(name: ByteString(ArchiveSchedule.defaultName), value: .null)).schedule
      ]
    }
    if !objects.contains(where: { $0.name == ByteString(ArchiveSchedule.defaultName) }) {
      objects.append(StoredJob.defaultSchedule)
    }
    return objects.map { $0.guarded(resolve).schedule }
  }

  /// Returns an object's schedule. An invalid one runs at the times of the flags, and deletes nothing.
  func resolve(_ object: StoredJob) -> (
    schedule: ArchiveSchedule, text: ByteString, problem: ByteString?
  ) {
    var result = parse(object)
    result.schedule.problem = result.problem.map(String.init)
    if result.problem != nil, object.value[path: "spec", "suspend"] != true {
      (result.schedule.next, result.schedule.drills) = (
        parse(StoredJob.defaultSchedule).schedule.next, drills
      )
    }
    return result
  }

  private func parse(_ object: StoredJob) -> (
    schedule: ArchiveSchedule, text: ByteString, problem: ByteString?
  ) {
    let text = object.value.string("spec", "schedule", or: schedule)
    var result = ArchiveSchedule(retention: RetentionPolicy()) { _ in nil }
    result.name = String(object.name)
    guard let spec = object.value.object.map({ $0["spec"] ?? .emptyObject }) else {
      return (result, text, "it cannot be decoded")
    }
    let cron: CronSchedule
    do throws(CronSchedule.ParseError) {
      cron = try CronSchedule(text, timeZone: spec.string("timeZone", or: timeZone))
    } catch {
      return (result, text, error.message)
    }
    let created = Timestamp.seconds(object.value.string("metadata", "creationTimestamp")) ?? 0
    guard let first = cron.next(after: max(0, created)) else {
      return (result, text, "the schedule \(text) never occurs")
    }
    var policy = retention
    if let rules = spec["retention"] {
      guard
        let seconds = GoDuration.nanoseconds(withDays: rules.string("maxAge", or: "0s")).map({
          $0 / 1_000_000_000
        })
      else {
        return (result, text, "maxAge is not a duration")
      }
      func number(_ name: ByteString) -> Int { Int(min(max(0, rules.number(name)), 1_000_000)) }
      (policy.count, policy.seconds) = (number("count"), seconds)
      (policy.hourly, policy.daily, policy.weekly) = (
        number("hourly"), number("daily"), number("weekly")
      )
    }
    if spec["suspend"] == true {
      // The longest of some intervals, because a schedule may skip nights or weekends.
      let times = Array(sequence(first: first) { cron.next(after: $0) }.prefix(8))
      policy.suspendedPeriod = zip(times.dropFirst(), times).map { $0 - $1 }.max()
    }
    policy.utcOffset = { cron.offset(at: $0) }
    (result.retention, result.drills, result.created) = (
      policy, spec["drill"]?.boolValue ?? drills, max(0, created)
    )
    if spec["suspend"] != true { result.next = { cron.next(after: $0) } }
    return (result, text, nil)
  }
}

/// An object of the group `keelson.dev`.
struct StoredJob {
  var name: ByteString
  /// Null if the object cannot be decoded.
  var value: Value
  var revision = Revision.zero
  var key: Bytes = []

  static let prefix = "/registry/\(JobManifests.group)/"
  static let defaultSchedule = StoredJob(
    name: ByteString(ArchiveSchedule.defaultName), value: .emptyObject)
}

extension StoredJob {
  /// Interprets the object under the crash guard. A skipped one counts as unreadable.
  fileprivate func guarded<Output>(_ body: (StoredJob) -> Output) -> Output {
    if let output = CrashGuard.load.run(for: key, { body(self) }) { return output }
    return body(StoredJob(name: name, value: .null))
  }
}

extension DecryptingStore {
  /// Returns the objects of a resource. May block on disk I/O, and with `mayBlock` on a KMS plugin.
  func jobs(_ plural: ByteString, mayBlock: Bool = true) throws(APIError) -> [StoredJob] {
    let prefix = Bytes("\(StoredJob.prefix)\(plural)/".utf8)
    return try range(RangeOperation(.prefix(prefix)), mayBlock: mayBlock).records.map { record in
      StoredJob(
        name: ByteString(decoding: record.key.dropFirst(prefix.count)),
        value: CrashGuard.load.run(for: record.key) { StoredValue(record.value).object ?? .null }
          ?? .null,
        revision: record.revision.main, key: record.key)
    }
  }
}

extension AutoCompaction {
  /// Returns the mode of the store's CompactionPolicy, or nil if there is none. One that cannot be read compacts nothing.
  public static func policy(in store: DecryptingStore) -> AutoCompaction? {
    guard let objects = try? store.jobs("compactionpolicies", mayBlock: false) else { return .off }
    return objects.first { $0.name == "default" }.flatMap { object in
      object.guarded { $0.value.isNull ? .off : AutoCompaction($0.value["spec"]) }
    }
  }

  init?(_ spec: Value?) {
    if spec?["suspend"] == true {
      self = .off
    } else if let text = spec?["retention"]?.string {
      let seconds = (GoDuration.nanoseconds(withDays: text) ?? 0) / 1_000_000_000
      self = seconds > 0 ? .adaptive(seconds: seconds) : .off
    } else if let count = spec?["revisions"]?.integerValue, count > 0 {
      self = .revision(count)
    } else {
      return nil
    }
  }
}
