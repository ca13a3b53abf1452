internal import ArgumentParser
internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonClient
internal import KeelsonDescriptors
internal import KeelsonPrimitives

struct KubeUser: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "user",
    abstract: "Writes a kubeconfig for a user of the Kubernetes API, with a new certificate.",
    usage: "keelsonctl kube user <name> [options]",
    discussion: """
      The certificate contains the name and the groups of the user. RBAC determines the user's \
      permissions. 'keelsonctl kube revoke' revokes the certificate before it expires. If \
      authentication is enabled, only root can run this command.
      """,
    examples: [
      "keelsonctl kube user ann --group devs --days 30",
      "kubectl --kubeconfig ann.kubeconfig auth whoami",
    ])

  @Option(valueName: "name", help: "A group that the user is in; may be repeated.")
  var group: [String] = []

  @Option(
    valueName: "url",
    help:
      "The address of the Kubernetes API (default: port 6443 on the host of the first endpoint).")
  var server: String?

  @Option(valueName: "days", help: "How many days the certificate is valid (default: 365).")
  var days: Int?

  @Option(
    valueName: "file", help: "A new file, or - for standard output (default: <name>.kubeconfig).",
    completion: .file())
  var out: String?

  @OptionGroup var user: KubeUserArgument
  @OptionGroup var signing: SigningOptions
  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "user")
    let requested = try days.map(CertificateDays.seconds)
    let path = out ?? "\(name).kubeconfig"
    if out == nil, !CertificateFiles.isName(path) {
      throw Failure.badArguments("\"\(name)\" is not a valid file name: give one with --out")
    }
    // Issuing records the certificate, so the usual reason for not saving it is ruled out first.
    if path != "-", unsafe access(path, F_OK) == 0 {
      errno = EEXIST
      throw Failure.ofSystem(path)
    }
    let session = try Session(global)
    let store = try encryption.store(session.client)
    let issuer = try await signing.issuer(in: store)
    let trusted =
      try signing.certificateAuthority.map(CABundle.certificates) ?? issuer.authorities.published
    let pair = try await issuer.issue(name, groups: group, seconds: requested)
    let file = Kubeconfig(
      server: ByteString(server ?? Self.address(of: session.settings.endpoints.first ?? "")),
      caCertificate: trusted, user: ByteString(name), certificate: pair.certificate,
      privateKey: pair.privateKey)
    if path == "-" { return Output.write(file.text) }
    try Self.write(String(file.text), to: path)
    Output.write(path + "\n")
  }

  /// Returns the default URL of the Kubernetes API on the host of an etcd endpoint.
  static func address(of endpoint: String) -> String {
    let url = SplitURL(ByteString(endpoint))
    return "https://\(url.isBracketed ? "[\(url.host)]" : url.host):6443"
  }

  /// Creates a file that only its owner can read.
  private static func write(_ text: String, to path: String) throws(Failure) {
    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Failure.ofSystem(path) }
    defer { close(descriptor) }
    guard Descriptor.write(Bytes(text.utf8), to: descriptor) else { throw Failure.ofSystem(path) }
  }
}
