internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The checks of Keelson's own BackupSchedule that a CRD cannot express.
enum BackupScheduleRules {
  /// Validates the fields that a write changes, so that an invalid stored object still takes a status.
  static func errors(in object: Value, replacing existing: Value?, _ type: ResourceType)
    -> [FieldError]
  {
    guard type.group == "keelson.dev", type.plural == "backupschedules" else { return [] }
    return ["schedule", "timeZone"].compactMap { field in
      guard let value = object[path: "spec", field], value != existing?[path: "spec", field],
        let text = value.string, !text.isEmpty
      else { return nil }
      do throws(CronSchedule.ParseError) {
        let cron =
          try field == "schedule" ? CronSchedule(text) : CronSchedule("@daily", timeZone: text)
        return cron.next(after: 0) == nil ? .invalid("spec.\(field)", value, "never occurs") : nil
      } catch {
        return .invalid("spec.\(field)", value, error.message)
      }
    }
  }
}
