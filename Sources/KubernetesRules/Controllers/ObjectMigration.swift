internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// The part of the migration that removes objects of earlier releases (ADR 47).
///
/// It runs whenever a member becomes the leader, because the feature level does not tell whether a store
/// has them: 0.2.0 wrote the role at level 5, and a restore brings it back.
struct ObjectMigration: ObjectController {
  static let names = ["object-migration"]
  static let isPartOfAPIServer = true

  /// Kubernetes has no such role, and it can write every ConfigMap. Its binding has the same name.
  private static let roleName: ByteString = "system:controller:\(accountName)"
  private static let accountName: ByteString = "service-ca-cert-publisher"
  private static let roleKey = ResourceType.clusterRoles.key(namespace: nil, name: roleName)
  private static let bindingKey = ResourceType.clusterRoleBindings.key(
    namespace: nil, name: roleName)
  /// The placeholder for a front proxy's CA, whose key was discarded.
  private static let authorityName: ByteString = "keelson-no-proxy"

  private let cluster: ClusterDescription

  init(_ cluster: ClusterDescription) { self.cluster = cluster }

  func watches(_ type: ResourceType) -> Bool { false }

  func begin(_ queue: inout WorkQueue) {
    queue.add(Self.roleKey)
    queue.add(SystemObjects.authenticationKey)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {}

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    if key == Self.roleKey { return try removeRole(in: view, &pass) }
    try removeAuthority(in: view, &pass)
  }

  /// Takes the role from its service account, and deletes it unless a user has granted it to others.
  private func removeRole(in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    var hasOtherSubjects = false
    if let record = try view.record(Self.bindingKey), let stored = StoredValue(record.value).object
    {
      let subjects = ClusterRoleBinding(stored).subjects
      let others = subjects.filter { !Self.isRetiredAccount($0) }
      hasOtherSubjects = !others.isEmpty
      if others.isEmpty {
        pass.delete(record, .clusterRoleBindings, .background)
      } else if others.count < subjects.count {
        var change = ClusterRoleBinding()
        change.subjects = ListView(others)
        pass.patch(record, .clusterRoleBindings, change.raw)
      }
    }

    guard !hasOtherSubjects, let role = try view.record(Self.roleKey),
      try !Self.hasOtherBinding(in: view)
    else { return }
    pass.delete(role, .clusterRoles, .background)
  }

  private static func isRetiredAccount(_ subject: Subject) -> Bool {
    subject.text(\.namespace) == "kube-system" && subject.text(\.name) == accountName
  }

  /// Returns whether a binding besides the retired one refers to the role, or cannot be read.
  private static func hasOtherBinding(in view: some StoreView) throws(StoreFailure) -> Bool {
    for type in [ResourceType.clusterRoleBindings, .roleBindings] {
      var nextKey: Bytes? = type.prefix()
      while let key = nextKey {
        let page = try view.records(prefix: type.prefix(), from: key, limit: 1_000)
        for record in page.records where record.key != bindingKey {
          guard let binding = StoredValue(record.value).object else { return true }
          if ClusterRoleBinding(binding).roleRef.name == roleName { return true }
        }
        nextKey = page.nextKey
      }
    }
    return false
  }

  private func removeAuthority(in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    // Extensions do not start without a CA, so the placeholder stays until there is a real one.
    guard !cluster.proxyCertificates.isEmpty,
      let record = try view.record(SystemObjects.authenticationKey),
      let stored = StoredValue(record.value).object
    else { return }

    let field: ByteString = "requestheader-client-ca-file"
    let entries = CABundle.entries(of: Bytes(ConfigMap(stored).data.raw.string(field).utf8))
    let others = entries.filter { !ByteString($0.commonName).hasPrefix(Self.authorityName) }
    if others.count == entries.count { return }

    var bundle = Bytes(cluster.proxyCertificates.utf8)
    for entry in others where !bundle.contains(entry.pem) { bundle += entry.pem }
    var change = ConfigMap()
    change.data = [field: ByteString(decoding: bundle)]
    pass.patch(record, .configMaps, change.raw)
  }
}
