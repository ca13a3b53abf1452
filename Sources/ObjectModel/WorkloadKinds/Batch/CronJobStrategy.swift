internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct CronJobStrategy: ResourceStrategy {
  typealias Object = CronJob

  static let traits = KindTraits {
    $0.generation = .countsChanges
    $0.useOfNameInDNS = "Pod names and hostnames"
    $0.podTemplatePath = (\CronJob.spec.jobTemplate).fieldNames
  }

  func warnings(for job: CronJob, replacing old: CronJob?) -> [ByteString] {
    JobStrategy.warnings(forSpec: job.spec.jobTemplate.spec, at: \CronJob.spec.jobTemplate.spec)
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      CronJobSpec.self,
      values: [
        \.concurrencyPolicy: "Allow", \.suspend: false, \.successfulJobsHistoryLimit: 3,
        \.failedJobsHistoryLimit: 1,
      ]),
    .fields(
      CronJobSpec.self,
      rules: [
        \.successfulJobsHistoryLimit: .nonNegative, \.failedJobsHistoryLimit: .nonNegative,
        \.startingDeadlineSeconds: .nonNegative,
      ]),
    .check(CronJobSpec.self) { $0.checkCronJob($1) },
  ]
}

extension RuleChecker {
  mutating func checkCronJob(_ spec: CronJobSpec) {
    let schedule = spec.schedule
    if schedule.contains("TZ") {
      invalid(
        \.schedule, of: spec,
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")
    } else if !schedule.isEmpty, let errorMessage = CronSchedule.errorMessage(schedule) {
      invalid(\.schedule, of: spec, errorMessage)
    }
    guard let zone = spec.timeZone else { return }
    if zone.isEmpty {
      invalid(\.timeZone, of: spec, "timeZone must be nil or non-empty string")
    } else if !TimeZones.contains(zone) {
      let near = TimeZones.nearest(zone)
      invalid(
        \CronJobSpec.timeZone, .string(zone), "unknown time zone \(zone)",
        hint: near.map { "; did you mean \($0)?" } ?? "")
    }
  }
}

extension CronJobStrategy: TableStrategy {
  static var cells: [ByteString: CellOf<CronJob>] {
    let own: [ByteString: CellOf<CronJob>] = [
      "Schedule": { job, _ in job.spec.schedule },
      "Timezone": { job, _ in Cells.text(job.spec.timeZone) },
      "Suspend": { job, _ in job.spec.suspend == true ? "True" : "False" },
      "Active": { job, _ in ByteString(job.status.active.count) },
      "Last Schedule": { job, context in job.status.lastScheduleTime.map(context.age) ?? Cells.none
      },
    ]
    return Cells.joined(own) {
      ($0.spec.jobTemplate.spec.template, $0.spec.jobTemplate.spec.selector)
    }
  }
}
