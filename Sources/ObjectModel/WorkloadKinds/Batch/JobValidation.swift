internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates the spec of a Job, or of a CronJob's template.
  mutating func checkJob(_ spec: JobSpec) {
    checkJobPods(spec)
    allowChoice(\.completionMode, of: spec, ["NonIndexed", "Indexed"])
    allowChoice(
      \.podReplacementPolicy, of: spec,
      spec.podFailurePolicy == nil ? ["Failed", "TerminatingOrFailed"] : ["Failed"])
    if spec.maxFailedIndexes != nil, spec.backoffLimitPerIndex == nil {
      required(\JobSpec.backoffLimitPerIndex, "when maxFailedIndexes is specified")
    }
    ifSet(\.managedBy, of: spec) { $0.checkDomainPrefixedPath($1, at: "") }
    limit(\.managedBy, of: spec, bytes: 63)
    if spec.completionMode == .indexed {
      checkIndexedJob(spec)
    } else {
      let isPlain = spec.completionMode ?? .nonIndexed == .nonIndexed
      let limits: [JobSpec.Field] = isPlain ? [\.backoffLimitPerIndex, \.maxFailedIndexes] : []
      for field in limits + [\.successPolicy] {
        if let value = spec[field] { invalid(field, value, "requires indexed completion mode") }
      }
    }
    ifSet(\.podFailurePolicy, of: spec) { checker, policy in
      checker.limit(\.rules, of: policy, items: 20)
      checker.each(\.rules, of: policy) { $0.checkFailureRule($2, of: spec) }
    }
    if kind == "batch/Job" { return checkJobSelector(spec) }
    if spec.manualSelector == true { unsupported(\JobSpec.manualSelector, true, ["nil", "false"]) }
    if spec.selector != nil {
      invalid(\.selector, of: spec, "`selector` will be auto-generated")
      skip(\JobSpec.selector)
    }
  }

  private mutating func checkJobPods(_ spec: JobSpec) {
    let field = \JobSpec.template.spec.restartPolicy
    switch spec.template.spec.restartPolicy {
    case .never: break
    case .onFailure:
      if spec.podFailurePolicy == nil { break }
      invalid(
        field, "OnFailure", ["only \"Never\" is supported when podFailurePolicy is specified"])
    case .always, .init(""): required(field, "valid values: \"OnFailure\", \"Never\"")
    case let policy: unsupported(field, policy.raw, ["OnFailure", "Never"])
    }
  }

  // MARK: Indexed Jobs

  private mutating func checkIndexedJob(_ spec: JobSpec) {
    func limit(_ field: JobSpec.Field, to max: Int64, _ text: ByteString) {
      check(field, of: spec, max: max, "must be less than or equal to \(text)")
    }
    limit(\.parallelism, to: 100_000, "100000 when completion mode is Indexed")
    limit(\.maxFailedIndexes, to: 100_000, "100000")
    guard let completions = spec.completions else {
      return required(\JobSpec.completions, "when completion mode is Indexed")
    }
    limit(\.maxFailedIndexes, to: completions, "completions")
    if completions > 100_000, spec.backoffLimitPerIndex != nil {
      require(\.maxFailedIndexes, of: spec, "must be specified when completions is above 100000")
      for field: JobSpec.Field in [\.parallelism, \.maxFailedIndexes] {
        limit(
          field, to: 10_000,
          "10000 when completions are above 100000 and used with backoff limit per index")
      }
    }
    ifSet(\.successPolicy, of: spec) { checker, policy in
      checker.require(
        \.rules, of: policy,
        "at least one rules must be specified when the successPolicy is specified")
      checker.limit(\.rules, of: policy, items: 20)
      checker.each(\.rules, of: policy) { $0.checkSuccessRule($2, completions: completions) }
    }
    guard kind == "batch/Job", completions > 0 else { return }
    let name = root.metadata.name
    let host = "\(name)-\(completions - 1)"
    if NameRules.errorMessages(label: host).isEmpty { return }
    outside {
      $0.invalid(
        \Job.metadata.name, name, ["will not able to create pod with invalid DNS label: \(host)"])
    }
  }

  private mutating func checkSuccessRule(_ rule: SuccessPolicyRule, completions: Int64) {
    var limits = [(completions, "specified completions")]
    if let text = rule.succeededIndexes {
      if text.utf8.count > 65_536 { tooLong(\SuccessPolicyRule.succeededIndexes, bytesMax: 65_536) }
      let indexes = JobIndexes(text, below: completions)
      checkIndexes(indexes, at: \SuccessPolicyRule.succeededIndexes)
      limits.append((indexes.count, "indexes in the specified succeededIndexes field"))
    } else if rule.succeededCount == nil {
      required("", "at least one of succeededCount or succeededIndexes must be specified")
    }
    check(\.succeededCount, of: rule, .nonNegative)
    for (max, title) in limits {
      check(
        \.succeededCount, of: rule, max: max,
        "must be less than or equal to \(max) (the number of \(title))")
    }
  }

  mutating func checkIndexes(_ indexes: JobIndexes, at field: AnyKeyPath) {
    if let message = indexes.errorMessage {
      invalid(field, indexes.text, ["error parsing \(field): \(message)"])
    }
  }

  // MARK: Pod failure policy

  private mutating func requireListedChoice<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ choices: [ByteString]
  ) {
    let list = choices.map(GoText.quoted).joined(separator: " ")
    requireChoice(field, of: owner, choices, "valid values: [\(list)]")
  }

  private mutating func checkFailureRule(_ rule: PodFailurePolicyRule, of spec: JobSpec) {
    requireListedChoice(\.action, of: rule, ["Count", "FailIndex", "FailJob", "Ignore"])
    if rule.action == .failIndex, spec.backoffLimitPerIndex == nil {
      invalid(\.action, of: rule, "requires the backoffLimitPerIndex to be set")
    }
    ifSet(\.onExitCodes, of: rule) { $0.checkExitCodes($1, of: spec) }
    limit(\.onPodConditions, of: rule, items: 20)
    each(\.onPodConditions, of: rule) { checker, _, pattern in
      checker.checkMembers(
        of: pattern, [\.type: .qualifiedName, \.status: .oneOf(["False", "True", "Unknown"])])
    }
    let pair = "OnExitCodes and OnPodConditions"
    switch (rule.onExitCodes, rule.onPodConditions.first) {
    case (nil, nil): report(.invalid, "", "Invalid value: specifying one of \(pair) is required")
    case (_?, _?): report(.invalid, "", "Invalid value: specifying both \(pair) is not supported")
    default: break
    }
  }

  private typealias ExitCodes = PodFailurePolicyOnExitCodesRequirement

  private mutating func checkExitCodes(_ codes: ExitCodes, of spec: JobSpec) {
    requireListedChoice(\.operator, of: codes, ["In", "NotIn"])
    let containers = spec.template.spec.containers + spec.template.spec.initContainers
    guard WorkBudget.spend(steps: 5 * containers.count) else { return }
    if let name = codes.containerName, !containers.contains(where: { $0.name == name }) {
      invalid(
        \.containerName, of: codes,
        "must be one of the container or initContainer names in the pod template")
    }
    let values = codes.values
    if values.isEmpty { invalid(\ExitCodes.values, .array([]), "at least one value is required") }
    limit(\.values, of: codes, items: 255)
    for (index, value) in values.enumerated() where value == 0 && codes.operator == .in {
      invalid(\ExitCodes.values[index], 0, "must not be 0 for the In operator")
    }
    rejectRepeats(values.values, in: \ExitCodes.values)
    let numbers = Array(values)
    if numbers != numbers.sorted() { invalid(\.values, of: codes, "must be ordered") }
  }

  // MARK: Selector

  /// Checks that the selector is derived from the Job's UID, unless it is manual, so that no two Jobs share pods.
  private mutating func checkJobSelector(_ spec: JobSpec) {
    let labels = spec.template.metadata.labels
    let selector = spec.selector
    let isValid = selector.map(Self.isValidSelector) ?? true
    if selector == nil {
      required(\JobSpec.selector)
    } else if spec.manualSelector != true,
      let generated = Job(root).podLabels
    {
      for label in generated where labels[label.key] != label.value {
        let field = \JobSpec.template.metadata.labels[label.key]
        let rule = "must be '\(label.value)'"
        if labels[label.key] == nil {
          required(field, rule)
        } else {
          invalid(field, labels.raw, rule)
        }
      }
      if isValid, !Self.matches(selector, generated) {
        invalid(\.selector, of: spec, "`selector` not auto-generated")
      }
    }
    if isValid, !Self.matches(selector, labels) {
      invalid(\.template.metadata.labels, of: spec, "`selector` does not match template `labels`")
    }
  }
}
