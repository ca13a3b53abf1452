internal import ArgumentParser
internal import Glibc
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonKubeadm
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The flags that choose between the Kubernetes API and the etcd API.
struct KubeconfigOptions: ParsableArguments {
  @Option(
    valueName: "file", help: "Use the Kubernetes API, as the user of this file.",
    completion: .file())
  var kubeconfig: String?

  @Option(valueName: "name", help: "The kubeconfig's context (default: its current one).")
  var context: String?

  /// Returns nil if the command uses the etcd API. `KUBECONFIG` does not select the Kubernetes
  /// API, because scripts rely on the default endpoint.
  func client(_ global: ConnectionOptions) throws -> APIClient? {
    guard kubeconfig != nil || Plugin.flags != nil else {
      if context != nil { throw Failure.badArguments("--context needs --kubeconfig") }
      return nil
    }
    if global.endpoints != nil {
      Output.writeError("Warning: --endpoints has no effect beside --kubeconfig\n")
    }
    return try connect()
  }

  /// Connects as kubectl would, but on a node of kubeadm with its admin.conf, and names the server.
  func connectAsAdministrator() throws -> APIClient {
    let isChosen = kubeconfig != nil || context != nil || Plugin.flags != nil
    let isOnNode = MemberSettings.kubeadm?.isInPod == false
    let client =
      isOnNode && !isChosen ? try AdminAPI(KubeadmNode()).client : try connect(timeoutSeconds: 30)
    if Plugin.flags == nil {
      Output.writeError("Using the Kubernetes API at \(client.server)\n")
    }
    return client
  }

  /// Connects as kubectl would: without `--kubeconfig`, by `KUBECONFIG` or `~/.kube/config`.
  func connect(timeoutSeconds: Double = 300) throws(ConnectionError) -> APIClient {
    var selection = Plugin.flags?.selection ?? KubeconfigSelection()
    (selection.path, selection.context) = (kubeconfig, context)
    return APIClient(
      try KubernetesAccess(selection),
      timeoutSeconds: Plugin.flags?.timeoutSeconds ?? timeoutSeconds
    ) { reason in
      Output.writeError(
        "Warning: the request is throttled; retrying for about \(APIClient.throttledSecondsMax)"
          + " seconds: \(TerminalText.printable(reason))\n")
    }
  }
}

/// The flags that select a running server.
struct ServerOptions: ParsableArguments {
  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup var encryption: EncryptionOptions

  func client(_ global: ConnectionOptions) throws -> APIClient? { try kube.client(global) }

  func open(_ global: ConnectionOptions, at moment: PastMoment? = nil, toWrite: Bool = false)
    async throws -> any ObjectSource
  {
    if let client = try client(global) { return APISource(client, at: moment) }
    let source = try await StoreSource.etcd(
      KeelsonStore(global, encryption.keys(), toWrite: toWrite), at: moment)
    source.planning = .local
    return source
  }
}

extension KeelsonStore {
  /// Connects to the etcd API. Before a write, it names the server.
  init(_ global: ConnectionOptions, _ keys: EncryptionKeys, toWrite: Bool) async throws {
    try await self.init(Session(global), keys, toWrite: toWrite)
  }

  init(_ session: Session, _ keys: EncryptionKeys, toWrite: Bool) async throws {
    self.init(session.client, keys)
    try await session.requireStoreOfKubeconfig(keys)
    guard toWrite else { return }
    let server = session.settings.endpoints.joined(separator: ",")
    Output.writeError("Using the etcd API at \(server)\n")
  }
}

extension StoreSource.Planning {
  static var local: Self {
    let login = unsafe getpwuid(getuid()).map { unsafe String(cString: $0.pointee.pw_name) }
    return Self(
      user: "\(login ?? "\(getuid())") (etcd API)", now: { WallClock.seconds },
      random: { SystemRandomNumberGenerator.number })
  }
}
