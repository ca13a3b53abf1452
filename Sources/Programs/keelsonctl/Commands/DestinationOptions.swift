internal import ArgumentParser
internal import KeelsonClient

/// The flags with which a mirror connects to its destination.
struct DestinationOptions: ParsableArguments {
  @Option(
    valueName: "file", help: "CA bundle for verifying the destination's certificate.",
    completion: .file())
  var destCacert: String?

  @Option(
    valueName: "file", help: "The client certificate for the destination.", completion: .file())
  var destCert: String?

  @Option(valueName: "file", help: "The private key for --dest-cert.", completion: .file())
  var destKey: String?

  @Option(valueName: "name", help: "The user at the destination, or user:password.")
  var destUser: String?

  @Option(valueName: "password", help: "The password for --dest-user.")
  var destPassword: String?

  @Flag(help: "Connect to the destination without TLS; this is the default without certificates.")
  var destInsecureTransport = false

  func client(at endpoints: String, _ global: GlobalOptions) throws -> StoreClient {
    var options = global
    options.connection.endpoints = endpoints
    options.connection.insecureTransport = destInsecureTransport ? true : nil
    options.connection.cacert = destCacert
    options.connection.cert = destCert
    options.connection.key = destKey
    options.connection.user = destUser
    options.connection.password = destPassword
    // The environment variables configure the source, not the destination.
    return try Settings(options, environment: [:]).client()
  }
}
