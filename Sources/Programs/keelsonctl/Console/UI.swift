internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

struct UI: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ui",
    abstract: "Serves a read-only web console for changes, objects, access, backups and keys.",
    usage: "keelsonctl kube ui [options]",
    discussion: """
      The console listens on 127.0.0.1, and has the rights of the kubeconfig's user. Without \
      --kubeconfig, it takes the files in KUBECONFIG, or ~/.kube/config. Keep the printed URL \
      to yourself: its token gives these rights. The links in the console have no token.

      With the etcd API, which --endpoints selects, it also shows the keys that you may read. It \
      then shows objects only with --kubeconfig or --context.
      """,
    examples: [
      "keelsonctl kube ui --kubeconfig data/kube/admin.kubeconfig"
    ])

  @Option(valueName: "number", help: "The port, or 0 for any free one.")
  var port: UInt16 = 2390

  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var namesEtcd: Bool { global.endpoints != nil || global.discoverySrv != nil }

  func run() async throws {
    let sources = try await ConsoleSources(keys: openKeys(), objects: openObjects())

    let token = StoredCA.makeToken { SystemRandomNumberGenerator.number }
    var configuration = ServerConfiguration()
    configuration.http = ConsoleHandler(sources, token: String(token))
    let (server, signals) = (HTTPServer(), TerminationSignals())
    do throws(TransportError) {
      let address = try await server.bind(
        to: .tcp(host: "127.0.0.1", port: Int(port)), configuration: configuration)
      Output.write("http://\(address)/#token=\(token)\n")
    } catch { throw Failure(.error, "\(error); choose another port with --port") }
    Output.writeError("Open this URL in a browser. Press Ctrl-C to stop.\n")
    await signals.wait()
    await server.shutdown(graceSeconds: 0)
  }

  /// Only a flag selects the etcd API. The default endpoint, or that of a variable, may belong to
  /// another store than the kubeconfig.
  private func openKeys() async throws -> KeyBrowser? {
    guard namesEtcd else {
      if global.user == nil, global.cert == nil { return nil }
      throw Failure.badArguments("--user and --cert are for browsing keys, which needs --endpoints")
    }

    let keys = KeyBrowser(try Session(global))
    try await keys.checkLogin()
    return keys
  }

  private func openObjects() async throws -> ConsoleAPI? {
    if namesEtcd, kube.kubeconfig == nil, kube.context == nil { return nil }

    let client = try connect()
    let commands = try CommandContext(client.origin, overrides: Plugin.flags?.selection)
    let api = ConsoleAPI(client: client, commands: commands)
    // This also runs a credential plugin while the user still looks at the terminal.
    let (status, response) = try await api.session()
    guard status < 300 else {
      throw Failure(
        .error, "\(api.client.server): \(response.string("message")) (status \(status))")
    }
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
