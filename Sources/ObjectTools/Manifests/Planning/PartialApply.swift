internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The changes that wait while objects of the manifests folder are left out.
///
/// A left-out object stays as it is stored, and may refer to any object in its scope, in fields that
/// only its controller knows. So in that scope nothing is lost, and no stale binding gains rights.
/// Roles and bindings are pruned regardless.
struct PartialApply {
  private let leftOut: Set<Bytes>
  private let table: ResourceTable

  init(leavingOut leftOut: Set<Bytes>, _ table: ResourceTable) {
    self.leftOut = leftOut
    self.table = table
  }

  func postponesPrune(of object: ObjectReference) -> Bool {
    !object.type.isRoleOrBinding && leftOut.contains { sharesScope($0, with: object) }
  }

  /// Returns the key of a left-out role or binding, if a role would gain rights in its scope.
  func obstacle(toWidening role: Manifest, from former: Value) -> Bytes? {
    guard role.type.isRole, !leftOut.contains(role.key) else { return nil }
    let obstacles = leftOut.filter {
      table.type(ofKey: $0)?.isRoleOrBinding == true && sharesScope($0, with: role.reference)
    }
    guard let first = obstacles.min(by: { isOrdered($0, before: $1) }) else { return nil }
    let gained = PolicyRule.missing(
      PolicyRule.all(of: role.object), in: PolicyRule.all(of: former))
    return gained.isEmpty ? nil : first
  }

  /// A cluster-scoped object is in every namespace's scope.
  private func sharesScope(_ key: Bytes, with object: ObjectReference) -> Bool {
    guard object.type.isNamespaced, let type = table.type(ofKey: key), type.isNamespaced else {
      return true
    }
    return type.identity(ofKey: key)?.namespace == object.namespace
  }
}

extension ResourceType {
  fileprivate var isRole: Bool { isA(.roles) || isA(.clusterRoles) }
  fileprivate var isRoleOrBinding: Bool {
    isRole || isA(.roleBindings) || isA(.clusterRoleBindings)
  }
}
