internal import ArgumentParser

/// The flags that every command accepts. An absent flag is looked up in `KEELSONCTL_*`, then in `ETCDCTL_*`.
struct GlobalOptions: ParsableArguments {
  @OptionGroup var connection: ConnectionOptions

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "Output format: simple, json, fields, table or protobuf (default: simple).")
  var output: String?

  @Flag(inversion: .prefixedNo, help: "Print keys and values as hexadecimal escapes.")
  var hex: Bool?
}

/// The global flags that configure the connection. Commands with output formats of their own take only these.
struct ConnectionOptions: ParsableArguments {
  @Option(valueName: "urls", help: "Endpoints, separated by commas (default: 127.0.0.1:2379).")
  var endpoints: String?

  @Option(valueName: "duration", help: "Timeout for connecting (default: 2s).")
  var dialTimeout: String?

  @Option(valueName: "duration", help: "Timeout for short-running commands (default: 5s).")
  var commandTimeout: String?

  @Option(valueName: "duration", help: "Idle time before a keepalive ping (default: 2s).")
  var keepaliveTime: String?

  @Option(valueName: "duration", help: "Timeout for a keepalive ping (default: 6s).")
  var keepaliveTimeout: String?

  @Option(
    valueName: "file", help: "CA bundle for verifying the server's certificate.",
    completion: .file())
  var cacert: String?

  @Option(valueName: "file", help: "Client certificate for TLS.", completion: .file())
  var cert: String?

  @Option(valueName: "file", help: "Private key for --cert.", completion: .file())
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
    name: [.customShort("d"), .long], valueName: "domain",
    help: "Find the servers by the SRV records of this domain.")
  var discoverySrv: String?

  @Option(
    valueName: "name", help: "Use the SRV records _etcd-client-NAME and _etcd-client-ssl-NAME.")
  var discoverySrvName: String?

  @Option(
    valueName: "name[:password]",
    help: "The user to log in as. If you give no password, the command prompts for it.")
  var user: String?

  @Option(valueName: "password", help: "The user's password. Then --user contains only the name.")
  var password: String?

  @Option(valueName: "bytes", help: "Maximum size of a request (default: 2097152).")
  var maxRequestBytes: String?

  @Option(valueName: "bytes", help: "Maximum size of a response (default: 2147483647).")
  var maxRecvBytes: String?

  @Flag(inversion: .prefixedNo, help: "Print debug information to standard error.")
  var debug: Bool?

  /// Whether the flags have a password. The colons of Kubernetes' own users do not begin one.
  var hasPassword: Bool {
    password != nil || user.map { $0.contains(":") && !$0.hasPrefix("system:") } == true
  }
}
