internal import APIMachinery
internal import Access
internal import AccessReview
internal import Authorization
internal import Documents
internal import Encryption
internal import KeelsonClient
internal import KubernetesConnection
internal import Manifests
internal import ObjectClient
internal import ObjectPrinting
internal import Primitives
internal import ReplicaCore
internal import Serialization
internal import SnapshotFile

/// The cluster, snapshot or manifests that a review looks at.
struct ReviewTarget {
  struct Denied: Error, CustomStringConvertible {
    let description: String
  }

  let source: any ReviewSource
  /// The namespace of the kubeconfig's context.
  private(set) var namespace: String?
  private(set) var isOffline = false
  /// The reviewed moment, in seconds since 1970.
  private(set) var seconds = WallClock.seconds
  private var root = Bytes(ResourceType.root.utf8)
  private var unseen = [
    "the members' flags: an authorization webhook, or another --authorization-mode than RBAC"
  ]
  private let etcd: () async throws -> AccessState

  init(_ client: APIClient, at time: PastTime? = nil) {
    source = APIReviewSource(client: client, time: time?.time)
    etcd = { throw Failure(.error, "the Kubernetes API does not show them") }
    namespace = client.namespace
    if let time { seconds = time.time.components.seconds }
  }

  init(_ store: KeelsonStore, at time: PastTime? = nil) async throws {
    root = store.keys.prefix.root
    if let time {
      source = StoreReviewSource(store, at: try await time.revision(in: store))
      etcd = { throw Failure(.error, "they have no history") }
      seconds = time.time.components.seconds
    } else {
      let key = store.stored(ResourceType.clusterRoleBindings.prefix())
      source = StoreReviewSource(
        store, at: try await store.client.range(RangeRequest(.key(key))).header.revision)
      etcd = { try await Self.users(of: store.client) }
    }
  }

  init(snapshot path: String, _ keys: EncryptionKeys) throws {
    root = keys.prefix.root
    do {
      let reader = try SnapshotReader(FileAccess(path: path))
      let types =
        RBACIndex.types + NodeIndex.types + [
          .serviceAccounts, .secrets, .customResourceDefinitions, .certificateSigningRequests,
        ]
      let prefixes =
        types.map { keys.prefix.stored($0.prefix()) } + [
          IssuedCertificate.prefix, StoredRevocations.key, StoredCA.key,
        ]
      let records = try BackupStates(records: reader.forEachRecord).records(
        at: prefixes, revision: nil
      ) { _ in true }
      source = StoreReviewSource(StagedStore(holding: records.map(keys.readable)))
      let state = try reader.state()
      etcd = {
        try AccessState(
          isEnabled: state.isAuthEnabled,
          users: state.users.map { try AccessCodec.user($0.encoded) },
          roles: state.roles.map { try AccessCodec.role($0.encoded) })
      }
    } catch { throw Failure(.error, "\(path): \(error)") }
  }

  init(_ files: [any ManifestFile], namespace: String?) async throws {
    var options = ImportOptions()
    (options.namespace, options.ignoresMissingSchemas) = (namespace.map(ByteString.init), true)
    let validation = ManifestValidation(
      options, now: { WallClock.seconds }, random: { SystemRandomNumberGenerator.number })
    let errors = try await mappingFailure { () async throws(StoreFailure) in
      try await validation.assume(files)
    }
    guard errors.isEmpty else {
      throw Failure(.error, errors.map { "\($0)" }.joined(separator: "\n"))
    }

    source = StoreReviewSource(validation.context)
    etcd = { throw Failure(.error, "manifests do not have them") }
    (isOffline, unseen) = (
      true, ["whatever a cluster has besides these manifests and the default roles"]
    )
  }

  /// - Parameter namespace: the only one whose bindings matter; empty for none.
  func access(in namespace: String? = nil, withEtcd: Bool = false) async throws -> ClusterAccess {
    var access = try await ClusterAccess(
      source, namespace: namespace.map(ByteString.init), isOffline: isOffline)
    // Without any binding, an empty result would look like good news.
    if access.unreadTypes.contains(.clusterRoleBindings), access.isEmpty {
      throw Denied(
        description: TerminalText.printable("no bindings can be read: \(access.unseen.last ?? "")"))
    }
    access.root = root
    do { if withEtcd { access.etcd = try await etcd() } } catch {
      access.unseen.append("etcd's users and roles: \(Failure(error).message)")
    }
    access.unseen += unseen.map(ByteString.init)
    return access
  }

  private static func users(of client: StoreClient) async throws -> AccessState {
    guard try await client.authStatus().isEnabled else { return AccessState() }
    var (users, roles) = ([User](), [Role]())
    for name in try await client.users().names {
      let granted = try await client.user(name).roles.map { AccessName($0) }
      users.append(User(name: AccessName(name), passwordHash: nil, roles: granted))
    }
    for name in try await client.roles().names {
      let permissions = try await client.role(name).permissions.map {
        KeyPermission(
          $0.kind == .read ? .read : $0.kind == .write ? .write : .readWrite,
          KeyRange($0.keys.key, end: $0.keys.rangeEnd))
      }
      roles.append(Role(name: AccessName(name), permissions: permissions))
    }
    return AccessState(isEnabled: true, users: users, roles: roles)
  }
}
