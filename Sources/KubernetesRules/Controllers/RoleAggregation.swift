internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Fills in the rules of aggregated ClusterRoles.
///
/// Source: "Aggregated ClusterRoles" in https://kubernetes.io/docs/reference/access-authn-authz/rbac.
struct RoleAggregation: ObjectController {
  static let names = ["clusterrole-aggregation", "clusterrole-aggregation-controller"]

  private static let type = ResourceType.builtIn("clusterroles")

  /// The labels of ClusterRoles, by key.
  private var labels: [Bytes: Value] = [:]
  /// The selectors of the ClusterRoles that have an `aggregationRule`, by key.
  private var aggregated: [Bytes: [Value]] = [:]

  func watches(_ type: ResourceType) -> Bool { type.storagePath == Self.type.storagePath }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    let role = object.record.flatMap { StoredValue($0.value).object }
    let former = labels[object.key]
    // `DoesNotExist` and `NotIn` also select roles without labels.
    labels[object.key] = role.map { $0.metadata[\.labels] ?? .emptyObject }
    if ClusterRole(role ?? .null)[\.aggregationRule] != nil {
      let selectors = ClusterRole(role ?? .null).aggregationRule?.clusterRoleSelectors ?? []
      aggregated[object.key] = selectors.map(\.raw)
      queue.add(object.key)
    } else {
      aggregated[object.key] = nil
    }

    let versions = [former, labels[object.key]].compactMap(\.self)
    let affected = aggregated.filter { _, selectors in
      selectors.contains { selector in versions.contains { ObjectRules.selects(selector, $0) } }
    }
    for key in affected.keys.sorted(by: { isOrdered($0, before: $1) }) {
      queue.add(key)
    }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let record = try view.record(key), let role = StoredValue(record.value).object,
      ClusterRole(role)[\.aggregationRule] != nil
    else { return }
    // Aggregating before the scan has seen all ClusterRoles would briefly remove rules.
    guard pass.scan.hasSeen(Self.type) else { return pass.requeue(after: 0) }
    var rules: [PolicyRule] = []
    var (seenRoles, seenRules) = (Set<Bytes>(), Set<PolicyRule>())
    for selector in ClusterRole(role).aggregationRule?.clusterRoleSelectors ?? [] {
      let others = labels.filter { $0.key != key && ObjectRules.selects(selector.raw, $0.value) }
        .keys
      for other in others.sorted(by: { isOrdered($0, before: $1) })
      where seenRoles.insert(other).inserted {
        pass.spend(1)
        guard let found = try view.record(other).flatMap({ StoredValue($0.value).object }) else {
          continue
        }
        for rule in PolicyRule.all(of: found) where seenRules.insert(rule).inserted {
          rules.append(rule)
        }
      }
    }
    if rules == PolicyRule.all(of: role) { return }
    pass.patch(record, Self.type, ClusterRole { $0[\.rules] = .array(rules.map(\.value)) }.raw)
  }
}
