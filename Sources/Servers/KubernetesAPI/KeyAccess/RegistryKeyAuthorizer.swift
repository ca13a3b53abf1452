internal import KeelsonAPIMachinery
public import KeelsonAccess
public import KeelsonEncryption
package import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
public import KeelsonMember
public import KeelsonPrimitives

/// Applies Kubernetes RBAC to etcd clients that access the `/registry/` keys directly.
public final class RegistryKeyAuthorizer: KeyAuthorizerSource {
  /// The RBAC index, which the member's Kubernetes API can share.
  package let roles: StoredRBACIndex
  private let kinds: ResourceTableCache

  /// Creates an authorizer that loads the roles on first use.
  public init(_ member: Member, encryption: StorageEncryption = StorageEncryption()) {
    let store = DecryptingStore(member.store, encryption)
    roles = StoredRBACIndex(store, member.watches)
    kinds = ResourceTableCache(store)
  }

  public var keys: KeyRange { KeyRequests.keys }

  public func isUpToDate(through revision: Revision) -> Bool {
    kinds.cache.current != nil && roles.isUpToDate(through: revision)
  }

  public func refresh(through revision: Revision) -> Bool {
    do {
      try roles.refresh(through: revision)
      _ = try kinds.refresh()
      return true
    } catch { return false }
  }

  public func authority(over user: ByteString, in groups: [ByteString]) -> any KeyAuthorizer {
    CallerAuthorizer(
      source: self, requester: UserInfo(user, groups: groups),
      isReady: isUpToDate(through: .zero))
  }

  /// Authorizes one caller. It never reads the store, because the store's lock may be held.
  private struct CallerAuthorizer: KeyAuthorizer {
    let source: RegistryKeyAuthorizer
    let requester: UserInfo
    let isReady: Bool

    var keys: KeyRange { KeyRequests.keys }

    func allows(_ use: KeyUse, of keys: KeyRange) -> Bool? {
      if requester.isAdministrator { return true }
      // Kubelets are denied, because only the Kubernetes API can restrict what a node writes.
      if requester.isAnonymous || requester.node != nil { return false }
      guard isReady else { return nil }
      let requests = KeyRequests(source.kinds.cache.last.table)
      return requests.all(for: use, of: keys).allSatisfy {
        source.roles.allows($0, to: requester)
      }
    }
  }
}
