package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonPrimitives
package import KeelsonSerialization

extension ObjectSource {
  /// Reads what a cluster judges manifests by: CRDs, Namespaces, LimitRanges, and admission policies
  /// with their parameters. Throws unless all of it can be read.
  /// - Parameter used: the custom kinds of the manifests. Other CRDs are left out.
  /// - Parameter rules: the CRDs, policies and bindings among the manifests.
  package func validationRecords(
    for used: Set<GroupVersionKind>, rules: [Value]
  ) async throws -> [StoredRecord] {
    let table = try await kinds().table
    var objects: [Bytes: Value] = [:]
    // Swift 6.2 does not infer this isolation for a local function.
    @discardableResult
    nonisolated(nonsending) func read(
      _ type: ResourceType, if isNeeded: (Value) -> Bool = { _ in true }
    ) async throws -> [Value] {
      var found: [Value] = []
      try await list(ObjectSelection(type, in: nil)) { object in
        guard var value = object.value, isNeeded(value) else { return }
        // An older cluster serves policies in a beta version, which has the same fields.
        if !type.isCustom {
          value = value.with("apiVersion", .string(type.apiVersion(type.versions[0])))
        }
        objects[object.key] = value.withMetadata { $0["resourceVersion"] = nil }
        found.append(value)
      }.require()
      return found
    }

    try await read(.namespaces)
    try await read(.limitRanges)
    let policies = try await read(.validatingAdmissionPolicies) + read(.mutatingAdmissionPolicies)
    let bindings =
      try await read(.validatingAdmissionPolicyBindings) + read(.mutatingAdmissionPolicyBindings)

    let parameters = parameterNames(in: policies + bindings + rules)
    for (kind, names) in parameters {
      guard let type = table.type(apiVersion: kind.apiVersion, kind: kind.kind) else { continue }
      try await read(type) { names.contains("") || names.contains($0.string("metadata", "name")) }
    }

    let needed = Set(used.union(parameters.keys).map { $0.kind.lowercased() })
    let updated = Set(rules.map { $0.string("metadata", "name") })
    try await read(.customResourceDefinitions) {
      needed.contains($0.string("spec", "names", "kind").lowercased())
        || updated.contains($0.string("metadata", "name"))
    }
    // Caches tell records apart by their revisions.
    return objects.enumerated().map { index, entry in
      StoredRecord(key: entry.key, value: entry.value.json, modRevision: Revision(Int64(index + 1)))
    }
  }
}

/// Returns the parameters that policies and their bindings name. An empty name stands for a selector.
private func parameterNames(in rules: [Value]) -> [GroupVersionKind: Set<ByteString>] {
  let references = Dictionary(grouping: rules) { $0.string("spec", "policyName") }
  var parameters: [GroupVersionKind: Set<ByteString>] = [:]
  for policy in rules {
    guard let kind = policy[path: "spec", "paramKind"],
      let own = references[policy.string("metadata", "name")]
    else { continue }
    let key = GroupVersionKind(apiVersion: kind.string("apiVersion"), kind: kind.string("kind"))
    parameters[key, default: []].formUnion(own.map { $0.string("spec", "paramRef", "name") })
  }
  return parameters
}
