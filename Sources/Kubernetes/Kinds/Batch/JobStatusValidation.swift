internal import APIMachinery
internal import Documents
internal import Primitives

extension Value {
  /// Returns whether a Job has a condition of this type and status.
  func hasJobCondition(_ type: Value, _ status: Value = "True") -> Bool {
    list("status", "conditions").contains { $0["type"] == type && $0["status"] == status }
  }
}

// These rules run with `status` as the current field path.
extension RuleChecker {
  /// Validates the status of a Job, which any controller named in `spec.managedBy` may write.
  mutating func checkJobStatus(of job: Value) {
    let status = job["status"] ?? .emptyObject
    for field in ["active", "succeeded", "failed", "ready", "terminating"] {
      check(status[field], .nonNegative, at: field)
    }
    if let ready = status["ready"]?.integerValue, ready > status.number("active") {
      invalid("ready", .integer(ready), "cannot set more ready pods than active")
    }
    var seen: Set<Value> = []
    ifSet("uncountedTerminatedPods", of: status) { checker, pods in
      for list in ["succeeded", "failed"] {
        checker.each(list, of: pods) { checker, _, uid in
          if Value.isMissing(uid) {
            checker.invalid("", "", ["must not be empty"])
          } else if !seen.insert(uid).inserted {
            checker.duplicate("", uid)
          }
        }
      }
    }
    checkJobConditions(of: job)
    checkJobEnd(of: job, status)
    checkIndexStatus(status, job["spec"] ?? .emptyObject)
  }

  private mutating func invalidJobConditions(_ rule: ByteString) {
    report(.invalid, "conditions", "Invalid value: cannot \(rule)")
  }

  private mutating func checkJobConditions(of job: Value) {
    func has(_ type: ByteString) -> Bool { job.hasJobCondition(.string(type)) }
    for success in ["Complete", "SuccessCriteriaMet"] where has(success) {
      for failure in ["Failed", "FailureTarget"] where has(failure) {
        invalidJobConditions("set \(success)=True and \(failure)=true conditions")
      }
    }
    for (final, interim) in [("Failed", "FailureTarget"), ("Complete", "SuccessCriteriaMet")]
    where has(final) && !has(interim) {
      invalidJobConditions("set \(final)=True condition without the \(interim)=true condition")
    }
  }

  private mutating func checkJobEnd(of job: Value, _ status: Value) {
    let isComplete = job.hasJobCondition("Complete")
    if let end = status["completionTime"] {
      if !isComplete {
        invalid(
          "completionTime", end,
          "cannot set completionTime when there is no Complete=True condition")
      }
      if Timestamp.seconds(status.string("completionTime")) ?? .max
        < Timestamp.seconds(status.string("startTime")) ?? .min
      {
        invalid("completionTime", end, "must be equal to or after `startTime`")
      }
    } else if isComplete {
      required("completionTime", "completionTime is required for Complete jobs")
    }
    guard isComplete || job.hasJobCondition("Failed") else { return }
    for field in ["active", "terminating"] where status.number(field) > 0 {
      invalid(field, status[field], "\(field)>0 is invalid for finished job")
    }
    let neverStarts = job[path: "spec", "suspend"] == true && job[path: "spec", "completions"] == 0
    if status["startTime"] == nil, !neverStarts {
      required("startTime", "startTime is required for finished job")
    }
    if let pods = status["uncountedTerminatedPods"], pods != .emptyObject {
      invalid("uncountedTerminatedPods", pods, "must be empty for finished job")
    }
  }

  private mutating func checkIndexStatus(_ status: Value, _ spec: Value) {
    if let indexes = status["completedIndexes"], spec["completionMode"] != "Indexed" {
      invalid(
        "completedIndexes", indexes,
        "cannot set non-empty completedIndexes when non-indexed completion mode")
    }
    let countsPerIndex = spec["backoffLimitPerIndex"] != nil
    if let indexes = status["failedIndexes"], !countsPerIndex {
      invalid(
        "failedIndexes", indexes,
        "cannot set non-null failedIndexes when backoffLimitPerIndex is null")
    }
    guard let completions = spec["completions"]?.integerValue else { return }
    let completed = JobIndexes(status.string("completedIndexes"), below: completions)
    let failed = JobIndexes(status.string("failedIndexes"), below: completions)
    checkIndexes(completed, at: "completedIndexes")
    if countsPerIndex { checkIndexes(failed, at: "failedIndexes") }
    if let index = failed.firstIndex(sharedWith: completed) {
      invalid(
        "failedIndexes", failed.text,
        ["failedIndexes and completedIndexes overlap at index: \(index)"])
    }
  }

  /// Rejects status changes that undo a Job's progress.
  mutating func checkJobProgress(from old: Value, to new: Value) {
    for type in ["Failed", "Complete", "FailureTarget", "SuccessCriteriaMet"]
    where old.hasJobCondition(.string(type)) && !new.hasJobCondition(.string(type)) {
      let terminal = type == "SuccessCriteriaMet" ? "" : "terminal "
      invalidJobConditions("disable the \(terminal)\(type)=True condition")
    }
    if old.hasJobCondition("Complete"), !old.hasJobCondition("SuccessCriteriaMet"),
      new.hasJobCondition("SuccessCriteriaMet")
    {
      invalidJobConditions(
        "set SuccessCriteriaMet=True for Job already has Complete=true conditions")
    }
    let spec = new["spec"] ?? .emptyObject
    let (before, after) = (old["status"] ?? .emptyObject, new["status"] ?? .emptyObject)
    // Scaling down an elastic Indexed Job discards the successes of the removed indexes.
    for field in JobStrategy.isElastic(spec) ? ["failed"] : ["failed", "succeeded"]
    where after.number(field) < before.number(field) {
      invalid(field, after[field] ?? 0, "cannot decrease the \(field) counter")
    }
    if let end = before["completionTime"], after["completionTime"] != nil {
      immutable("completionTime", from: end, to: after["completionTime"])
    }
    let isResuming = old.hasJobCondition("Suspended") && new.hasJobCondition("Suspended", "False")
    if let start = before["startTime"], start != after["startTime"], spec["suspend"] != true,
      !isResuming
    {
      invalid("startTime", after["startTime"], "field is immutable for unsuspended job once set")
    }
  }
}
