internal import APIMachinery
internal import Documents
internal import Primitives

struct CronJobStrategy: ResourceStrategy {
  var kinds: [ByteString] { ["batch/CronJob"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: ByteString? { "Pod names and hostnames" }
  var cells: [ByteString: Cell] { Cells.cronJobCells }
  var podTemplatePath: [ByteString]? { ["spec", "jobTemplate"] }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    JobStrategy.warnings(
      forSpec: object[path: "spec", "jobTemplate", "spec"], at: "spec.jobTemplate.spec")
  }

  var defaults: DefaultValues {
    [
      "batch.v1.CronJobSpec": [
        "concurrencyPolicy": "Allow", "suspend": false, "successfulJobsHistoryLimit": 3,
        "failedJobsHistoryLimit": 1,
      ]
    ]
  }

  var fieldRules: FieldRules {
    [
      "batch.v1.CronJobSpec": [
        "successfulJobsHistoryLimit": .nonNegative, "failedJobsHistoryLimit": .nonNegative,
        "startingDeadlineSeconds": .nonNegative,
      ]
    ]
  }

  var typeRules: TypeChecks { ["batch.v1.CronJobSpec": { $0.checkCronJob($1) }] }
}

extension RuleChecker {
  mutating func checkCronJob(_ spec: Value) {
    let schedule = spec["schedule"]?.string ?? ""
    if schedule.contains("TZ") {
      invalid(
        "schedule", .string(schedule),
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")
    } else if !schedule.isEmpty, let errorMessage = CronSchedule.errorMessage(schedule) {
      invalid("schedule", .string(schedule), errorMessage)
    }
    guard let zone = spec["timeZone"]?.string else { return }
    if zone.isEmpty {
      invalid("timeZone", "", "timeZone must be nil or non-empty string")
    } else if !TimeZones.contains(zone) {
      let near = TimeZones.nearest(zone)
      invalid(
        "timeZone", .string(zone), "unknown time zone \(zone)",
        hint: near.map { "; did you mean \($0)?" } ?? "")
    }
  }
}

extension Cells {
  fileprivate static let cronJobCells: [ByteString: Cell] = [
    "Schedule": { object, _ in object.string("spec", "schedule") },
    "Timezone": { object, _ in object.string("spec", "timeZone", or: none) },
    "Suspend": { object, _ in
      object[path: "spec", "suspend"]?.boolValue == true ? "True" : "False"
    },
    "Active": { object, _ in ByteString(object.list("status", "active").count) },
    "Last Schedule": { object, context in
      let time = object[path: "status", "lastScheduleTime"]
      return time == nil ? none : context.age(time)
    },
    "Containers": { object, _ in
      names(object.list("spec", "jobTemplate", "spec", "template", "spec", "containers"))
    },
    "Images": { object, _ in
      images(object.list("spec", "jobTemplate", "spec", "template", "spec", "containers"))
    },
    "Selector": { object, _ in
      selector(object[path: "spec", "jobTemplate", "spec", "selector"])
    },
  ]
}
