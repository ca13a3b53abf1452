internal import ArgumentParser
internal import KeelsonCertificates
internal import KeelsonCredentials
internal import KeelsonPrimitives

struct PKICommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pki",
    abstract: "Creates a certificate authority (CA), and issues certificates for TLS.",
    discussion: """
      The files are <dir>/<name>.crt and <dir>/<name>.key. Only their owner can read the keys. \
      Existing files are never overwritten.
      """,
    examples: [
      "keelsonctl pki ca",
      "keelsonctl pki server localhost 127.0.0.1 store.example",
      "keelsonctl pki client root",
    ],
    subcommands: [PKIAuthority.self, PKIServer.self, PKIPeer.self, PKIClient.self])
}

struct PKIOptions: ParsableArguments {
  @Option(valueName: "dir", help: "The folder for the files.", completion: .directory)
  var dir = "pki"

  @Option(
    valueName: "name", help: "The name of the files (default: ca, server, peer or client-USER).")
  var out: String?

  @Option(unit: .days, help: "How many days the certificate is valid.")
  var days: Int?

  @Option(valueName: "name", help: "The subject's organization.")
  var organization = ""
}

struct PKIAuthority: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ca", abstract: "Creates a CA: ca.crt and ca.key.",
    examples: [#"keelsonctl pki ca --dir /etc/keelson/pki --common-name "store CA""#])

  @OptionGroup var options: PKIOptions

  @Option(valueName: "name", help: "The CA's common name.")
  var commonName = "keelson CA"

  func run() async throws {
    let name = options.out ?? "ca"
    guard CertificateFiles.isName(name) else {
      throw Failure.badArguments("\"\(name)\" is not a valid file name")
    }
    let made = try CertificateIssuer.makeCA(
      commonName: commonName, organization: options.organization,
      validSeconds: try CertificateDays.seconds(options.days ?? 3_650))
    try CertificateFiles(directory: options.dir, name: name).write(made)
  }
}

struct PKIServer: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "server",
    abstract: "Issues a serving certificate for a member's client port.",
    usage: "keelsonctl pki server <host>... [options]",
    examples: ["keelsonctl pki server localhost 127.0.0.1 store.example"])

  @OptionGroup var options: PKIOptions
  @OptionGroup var issue: PKIIssueOptions

  @Argument(help: ArgumentHelp("Host names and addresses of the member.", valueName: "host"))
  var hosts: [String] = []

  func run() async throws {
    if hosts.isEmpty { throw Failure.badArguments("pki server command requires a host") }
    // etcd's gateway connects to its own server, and presents the server certificate as a client certificate.
    try issue.make("server", hosts[0], hosts, [.server, .client], options)
  }
}

struct PKIPeer: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "peer",
    abstract: "Issues a peer certificate, for traffic between members.",
    usage: "keelsonctl pki peer <host>... [options]",
    examples: ["keelsonctl pki peer m1.store.example 10.0.0.1 --out m1-peer"])

  @OptionGroup var options: PKIOptions
  @OptionGroup var issue: PKIIssueOptions

  @Argument(help: ArgumentHelp("Host names and addresses of the member.", valueName: "host"))
  var hosts: [String] = []

  func run() async throws {
    if hosts.isEmpty { throw Failure.badArguments("pki peer command requires a host") }
    try issue.make("peer", hosts[0], hosts, [.server, .client], options)
  }
}

struct PKIClient: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "client",
    abstract: "Issues a client certificate with the user name as its common name.",
    usage: "keelsonctl pki client <user> [options]",
    examples: ["keelsonctl pki client root --days 30"])

  @OptionGroup var options: PKIOptions
  @OptionGroup var issue: PKIIssueOptions

  @Argument(help: ArgumentHelp("The user.", valueName: "user"))
  var users: [String] = []

  func run() async throws {
    guard users.count == 1 else {
      throw Failure.badArguments("pki client command requires one user")
    }
    try issue.make("client-" + users[0], users[0], [], [.client], options)
  }
}

/// The options of the commands that issue certificates from a CA.
struct PKIIssueOptions: ParsableArguments {
  @Option(valueName: "name", help: "The name of the CA's files.")
  var ca = "ca"

  @Option(valueName: "name", help: "The common name (default: the first host, or the user).")
  var commonName: String?

  @Option(
    name: .customLong("san"), valueName: "host",
    help: "An additional subject alternative name; may be repeated.")
  var names: [String] = []

  func make(
    _ file: String, _ subject: String, _ hosts: [String], _ usage: CertificateDescription.Usage,
    _ options: PKIOptions
  ) throws {
    let name = options.out ?? file
    guard CertificateFiles.isName(name) else {
      throw Failure.badArguments("\"\(name)\" is not a valid file name")
    }
    let files = CertificateFiles(directory: options.dir, name: name)
    let authority = try CertificateFiles(directory: options.dir, name: ca).read()
    let validSeconds =
      try options.days.map(CertificateDays.seconds)
      ?? CertificateDays.usualSeconds(by: authority.certificate)
    let description = CertificateDescription(
      commonName: commonName ?? subject, organization: options.organization,
      alternativeNames: hosts + names, usage: usage,
      validSeconds: validSeconds)
    try files.write(try CertificateIssuer.issue(description, by: authority))
  }
}
