internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Creates the default RBAC roles and bindings, and restores their missing permissions and subjects.
///
/// Like kube-apiserver at startup, it runs once when a member becomes the leader. It keeps additions, and skips objects
/// annotated with `autoupdate: "false"`.
///
/// Source: "Auto-reconciliation" in https://kubernetes.io/docs/reference/access-authn-authz/rbac.
struct DefaultRoles: ObjectController {
  static let names = ["default-roles"]
  static let isPartOfAPIServer = true

  private static let indices = Dictionary(
    uniqueKeysWithValues: BootstrapPolicy.items.enumerated().map { ($1.key, $0) })

  /// The keys of objects whose namespace a new cluster has not created yet.
  private var waiting: [Bytes] = []

  func watches(_ type: ResourceType) -> Bool { type.isA(.namespaces) }

  func begin(_ queue: inout WorkQueue) {
    for item in BootstrapPolicy.items { queue.add(item.key) }
  }

  func isAffected(by object: ObservedObject) -> Bool { !waiting.isEmpty }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    for key in waiting { queue.add(key) }
    waiting = []
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let item = Self.indices[key].map({ BootstrapPolicy.items[$0] }) else { return }
    guard let record = try view.record(key) else {
      // Wait for the namespace: a failed create would be retried a second later, leaving components without access.
      if let namespace = item.namespace,
        try view.record(ResourceType.namespaces.key(namespace: nil, name: namespace)) == nil
      {
        return waiting.append(key)
      }
      return pass.create(item.type, in: item.namespace, try Self.newObject(item, in: view))
    }
    guard let old = try? record.object(item.type, in: "\(BootstrapPolicy.group)/v1"),
      old.metadata[\.annotations]?[BootstrapPolicy.automatic] != "false"
    else { return }
    if let role = ClusterRoleBinding(item.object)[\.roleRef],
      ClusterRoleBinding(old)[\.roleRef] != role
    {
      // `roleRef` is immutable, so the binding must be recreated.
      return pass.delete(record, item.type, .background)
    }
    let change = Self.change(from: ClusterRole(old), to: ClusterRole(item.object))
    if !change.isEmpty { pass.patch(record, item.type, change.raw) }
  }

  /// Returns the object to create. The binding `system:public-info-viewer` was split from `system:discovery`, and starts
  /// as its copy if that has opted out of updates, so that anonymous users do not get back what was taken from them.
  private static func newObject(_ item: BootstrapPolicy.Item, in view: some StoreView)
    throws(StoreFailure) -> Value
  {
    guard item.type.isA(.clusterRoleBindings),
      item.object.metadata.text(\.name) == "system:public-info-viewer",
      let record = try view.record(item.type.key(namespace: nil, name: "system:discovery")),
      let origin = StoredValue(record.value).object,
      origin.metadata[\.annotations]?[BootstrapPolicy.automatic] == "false"
    else { return item.object }

    return ClusterRoleBinding(item.object).changed {
      $0.metadata[\.annotations] = origin.metadata[\.annotations]
      $0.subjects = ClusterRoleBinding(origin).subjects
    }.raw
  }

  /// Returns a merge patch that adds what the object lacks. Lists include their existing elements.
  private static func change(from old: ClusterRole, to wanted: ClusterRole) -> ClusterRole {
    var change = ClusterRole()
    for field in [\ObjectMeta.annotations, \.labels] {
      let present = old.metadata[field]
      let missing = (wanted.metadata[field]?.object?.members ?? [])
        .filter { present?[$0.name] == nil }
      if !missing.isEmpty { change.metadata[field] = .object(Value.Object(ordered: missing)) }
    }
    if case let wanted = wanted.as(ClusterRoleBinding.self), wanted.roleRef.isPresent {
      let subjects = old.as(ClusterRoleBinding.self).subjects
      let missing = wanted.subjects.filter { subject in
        !subjects.contains { found in
          [\Subject.kind, \.name, \.namespace].allSatisfy { found.text($0) == subject.text($0) }
        }
      }
      if missing.isEmpty { return change }
      return change.as(ClusterRoleBinding.self).changed { $0.subjects = subjects + missing }.as(
        ClusterRole.self)
    }
    let missing = PolicyRule.missing(
      PolicyRule.all(of: wanted.raw), in: PolicyRule.all(of: old.raw))
    if !missing.isEmpty {
      change.rules.values = old.rules.values + PolicyRule.compact(missing).map(\.value)
    }
    let selectors = old.aggregationRule?.clusterRoleSelectors ?? []
    let lacking = wanted.aggregationRule?.clusterRoleSelectors.filter { !selectors.contains($0) }
    if let lacking, !lacking.isEmpty {
      change.aggregationRule = AggregationRule { $0.clusterRoleSelectors = selectors + lacking }
    } else if wanted[\.aggregationRule] == nil, old[\.aggregationRule] != nil {
      change[\.aggregationRule] = .null
    }
    return change
  }
}
