internal import KeelsonAPIMachinery
internal import KeelsonAdmission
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

    let found = try await pruning(besides: input).find(among: isFirst)
    postponed = found.postponed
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
    let found = try await pruning(besides: input).find()
    guard found.errors.isEmpty else { return fail(found.errors, report) }
    postponed = found.postponed
    spared = found.spared
    // An atomic apply checks all its deletions at the end.
    if !options.isAllOrNothing, !found.objects.isEmpty {
      let errors = try await errors(deleting: found.uids, keeping: spared, report)
      guard errors.isEmpty else { return fail(errors, report) }
    }

    for warning in found.warnings { report(.warned(warning)) }
    let leaving = Set(found.kept.map(\.object.key)).union(found.uids.keys)
    // The write of a CRD can change its stored form, which would fail those of its objects.
    let keptCRDs = found.kept.filter { $0.object.type.isA(.customResourceDefinitions) }
    let keptOthers = found.kept.filter { !$0.object.type.isA(.customResourceDefinitions) }
    for (object, reason) in keptOthers + keptCRDs {
      var message = "not pruned, because \(reason)"
      if options.membership != nil {
        do throws(WriteFailure) {
          try await objects.release(object, table, recordCache.policies)
        } catch {
          try fail(object, "it is kept, but cannot leave the apply set", error, report)
          continue
        }
        message += "; it leaves the apply set"
      }
      if try await isOwnedByMember(object, besides: leaving) {
        message +=
          ", but will be deleted when its owner is pruned, unless you remove that reference"
      }
      report(.warned(ManifestError(object, message)))
    }
    for object in found.objects { try await prune(object, report) }
  }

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
      noteDeletion(of: record)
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
      deleted[object.key] = last.string("metadata", "uid")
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
    fail([message], report)
  }
}
