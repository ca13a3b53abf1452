internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonConsole
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

struct UI: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ui",
    abstract: "Serves a read-only web console for changes, objects, access, backups and keys.",
    usage: "\(Invocation.kube) ui [options]",
    discussion: """
      The console listens on 127.0.0.1, and has the rights of the kubeconfig's user. Without \
      --kubeconfig, it takes the files in KUBECONFIG, or ~/.kube/config. Keep the printed URL \
      to yourself: its token gives these rights. The links in the console have no token.
      """,
    etcdAPINote: """
      With the etcd API, which --endpoints selects, it also shows the keys that you may read. It \
      then shows objects only with --kubeconfig or --context.
      """,
    examples: [
      "\(Invocation.kube) ui --kubeconfig data/kube/admin.kubeconfig"
    ])

  @Option(valueName: "number", help: "The port, or 0 for any free one.")
  var port: UInt16 = 2390

  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var namesEtcd: Bool { global.endpoints != nil || global.discoverySrv != nil }

  func run() async throws {
    let sources = try await ConsoleSources(keys: openKeys(), objects: openObjects())

    let token = StoredCA.makeToken { SystemRandomNumberGenerator.number }
    try await sources.serve(on: port, token: String(token))
  }

  /// Only a flag selects the etcd API. The default endpoint, or that of a variable, may belong to
  /// another store than the kubeconfig.
  private func openKeys() async throws -> KeyBrowser? {
    guard namesEtcd else {
      if global.user == nil, global.cert == nil { return nil }
      throw Failure.badArguments("--user and --cert are for browsing keys, which needs --endpoints")
    }

    let session = try Session(global)
    let keys = KeyBrowser(
      session.client, endpoints: session.settings.endpoints,
      timeout: session.settings.commandTimeout)
    try await keys.checkLogin()
    return keys
  }

  private func openObjects() async throws -> ConsoleAPI? {
    if namesEtcd, kube.kubeconfig == nil, kube.context == nil { return nil }

    let client = try connect()
    let commands = CommandContext(client.origin, overrides: Plugin.flags?.selection)
    let api = ConsoleAPI(client, commands: commands)
    try await api.checkLogin()
    return api
  }

  private func connect() throws(Failure) -> APIClient {
    do throws(ConnectionError) {
      return try kube.connect(timeoutSeconds: 20)
    } catch {
      var failure = Failure(error)
      // A store that serves only the etcd API has no kubeconfig.
      if error.kind == .file, kube.kubeconfig == nil, Plugin.flags == nil {
        failure.message += "; to browse keys, give --endpoints"
      }
      throw failure
    }
  }
}
