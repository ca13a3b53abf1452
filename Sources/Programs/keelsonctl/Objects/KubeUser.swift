internal import KeelsonClient
internal import ArgumentParser
internal import Authorization
internal import Certificates
internal import Descriptors
internal import Glibc
internal import Primitives

struct KubeUser: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "user",
    abstract: "Writes a kubeconfig for a user of the Kubernetes API, with a new certificate.",
    usage: "keelsonctl kube user <name> [options]",
    discussion: """
      The certificate contains the name and the groups of the user. RBAC determines the user's \
      permissions. 'keelsonctl kube revoke' revokes the certificate before it expires. If \
      authentication is enabled, only root can run this command.

      Example:
        keelsonctl kube user ann --group devs --days 30
        kubectl --kubeconfig ann.kubeconfig auth whoami
      """)

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp("A group that the user is in; may be repeated.", valueName: "name"))
  var group: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The address of the Kubernetes API (default: port 6443 on the host of the first endpoint).",
      valueName: "url"))
  var server: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("How many days the certificate is valid (default: 365).", valueName: "days"))
  var days: Int?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "A new file, or - for standard output (default: <name>.kubeconfig).", valueName: "file"),
    completion: .file())
  var out: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The members' own CA, if they have this flag.", valueName: "file"),
    completion: .file())
  var kubeCaFile: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The private key for --kube-ca-file.", valueName: "file"),
    completion: .file())
  var kubeCaKeyFile: String?

  @OptionGroup var user: KubeUserArgument

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The CA that verifies the server, if members have --tls-cert-file.", valueName: "file"),
    completion: .file())
  var certificateAuthority: String?

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "user")
    let requested = try days.map(CertificateDays.seconds)
    let path = out ?? "\(name).kubeconfig"
    if out == nil, !CertificateFiles.isName(path) {
      throw Failure.badArguments("\"\(name)\" is not a valid file name: give one with --out")
    }
    let session = try Session(global)
    let store = try encryption.store(session.client)
    let authorities = try await authorities(in: store)
    let revocations = try await store.content(at: StoredRevocations.key, StoredRevocations.init)
    let pair = try issue(
      name, by: authorities.clientSigner, requested,
      beginning: revocations?.value.minNotBefore(of: name) ?? 0)
    let trusted = try certificateAuthority.map(CABundle.certificates) ?? authorities.published
    let file = Kubeconfig(
      server: server ?? Self.address(of: session.settings.endpoints.first ?? ""),
      caCertificate: trusted, user: name, certificate: pair.certificate,
      privateKey: pair.privateKey)
    // The member's audit log records this read, and a blocking log that cannot do so stops the command.
    _ = try await session.client.get(StoredCA.issuedPrefix + pair.certificate)
    if path == "-" { return Output.write(file.text) }
    try Self.write(file.text, to: path)
    Output.write(path + "\n")
  }

  private func authorities(in store: KeelsonStore) async throws -> CABundle {
    guard (kubeCaFile == nil) == (kubeCaKeyFile == nil) else {
      throw Failure.badArguments("--kube-ca-file and --kube-ca-key-file must be given together")
    }
    if let kubeCaFile, let kubeCaKeyFile {
      return try CABundle(certificateFile: kubeCaFile, keyFile: kubeCaKeyFile)
    }
    guard let stored = try await store.content(at: StoredCA.key, StoredCA.init)?.value else {
      throw Failure(
        .error, "the cluster has no CA for users: no member serves the Kubernetes API yet")
    }
    guard stored.isInUse, let bundle = CABundle(stored) else {
      throw Failure.badArguments(
        "this cluster's CA is not in the store: give --kube-ca-file and --kube-ca-key-file")
    }
    return bundle
  }

  /// Issues a user's client certificate, valid for `seconds`, or for the default period if nil.
  private func issue(
    _ name: String, by authority: CertifiedKey, _ seconds: Int64?, beginning earliest: Int64
  ) throws(Failure) -> CertifiedKey {
    do throws(CertificateError) {
      let usual = try CertificateDays.usualSeconds(by: authority.certificate)
      var description = CertificateDescription(
        commonName: name, usage: [.client], validSeconds: seconds ?? usual)
      description.organizations = group
      description.minNotBefore = earliest
      return try CertificateIssuer.issue(
        description,
        by: authority)
    } catch { throw Failure(.badArguments, "\(error)") }
  }

  /// Returns the default URL of the Kubernetes API on the host of an etcd endpoint.
  static func address(of endpoint: String) -> String {
    var host = endpoint[...]
    if let scheme = host.firstRange(of: "://") { host = host[scheme.upperBound...] }
    host = host.prefix { $0 != "/" }
    if let colon = host.lastIndex(of: ":"), !host[colon...].contains("]") { host = host[..<colon] }
    return "https://\(host):6443"
  }

  /// Creates a file that only its owner can read.
  private static func write(_ text: String, to path: String) throws(Failure) {
    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Failure.ofSystem(path) }
    defer { close(descriptor) }
    guard Descriptor.write(Bytes(text.utf8), to: descriptor) else { throw Failure.ofSystem(path) }
  }
}
