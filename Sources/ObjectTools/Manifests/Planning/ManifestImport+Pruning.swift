internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ManifestImport {
  /// The kinds that an atomic apply prunes before it plans the input, in this order. Policies and
  /// webhooks then do not judge the input, and the addresses and ports of Services are free.
  static let prunedFirst: [ResourceType] = [
    .validatingAdmissionPolicyBindings, .validatingAdmissionPolicies,
    .mutatingAdmissionPolicyBindings, .mutatingAdmissionPolicies, .mutatingWebhookConfigurations,
    .validatingWebhookConfigurations, .services,
  ]

  /// Prunes the kinds of `prunedFirst`.
  /// - Parameter input: the input's objects of these kinds, and those with owners.
  mutating func pruneFirst(besides input: AppliedSet, _ report: Report) async throws(StoreFailure) {
    let prefixes = Self.prunedFirst.map { $0.prefix() }
    func isFirst(_ key: Bytes) -> Bool { prefixes.contains { key.starts(with: $0) } }
    // Most applies prune none of them, and need not read the members twice.
    if let members = options.membership?.previous.keys,
      !members.contains(where: { isFirst($0) && !input.contains($0) })
    {
      return
    }

    let found = try await pruning(besides: input).find()
    postponed = found.postponed.filter { isFirst($0.key) }
    // The last prune reports the errors.
    for type in Self.prunedFirst where found.errors.isEmpty {
      for object in found.objects where object.type.isA(type) {
        try await prune(object, report)
        // An object that a finalizer holds is still in effect.
        if !type.isA(.services), try await store.record(object.key) == nil {
          try await withdrawAdmission(at: object.key)
        }
      }
    }
  }

  /// Stops applying the policy or the webhooks that the plan has removed from a key.
  mutating func withdrawAdmission(at key: Bytes) async throws(StoreFailure) {
    let record = try await store.record(key)
    recordCache.policies = recordCache.policies?.withdrawing(key, leaving: record)
  }

  /// Prunes all that has left the input.
  mutating func prune(besides input: AppliedSet, _ report: Report) async throws(StoreFailure) {
    var found = try await pruning(besides: input).find()
    guard found.errors.isEmpty else { return fail(found.errors, report) }
    postponed = found.postponed
    spared = found.spared
    try await spareContainers(among: &found)

    // A container goes last, because admission reads it for the deletion of its contents.
    let doomed =
      found.objects.filter { !$0.type.isContainer } + found.objects.filter(\.type.isContainer)
    // An atomic apply checks all its deletions at the end.
    if !options.isAllOrNothing, !doomed.isEmpty {
      guard try await checkDeletions(adding: doomed.map(\.key), report) else { return }
    }

    for warning in found.warnings {
      report(.warned(warning))
    }
    for object in found.moved {
      released.insert(object.key)
      report(.warned(ManifestError(object, "not pruned, because another apply set has taken it")))
    }
    // The write of a CRD can change its stored form, which would fail those of its objects.
    let keptCRDs = found.kept.filter { $0.object.type.isA(.customResourceDefinitions) }
    let keptOthers = found.kept.filter { !$0.object.type.isA(.customResourceDefinitions) }
    for (object, reason) in keptOthers + keptCRDs {
      try await keep(object, because: reason, report)
    }
    for object in doomed {
      try await prune(object, report)
    }
  }

  private mutating func keep(
    _ object: ObjectReference, because reason: ByteString, _ report: Report
  )
    async throws(StoreFailure)
  {
    guard options.membership != nil else {
      return report(.warned(ManifestError(object, "not pruned, because \(reason)")))
    }
    do throws(WriteFailure) {
      try await objects.release(object, table, recordCache.policies)
    } catch {
      return try fail(object, "it is kept, but cannot leave the apply set", error, report)
    }
    released.insert(object.key)
    report(.warned(ManifestError(object, "not pruned, because \(reason); it leaves the apply set")))
  }

  // MARK: Containers

  /// Takes the Namespaces and CRDs off the list whose deletion would delete more than was asked for.
  private mutating func spareContainers(among found: inout ObjectPruning.Findings)
    async throws(StoreFailure)
  {
    let others = found.objects.filter { !$0.type.isContainer }.map(\.key)
    var containers = found.objects.filter(\.type.isContainer)
    let all = containers
    var reasons: [Bytes: ByteString] = [:]

    // An object can be in two of them, and is found in the second when the first is spared.
    while !containers.isEmpty {
      let findings = try await findings(deleting: [others, containers.map(\.key)])
      let contents = Dictionary(
        grouping: findings.losses.filter { $0.dependency.relation == .container },
        by: \.dependency.key)
      for container in containers {
        reasons[container.key] =
          survey?.hasAllContents == false
          ? "not all of its contents could be checked"
          : reasonToSpare(container, holding: contents[container.key] ?? [])
      }
      guard containers.contains(where: { reasons[$0.key] != nil }) else { break }
      containers.removeAll { reasons[$0.key] != nil }
    }

    found.objects.removeAll { reasons[$0.key] != nil }
    for container in all {
      guard let reason = reasons[container.key] else { continue }
      spared.insert(container.key)
      if options.membership?.isRemoval == true {
        found.kept.append((container, reason))
      } else {
        found.warnings.append(ManifestError(container, "not pruned, because \(reason)"))
      }
    }
  }

  private func reasonToSpare(_ container: ObjectReference, holding contents: [Loss]) -> ByteString?
  {
    let isNamespace = container.type.isA(.namespaces)
    if isNamespace, container.name == options.membership?.parent.namespace {
      return "it holds the apply set"
    }
    if contents.contains(where: { applied.contains($0.object.key) }) {
      return "it holds objects of the input"
    }
    if let kept = contents.first(where: \.isKept) {
      return "it holds \(kept.object.resource) that are marked to be kept"
    }
    let staying = contents.first {
      spared.contains($0.object.key) || options.membership?.retainsHook(at: $0.object.key) == true
    }
    if let staying { return "it holds \(staying.object.resource) that are not pruned" }

    let others = contents.filter { !$0.isAutomatic }.map(\.object)
    guard !options.prunesContents, let other = others.first(where: \.owners.isEmpty) ?? others.first
    else { return nil }
    // The objects of a CRD may be those of any team, so no message suggests their deletion.
    let advice: ByteString = isNamespace ? "; --prune-contents deletes them too" : ""
    return "it holds other \(other.resource)" + advice
  }

  // MARK: Deleting

  /// Deletes the parent of the apply set.
  mutating func removeParent(_ parent: ObjectReference, _ report: Report) async throws(StoreFailure)
  {
    do throws(WriteFailure) {
      let record = try await objects.writer.record(parent.key)
      let write = try objects.deletion(of: parent, table, recordCache.policies)
      if let mark = record.flatMap({ StoredValue($0.value).object }).flatMap(ApplyRule.keep.mark) {
        throw .rejected(APIError(409, "Conflict", "\(mark) keeps it"))
      }
      _ = try await objects.writer.execute(write, replacing: .found(record))
      hasDeleted = true
    } catch {
      try fail(parent, "the apply set cannot be deleted", error, report)
    }
  }

  private mutating func pruning(besides input: AppliedSet) async throws(StoreFailure)
    -> ObjectPruning
  {
    // Decoding all CRDs is costly, and most applies of a set prune nothing.
    if options.membership?.previous.keys.allSatisfy({ input.contains($0) }) != true {
      try await loadCRDs()
    }
    return ObjectPruning(
      store: store, admission: objects.admission, table: table, options: options, applied: input)
  }

  private mutating func prune(_ object: ObjectReference, _ report: Report)
    async throws(StoreFailure)
  {
    do throws(WriteFailure) {
      guard let last = try await objects.prune(object, table, recordCache.policies) else { return }
      summary.add(1, to: .pruned)
      hasDeleted = true
      let difference = options.showsDifferences ? ObjectDifference.text(object, last, nil) : ""
      report(.pruned(object, difference: difference))
      if !difference.isEmpty, let event = ImportEvent(changingAccess: object, to: nil) {
        report(event)
      }
    } catch {
      try fail(object, "it cannot be pruned", error, report)
    }
  }

  /// Reports the failed write of an object that is in no file.
  private mutating func fail(
    _ object: ObjectReference, _ consequence: ByteString, _ error: WriteFailure, _ report: Report
  ) throws(StoreFailure) {
    if case .store(let failure) = error { throw failure }
    var message = ManifestError(object, "\(consequence): \(error.explanation)")
    message.code = error.code
    message.blockedObject = object
    fail([message], report)
  }
}
