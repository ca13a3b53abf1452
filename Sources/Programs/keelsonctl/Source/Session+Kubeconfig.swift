internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonKubernetesConnection
internal import KeelsonLinuxEnvironment
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects
internal import KeelsonURLs

/// How the server of `KUBECONFIG` relates to the store behind the etcd API.
private enum KubeconfigStore {
  case same
  case other
  case unknown(reason: String)
}

extension Session {
  private static let kubeconfigTimeoutSeconds: Double = 5

  /// Creates the session of a command for objects, whose user may expect kubectl's server.
  /// - Parameter toleratesOutage: whether to go on if the two servers cannot be compared.
  static func ofObjects(_ global: ConnectionOptions, toleratesOutage: Bool = false) async throws
    -> Session
  {
    let session = try Session(global)
    try await session.requireStoreOfKubeconfig(.none, toleratesOutage: toleratesOutage)
    return session
  }

  /// Throws if `KUBECONFIG` may name another store than this session's, unless a flag has chosen.
  func requireStoreOfKubeconfig(_ keys: EncryptionKeys, toleratesOutage: Bool = false) async throws
  {
    guard !isChosenByFlag, let path = Subprocess.environment["KUBECONFIG"], !path.isEmpty else {
      return
    }
    // A missing or empty file names no store.
    if (try? KubeconfigFiles(nil))?.names(of: "cluster").isEmpty == true { return }

    let found: KubeconfigStore
    do { found = try await compareWithKubeconfig(KeelsonStore(client, keys)) } catch let error
      as ConnectionError
    {
      found = .unknown(reason: error.description)
    } catch {
      if toleratesOutage { return }
      throw error
    }

    let endpoints = settings.endpoints.joined(separator: ",")
    let problem: String
    switch found {
    case .same: return
    case .other: problem = "KUBECONFIG names another store than the etcd API at \(endpoints)"
    case .unknown(let reason):
      if toleratesOutage { return }
      problem =
        "cannot tell whether KUBECONFIG names the store of the etcd API at \(endpoints): \(reason)"
    }
    throw Failure(
      .badArguments,
      """
      \(TerminalText.printable(problem))
      For the store of KUBECONFIG, use 'kubectl keelson', or add --kubeconfig.
      For the etcd API, unset KUBECONFIG, or add --endpoints \(ShellWord.quoted(endpoints))
      """)
  }

  private func compareWithKubeconfig(_ store: KeelsonStore) async throws -> KubeconfigStore {
    let access = try KubernetesAccess(KubeconfigSelection())
    // `keelson open` serves the very objects and revision of a store that was idle since its backup.
    let isOpenedBackup =
      access.clusterName == "backup" && access.server.isLoopback
      && access.credentials.authorization != nil
    if isOpenedBackup { return .other }

    // Few users may list all of these, but nearly every user one of them.
    let api = APIClient(access, timeoutSeconds: Self.kubeconfigTimeoutSeconds)
    let own = ByteString(api.namespace ?? "default")
    let lists: [(ResourceType, ByteString?)] = [
      (.namespaces, nil), (.serviceAccounts, own), (.builtIn("configmaps"), own),
    ]
    let root = String(decoding: store.keys.prefix.root, as: UTF8.self)
    var reason = "its objects are not under \(root), which --etcd-prefix selects"
    for (type, namespace) in lists {
      do {
        let before = try await revision(of: store, at: type.prefix(namespace: namespace))
        let (status, list) = try await api.send(
          "GET", APIClient.path("v1", type.plural, in: namespace), query: [("limit", "1")])
        if status != 200 {
          reason = "\(list.string("message")) (status \(status))"
        } else if let found = try await compare(list, of: type, since: before, with: store) {
          return found
        }
      } catch let error as KeelsonError where error.code == .permissionDenied {
        reason = error.message
      }
    }
    return .unknown(reason: reason)
  }

  /// Returns nil if the list does not decide.
  ///
  /// A restored copy has the same UIDs, and two new stores have the same revisions, so both must agree.
  private func compare(
    _ list: Value, of type: ResourceType, since before: Revision, with store: KeelsonStore
  ) async throws -> KubeconfigStore? {
    guard let item = list.list("items").first?["metadata"],
      let listed = Int64(list.string("metadata", "resourceVersion")).map({ Revision($0) })
    else { return nil }
    let key = type.key(namespace: item["namespace"]?.string, name: item.string("name"))
    let after = try await client.range(RangeRequest(.key(store.stored(key))))
    guard before <= listed, listed <= after.header.revision else { return .other }

    // The objects may have another prefix, or be encrypted.
    guard let record = after.records.first.map(store.readable) else { return nil }
    guard let uid = ObjectMetadata(record.value)?.uid else {
      return Int64(item.string("resourceVersion")) == record.modRevision.rawValue ? .same : nil
    }
    return uid == item.string("uid") ? .same : .other
  }

  private func revision(of store: KeelsonStore, at key: Bytes) async throws -> Revision {
    try await client.range(RangeRequest(.key(store.stored(key)))).header.revision
  }
}
