internal import ArgumentParser

/// The flags that every command accepts. An absent flag is looked up in `KEELSONCTL_*`, then in `ETCDCTL_*`.
struct GlobalOptions: ParsableArguments {
  @OptionGroup var connection: ConnectionOptions

  @Option(
    name: [.customShort("w"), .long], parsing: .unconditional,
    help: ArgumentHelp(
      "Output format: simple, json, fields, table or protobuf (default: simple).",
      valueName: "format"))
  var writeOut: String?

  @Flag(inversion: .prefixedNo, help: "Print keys and values as hexadecimal escapes.")
  var hex: Bool?
}

/// The global flags that configure the connection. The `kube` commands take only these, because `-w` means `--watch`
/// there.
struct ConnectionOptions: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Endpoints, separated by commas (default: 127.0.0.1:2379).", valueName: "urls")
  )
  var endpoints: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Timeout for connecting (default: 2s).", valueName: "duration"))
  var dialTimeout: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Timeout for short-running commands (default: 5s).", valueName: "duration"))
  var commandTimeout: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Idle time before a keepalive ping (default: 2s).", valueName: "duration"))
  var keepaliveTime: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Timeout for a keepalive ping (default: 6s).", valueName: "duration"))
  var keepaliveTimeout: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "CA bundle for verifying the server's certificate.", valueName: "file"), completion: .file())
  var cacert: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Client certificate for TLS.", valueName: "file"), completion: .file())
  var cert: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Private key for --cert.", valueName: "file"), completion: .file()
  )
  var key: String?

  @Flag(
    inversion: .prefixedNo,
    help:
      "Connect without TLS, unless an endpoint begins with https or a certificate is given."
  )
  var insecureTransport: Bool?

  @Flag(
    inversion: .prefixedNo, help: "Skip verification of the server's certificate. For testing only."
  )
  var insecureSkipTlsVerify: Bool?

  @Flag(
    inversion: .prefixedNo,
    help: "Accept servers without TLS that --discovery-srv has found (default).")
  var insecureDiscovery: Bool?

  @Option(
    name: [.customShort("d"), .long], parsing: .unconditional,
    help: ArgumentHelp("Find the servers by the SRV records of this domain.", valueName: "domain"))
  var discoverySrv: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Use the SRV records _etcd-client-NAME and _etcd-client-ssl-NAME.", valueName: "name"))
  var discoverySrvName: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The user to log in as. If you give no password, the command prompts for it.",
      valueName: "name[:password]"))
  var user: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The user's password. Then --user contains only the name.", valueName: "password"))
  var password: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Maximum size of a request (default: 2097152).", valueName: "bytes"))
  var maxRequestBytes: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Maximum size of a response (default: 2147483647).", valueName: "bytes"))
  var maxRecvBytes: String?

  @Flag(inversion: .prefixedNo, help: "Print debug information to standard error.")
  var debug: Bool?
}
