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
    abstract: "Serves a read-only web console for changes, objects, access and backups.",
    usage: "keelsonctl ui [options]",
    discussion: """
      The console listens on 127.0.0.1, and has the rights of the kubeconfig's user. Without \
      --kubeconfig, it takes the files in KUBECONFIG, or ~/.kube/config. Keep the printed URL \
      to yourself: its token gives these rights. The links in the console have no token.
      """,
    examples: ["keelsonctl ui --kubeconfig data/kube/admin.kubeconfig"])

  @Option(valueName: "number", help: "The port, or 0 for any free one.")
  var port: UInt16 = 2390

  @OptionGroup var kube: KubeconfigOptions

  func run() async throws {
    let client = try kube.connect(timeoutSeconds: 20)
    let commands = try CommandContext(client.origin, overrides: Plugin.flags?.selection)
    let api = ConsoleAPI(client: client, commands: commands)
    // This also runs a credential plugin while the user still looks at the terminal.
    let (status, response) = try await api.session()
    guard status < 300 else {
      throw Failure(
        .error, "\(api.client.server): \(response.string("message")) (status \(status))")
    }

    let token = StoredCA.makeToken { SystemRandomNumberGenerator.number }
    var configuration = ServerConfiguration()
    configuration.http = ConsoleHandler(api, token: String(token))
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
}
