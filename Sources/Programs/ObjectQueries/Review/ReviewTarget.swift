internal import KeelsonAPIMachinery
package import KeelsonAccessReview
internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonObjectPrinting
package import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The cluster, snapshot or manifests that a review looks at.
package struct ReviewTarget {
  package struct Denied: Error, CustomStringConvertible {
    package let description: String
  }

  package let source: any ObjectSource

  package init(_ source: any ObjectSource) async throws {
    self.source = source
    // A review goes on without what it may not read, but not without its server.
    if let store = (source as? StoreSource)?.store as? KeelsonStore {
      _ = try await store.client.get(store.stored(ResourceType.clusterRoleBindings.prefix()))
    }
  }

  /// The reviewed moment, in seconds since 1970.
  package var seconds: Int64 {
    guard case .time(let time, _) = source.traits.moment else { return WallClock.seconds }
    return time.components.seconds
  }

  /// - Parameter namespace: the only one whose bindings matter; empty for none.
  package func access(in namespace: String? = nil, withEtcd: Bool = false) async throws
    -> ClusterAccess
  {
    var access = try await ClusterAccess(source, namespace: namespace.map(ByteString.init))
    // Without any binding, an empty result would look like good news.
    if access.unreadTypes.contains(.clusterRoleBindings), access.isEmpty {
      throw Denied(
        description: TerminalText.printable("no bindings can be read: \(access.unseen.last ?? "")"))
    }
    access.unseen += source.traits.conflicts.map {
      "all but the last of the different manifests for \($0); "
        + "if they are for different clusters, check each cluster on its own"
    }
    if access.isIncomplete, access.unseen.isEmpty {
      access.unseen.append(
        "roles: there are none under \(ByteString(decoding: source.traits.root)); "
          + "if the objects have another prefix, give --etcd-prefix")
    }
    do { if withEtcd { access.etcd = try await source.etcdAccess() } } catch {
      access.unseen.append("etcd's users and roles: \(Failure(error).message)")
    }
    access.unseen.append(
      source.traits.isOffline
        ? "whatever a cluster has besides these manifests and the default roles"
        : "the members' flags: other authorizers than RBAC, and the defaults and exemptions of Pod Security"
    )
    return access
  }
}
