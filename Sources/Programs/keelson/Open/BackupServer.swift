internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives

/// A member in memory, with only a read-only Kubernetes API on a free loopback port.
///
/// Unlike `RunningServer`, it starts no peers, jobs, controllers or etcd API.
///
/// It calls no conversion webhook, so a custom resource comes in its stored version, with the columns and field selectors
/// of the requested one. Only its own tables count ages from the backup's moment: `kubectl describe` counts from now.
struct BackupServer: Sendable {
  /// The path of the only credentials that this server accepts.
  let kubeconfig: String
  private let server = HTTPServer(eventLoops: ResourceLimits.present.threads)

  private static let host = "127.0.0.1"
  private static let validSeconds: Int64 = 365 * 86_400
  /// The engine is in memory already, so the store keeps a second copy of only so many bytes of values.
  private static let cachedValueBytes = 64 << 20
  /// What the store needs for each key besides, with room to spare.
  private static let indexBytesPerKey = 512

  /// - Parameter member: the result of `startMember` for these objects and this directory.
  init(_ objects: BackupObjects, _ member: Member, in directory: String) async throws {
    while !member.isReady { try await Task.sleep(for: .milliseconds(2)) }

    let authority = try CertificateIssuer.makeCA(
      commonName: "keelson-open", validSeconds: 2 * Self.validSeconds)
    let serving = CertificateDescription(
      commonName: "keelson", alternativeNames: [Self.host], usage: [.server],
      validSeconds: Self.validSeconds)
    let files = CertificateDirectory(directory)
    try files.write(CertificateIssuer.issue(serving, by: authority), "server.crt", "server.key")

    let token = ByteString(String(UInt128.random(in: 0 ... .max), radix: 36))
    var clients = AuthenticationOptions(administrator: StoredCA.administrator, token: token)
    clients.anonymous = .rejected
    clients.tokenKeys = [try TokenKey(privateKey: authority.privateKey)]

    var configuration = ServerConfiguration()
    configuration.http = ReadOnlyAPI(
      member: member, clients: clients, serverAddress: ByteString(Self.host), at: objects.seconds,
      lacksRoles: objects.lacksRoles)
    configuration.tls = .server(
      certificateFile: directory + "/server.crt", privateKeyFile: directory + "/server.key")
    configuration.maxBodyBytes = KubernetesLimits.objectBodyBytes
    // client-go pings idle connections every 30 seconds.
    configuration.keepalive.permitsPingsWithoutCalls = true
    let address = try await server.bind(
      to: .tcp(host: Self.host, port: 0), configuration: configuration)

    kubeconfig = directory + "/kubeconfig"
    try writeKubeconfig(address, authority.certificate, token)
  }

  /// Moves the objects into a new member. It blocks.
  ///
  /// Call it on the thread that read them. malloc then reuses their memory, which belongs to that thread's arena.
  static func startMember(_ objects: BackupObjects, in directory: String) throws -> Member {
    var configuration = MemberConfiguration(dataDirectory: directory)
    configuration.onFatal = { fail("keelson open: \($0)", code: 1) }
    // Decrypted Secrets must not reach the disk.
    configuration.isTemporary = true
    configuration.initialData = { objects.source }
    configuration.quotaBytes = Int64(ResourceLimits.present.budgetBytes)
    configuration.memoryBytes = cachedValueBytes + objects.count * indexBytesPerKey
    // The log gets no writes, and no peer will call.
    configuration.syncsLog = false
    configuration.logSegmentBytes = 1 << 20
    configuration.bootstrapDelay = .zero

    return try Member.start(configuration: configuration)
  }

  private func writeKubeconfig(_ address: Endpoint, _ authority: Bytes, _ token: ByteString) throws
  {
    let text = """
      apiVersion: v1
      kind: Config
      clusters:
      - name: backup
        cluster:
          server: https://\(address)
          certificate-authority-data: \(Base64.encoded(authority))
      users:
      - name: backup
        user:
          token: "\(token)"
      contexts:
      - name: backup
        context:
          cluster: backup
          user: backup
      current-context: backup

      """
    let file = FileModes.open(kubeconfig, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw Failure.ofSystem(kubeconfig) }
    defer { close(file) }
    guard Descriptor.write(Bytes(text.utf8), to: file) else { throw Failure.ofSystem(kubeconfig) }
  }
}
