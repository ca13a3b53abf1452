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
    for item in BootstrapPolicy.items + BootstrapPolicy.retiredItems.prefix(1) {
      queue.add(item.key)
    }
  }

  func isAffected(by object: ObservedObject) -> Bool { !waiting.isEmpty }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    for key in waiting { queue.add(key) }
    waiting = []
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let item = Self.indices[key].map({ BootstrapPolicy.items[$0] }) else {
      return try dropRetired(in: view, &pass)
    }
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

  /// Deletes the retired role and its binding, unless a change to either shows that they are in use.
  /// The role also stays for the sake of any other binding.
  private func dropRetired(in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    var copies: [(record: StoredRecord, type: ResourceType)] = []
    for item in BootstrapPolicy.retiredItems {
      guard let record = try view.record(item.key) else { continue }
      guard let stored = StoredValue(record.value).object, Self.isCopy(stored, of: item.object)
      else { return }
      copies.append((record, item.type))
    }
    for copy in copies {
      let isRole = copy.record.key == BootstrapPolicy.retiredItems[0].key
      if isRole, try Self.isRetiredRoleBound(in: view) { continue }
      pass.delete(copy.record, copy.type, .background)
    }
  }

  /// Returns whether a binding besides the retired one refers to the role, or cannot be read.
  private static func isRetiredRoleBound(in view: some StoreView) throws(StoreFailure) -> Bool {
    let retired = BootstrapPolicy.retiredItems[1]
    let name = ClusterRoleBinding(retired.object).roleRef.name

    for type in [ResourceType.clusterRoleBindings, .roleBindings] {
      var nextKey: Bytes? = type.prefix()
      while let key = nextKey {
        let page = try view.records(prefix: type.prefix(), from: key, limit: 1_000)
        for record in page.records where record.key != retired.key {
          guard let binding = StoredValue(record.value).object else { return true }
          if ClusterRoleBinding(binding).roleRef.name == name { return true }
        }
        nextKey = page.nextKey
      }
    }
    return false
  }

  private static func isCopy(_ stored: Value, of original: Value) -> Bool {
    func content(_ object: Value) -> [Value?] {
      let binding = ClusterRoleBinding(object)
      let subjects = binding.subjects.flatMap { [$0[\.kind], $0[\.namespace], $0[\.name]] }
      return subjects + [
        binding[\.roleRef], ClusterRole(object)[\.aggregationRule],
        .array(PolicyRule.all(of: object).map(\.value)), object.metadata[\.labels],
        object.metadata[\.annotations], object.metadata[\.finalizers],
      ]
    }
    return content(stored) == content(original)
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
