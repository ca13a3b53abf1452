internal import APIMachinery
internal import Authorization
internal import Documents
internal import Primitives
internal import Requests
internal import Serialization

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
      return pass.create(item.type, in: item.namespace, item.object)
    }
    guard let old = try? record.object(item.type, in: "\(BootstrapPolicy.group)/v1"),
      old[path: "metadata", "annotations", BootstrapPolicy.automatic] != "false"
    else { return }
    if let role = item.object["roleRef"], old["roleRef"] != role {
      // `roleRef` is immutable, so the binding must be recreated.
      return pass.delete(record, item.type, .background)
    }
    let change = Self.change(from: old, to: item.object)
    if !change.isEmpty { pass.patch(record, item.type, .object(change)) }
  }

  /// Returns a merge patch that adds what the object lacks. Lists include their existing elements.
  private static func change(from old: Value, to wanted: Value) -> Value.Object {
    var change = Value.Object()
    var metadata = Value.Object()
    for field in ["annotations", "labels"] {
      let present = old[path: "metadata", field]
      let missing = (wanted[path: "metadata", field]?.object?.members ?? [])
        .filter { present?[$0.name] == nil }
      if !missing.isEmpty { metadata[field] = .object(Value.Object(ordered: missing)) }
    }
    if !metadata.isEmpty { change["metadata"] = .object(metadata) }
    if wanted["roleRef"] != nil {
      let missing = wanted.list("subjects").filter { subject in
        !old.list("subjects").contains { found in
          ["kind", "name", "namespace"].allSatisfy { found.string($0) == subject.string($0) }
        }
      }
      if !missing.isEmpty { change["subjects"] = .array(old.list("subjects") + missing) }
      return change
    }
    let missing = PolicyRule.missing(PolicyRule.all(of: wanted), in: PolicyRule.all(of: old))
    if !missing.isEmpty {
      change["rules"] = .array(old.list("rules") + PolicyRule.compact(missing).map(\.value))
    }
    let selectors = old.list("aggregationRule", "clusterRoleSelectors")
    let lacking = wanted.list("aggregationRule", "clusterRoleSelectors")
      .filter { !selectors.contains($0) }
    if !lacking.isEmpty {
      change["aggregationRule"] = .object(["clusterRoleSelectors": .array(selectors + lacking)])
    } else if wanted["aggregationRule"] == nil, old["aggregationRule"] != nil {
      change["aggregationRule"] = .null
    }
    return change
  }

}
