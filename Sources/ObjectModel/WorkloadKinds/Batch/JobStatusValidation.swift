internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

// These rules run with `status` as the current field path.
extension RuleChecker {
  /// Validates the status of a Job, which any controller named in `spec.managedBy` may write.
  mutating func checkJobStatus(of job: Job) {
    let status = job.status
    checkCounters(\.active, \.succeeded, \.failed, \.ready, \.terminating, of: status)
    check(\.ready, of: status, max: status.active, "cannot set more ready pods than active")
    var seen: Set<ByteString> = []
    ifSet(\.uncountedTerminatedPods, of: status) { checker, pods in
      for list in [\UncountedTerminatedPods.succeeded, \.failed] {
        checker.each(list, of: pods) { checker, _, uid in
          if uid.isEmpty {
            checker.invalid("", "", ["must not be empty"])
          } else if !seen.insert(uid).inserted {
            checker.duplicate("", uid.raw)
          }
        }
      }
    }
    checkJobConditions(of: job)
    checkJobEnd(of: job, status)
    checkIndexStatus(status, job.spec)
  }

  private mutating func invalidJobConditions(_ rule: ByteString) {
    report(.invalid, \JobStatus.conditions, "Invalid value: cannot \(rule)")
  }

  private mutating func checkJobConditions(of job: Job) {
    func has(_ type: ByteString) -> Bool { job.hasCondition(type) }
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

  private mutating func checkJobEnd(of job: Job, _ status: JobStatus) {
    let isComplete = job.hasCondition("Complete")
    if let end = status.completionTime {
      if !isComplete {
        invalid(
          \.completionTime, of: status,
          "cannot set completionTime when there is no Complete=True condition")
      }
      if Timestamp.seconds(end) ?? .max
        < Timestamp.seconds(status.startTime ?? "") ?? .min
      {
        invalid(\.completionTime, of: status, "must be equal to or after `startTime`")
      }
    } else if isComplete {
      required(\JobStatus.completionTime, "completionTime is required for Complete jobs")
    }
    guard isComplete || job.hasCondition("Failed") else { return }
    for field: JobStatus.Field in [\.active, \.terminating] where status.number(field) > 0 {
      invalid(field, status[field], "\(field)>0 is invalid for finished job")
    }
    let neverStarts = job.spec.suspend == true && job.spec.completions == 0
    if status.startTime == nil, !neverStarts {
      required(\JobStatus.startTime, "startTime is required for finished job")
    }
    if status.uncountedTerminatedPods?.isEmpty == false {
      invalid(\.uncountedTerminatedPods, of: status, "must be empty for finished job")
    }
  }

  private mutating func checkIndexStatus(_ status: JobStatus, _ spec: JobSpec) {
    if !status.completedIndexes.isEmpty, spec.completionMode != .indexed {
      invalid(
        \.completedIndexes, of: status,
        "cannot set non-empty completedIndexes when non-indexed completion mode")
    }
    let countsPerIndex = spec.backoffLimitPerIndex != nil
    if status.failedIndexes != nil, !countsPerIndex {
      invalid(
        \.failedIndexes, of: status,
        "cannot set non-null failedIndexes when backoffLimitPerIndex is null")
    }
    guard let completions = spec.completions else { return }
    let completed = JobIndexes(status.completedIndexes, below: completions)
    let failed = JobIndexes(status.failedIndexes ?? "", below: completions)
    checkIndexes(completed, at: \JobStatus.completedIndexes)
    if countsPerIndex { checkIndexes(failed, at: \JobStatus.failedIndexes) }
    if let index = failed.firstIndex(sharedWith: completed) {
      invalid(
        \JobStatus.failedIndexes, failed.text,
        ["failedIndexes and completedIndexes overlap at index: \(index)"])
    }
  }

  /// Rejects status changes that undo a Job's progress.
  mutating func checkJobProgress(from old: Job, to new: Job) {
    for type in ["Failed", "Complete", "FailureTarget", "SuccessCriteriaMet"]
    where old.hasCondition(type) && !new.hasCondition(type) {
      let terminal = type == "SuccessCriteriaMet" ? "" : "terminal "
      invalidJobConditions("disable the \(terminal)\(type)=True condition")
    }
    if old.hasCondition("Complete"), !old.hasCondition("SuccessCriteriaMet"),
      new.hasCondition("SuccessCriteriaMet")
    {
      invalidJobConditions(
        "set SuccessCriteriaMet=True for Job already has Complete=true conditions")
    }
    let spec = new.spec
    let (before, after) = (old.status, new.status)
    // Scaling down an elastic Indexed Job discards the successes of the removed indexes.
    for field in spec.isElastic ? [\JobStatus.failed] : [\.failed, \.succeeded]
    where after.number(field) < before.number(field) {
      invalid(field, after[field] ?? 0, "cannot decrease the \(field) counter")
    }
    if before.completionTime != nil, after.completionTime != nil {
      immutable(\.completionTime, of: before, and: after)
    }
    let isResuming = old.hasCondition("Suspended") && new.hasCondition("Suspended", "False")
    if let start = before.startTime, start != after.startTime, spec.suspend != true,
      !isResuming
    {
      invalid(\.startTime, of: after, "field is immutable for unsuspended job once set")
    }
  }
}
