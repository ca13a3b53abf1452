internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds the terminating custom resources whose finalizers a workload could run once it is back.
///
/// Nothing says which program is behind a finalizer. But that program must remove it, so it needs the
/// right to update the object.
struct OperatorReach {
  private struct Grant {
    let binding: Bytes
    let accounts: [Bytes]
    /// Nil for all.
    let namespace: ByteString?
    let rules: [Value]
  }

  /// Returns those objects by the key of each step that starts pods, or gives their account a role.
  static func terminatingObjects(
    inReachOf steps: [RecoveryStep], _ table: ResourceTable, in store: some WritableObjectStore
  ) async throws(StoreFailure) -> [Bytes: [PastObject]] {
    let candidates = steps.filter { $0.startsPods || $0.isRevived && $0.type.isBinding }
    let kinds = table.types.filter { $0.isCustom && $0.group != "keelson.dev" }
    if candidates.isEmpty || kinds.isEmpty { return [:] }

    let grants = try await grants(after: steps, in: store)
    var byKey = Dictionary(grouping: grants, by: \.binding)
    for grant in grants {
      for account in grant.accounts {
        byKey[account, default: []].append(grant)
      }
    }

    var terminating: [Bytes: [PastObject]] = [:]
    var found: [Bytes: [PastObject]] = [:]
    for step in candidates {
      for grant in byKey[step.object.accountKey ?? step.key] ?? [] {
        for kind in kinds where grant.rules.contains(where: { allowsUpdates($0, of: kind) }) {
          if terminating[kind.prefix()] == nil {
            terminating[kind.prefix()] = try await finalizing(kind, in: store)
          }
          found[step.key, default: []] += (terminating[kind.prefix()] ?? []).filter {
            grant.namespace == nil || grant.namespace == $0.namespace
          }
        }
      }
    }
    return found
  }

  /// Returns the bindings of ServiceAccounts, as the steps leave them.
  private static func grants(after steps: [RecoveryStep], in store: some WritableObjectStore)
    async throws(StoreFailure) -> [Grant]
  {
    let written = steps.filter { $0.isWritten && $0.type.group == ResourceType.roles.group }.map(
      \.object.record)
    let types = [ResourceType.clusterRoleBindings, .roleBindings]
    var records = try await store.recordsByKey(at: types.map { $0.prefix() })
    for record in written {
      records[record.key] = record
    }

    var bindings: [(record: StoredRecord, accounts: [Bytes], namespace: ByteString?, role: Bytes)] =
      []
    for record in records.values
    where types.contains(where: { record.key.starts(with: $0.prefix()) }) {
      guard let binding = record.object else { continue }
      let namespace = binding[path: "metadata", "namespace"]?.string.flatMap {
        $0.isEmpty ? nil : $0
      }
      let accounts = binding.list("subjects").filter { $0["kind"] == "ServiceAccount" }.map {
        ResourceType.serviceAccounts.key(
          namespace: $0.string("namespace", or: namespace ?? ""), name: $0.string("name"))
      }
      let name = binding.string("roleRef", "name")
      if accounts.isEmpty || name.isEmpty { continue }
      let role =
        binding.string("roleRef", "kind") == "Role"
        ? ResourceType.roles.key(namespace: namespace, name: name)
        : ResourceType.clusterRoles.key(namespace: nil, name: name)
      bindings.append((record, accounts, namespace, role))
    }

    let unread = Set(bindings.map(\.role)).filter { records[$0] == nil }
    records.merge(try await store.recordsByKey(at: Array(unread))) { first, _ in first }
    return bindings.map {
      Grant(
        binding: $0.record.key, accounts: $0.accounts, namespace: $0.namespace,
        rules: records[$0.role]?.object?.list("rules") ?? [])
    }
  }

  private static func allowsUpdates(_ rule: Value, of kind: ResourceType) -> Bool {
    func has(_ list: ByteString, _ words: ByteString...) -> Bool {
      rule.list(list).contains { $0 == "*" || words.contains($0.string ?? "") }
    }
    return has("apiGroups", kind.group) && has("resources", kind.plural)
      && has("verbs", "update", "patch")
  }

  private static func finalizing(_ kind: ResourceType, in store: some WritableObjectStore)
    async throws(StoreFailure) -> [PastObject]
  {
    var found: [PastObject] = []
    try await store.forEach(below: kind.prefix()) { record in
      guard ObjectMetadata.mayAffectDeletion(record.value), record.isTerminating else { return }
      let object = PastObject(record, of: kind)
      // An earlier run waits for the finalizers of a halted object.
      if !object.operatorFinalizers.isEmpty, !record.isHalted {
        found.append(object)
      }
    }
    return found
  }
}

extension RecoveryStep {
  /// Whether it brings a workload back, or scales one up from zero.
  fileprivate var startsPods: Bool {
    guard isWritten, object.accountKey != nil else { return false }
    func isStopped(_ record: StoredRecord?) -> Bool {
      record?.object?[path: "spec", "replicas"] == 0
    }
    return !isStopped(object.record) && (returns || isStopped(live))
  }
}

extension ResourceType {
  fileprivate var isBinding: Bool { isA(.roleBindings) || isA(.clusterRoleBindings) }
}

extension Outcome {
  /// Rejects the steps that bring an operator back while one of its objects stays terminating.
  func operatorConflicts() -> [Int: RecoveryConflict] {
    if goal.isForced { return [:] }
    var found: [Int: RecoveryConflict] = [:]
    for (index, step) in steps.enumerated() where step.isWritten {
      let staying = (state.finalizable[step.key] ?? []).filter {
        self.step(at: $0.key)?.isWritten != true
      }
      if !staying.isEmpty {
        found[index] = .finishesDeletion(of: Set(staying.map(\.fullTitle)).sorted())
      }
    }
    return found
  }
}
