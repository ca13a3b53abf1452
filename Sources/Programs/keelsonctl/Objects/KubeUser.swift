internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonURLs

struct KubeUser: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "user",
    abstract: "Adds a user: writes a kubeconfig, and can bind a role in a namespace.",
    usage: "keelsonctl kube user <name> [-n <namespace> --clusterrole <role>] [options]",
    discussion: """
      The kubeconfig has a new certificate with the user's name and groups. The command tests it. \
      To add a role later, run it again: it keeps the user's kubeconfig.

      While the cluster has nodes, it refuses a role or a group that lets the user become \
      cluster-admin, as edit does in a namespace whose Pod Security level allows privileged pods.

      Through the Kubernetes API, it creates and approves a CertificateSigningRequest.

      With the etcd API, it signs the certificate itself, which only root can do if authentication \
      is enabled. 'keelsonctl kube revoke' revokes a certificate before it expires.
      """,
    examples: [
      "keelsonctl kube user ann -n shop --clusterrole edit",
      "keelsonctl kube user bob --group devs --days 30",
      "kubectl --kubeconfig ann.kubeconfig get pods",
    ])

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "The namespace of the role, and the default one in the new kubeconfig.")
  var namespace: String?

  @Option(
    valueName: "name", help: "Bind this ClusterRole in the namespace, such as view, edit or admin.")
  var clusterrole: String?

  @Option(valueName: "name", help: "Bind this Role of the namespace.")
  var role: String?

  @Flag(help: "Give the role and the groups even if they lead to cluster-admin.")
  var allowEscalation = false

  @Option(valueName: "name", help: "A group that the user is in; may be repeated.")
  var group: [String] = []

  @Option(
    valueName: "url",
    help:
      "Where the user reaches the Kubernetes API (default: at the server that you use). The plugin connects there too."
  )
  var server: String?

  @Option(unit: .days, help: "How many days the certificate is valid (default: 365).")
  var days: Int?

  @Option(
    valueName: "file", help: "A new file, or - for standard output (default: <name>.kubeconfig).",
    completion: .file())
  var out: String?

  @OptionGroup var user: KubeUserArgument
  @OptionGroup var signing: SigningOptions
  @OptionGroup var cluster: ServerOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "user")
    let request = UserRequest(
      name: name, groups: group, seconds: try days.map(CertificateDays.seconds))
    let binding = try binding(for: name)
    let file = try KubeconfigOutput(out, for: name)

    // Issuing records the certificate, so whatever can fail is tried first.
    let keepsFile = file.exists && binding != nil && days == nil
    if !keepsFile { try file.checkIsNew() }
    let enrollment = try await enrollment(changesObjects: binding != nil)
    try await checkNamespace(in: enrollment)
    let plan = try await binding?.plan(in: enrollment)
    var session = keepsFile ? try await file.existingSession(of: request, in: enrollment) : nil
    let check = EscalationCheck(
      user: name, binding: plan?.newBinding, groups: keepsFile ? [] : group,
      keptGroups: session?.groups ?? [])
    if !allowEscalation { try await check.run(in: enrollment) }

    if keepsFile {
      Self.say("Kept \(file.path), which already works for \(name)")
    } else {
      session = try await issue(request, into: file, by: enrollment, isBound: binding != nil)
    }

    if group.contains("system:masters") {
      Self.say(
        "Warning: the group system:masters bypasses RBAC, so \(name) can do everything until the"
          + " certificate expires or is revoked. A binding to cluster-admin is easier to take back")
    }

    if let plan {
      try await plan.execute(in: enrollment)
      try await plan.confirm(by: session)
      await plan.warnOfEscalation(as: group, in: enrollment)
    }
    file.printPath()
  }

  private func binding(for user: String) throws(Failure) -> UserBinding? {
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw .badArguments("--namespace \(complaint)")
    }
    if role != nil, clusterrole != nil {
      throw .badArguments("--role and --clusterrole exclude each other")
    }
    guard let name = role ?? clusterrole else { return nil }
    guard let namespace else {
      throw .badArguments(
        "give the role's namespace with -n; for all namespaces, use "
          + "'kubectl create clusterrolebinding'")
    }
    return UserBinding(
      user: user, roleType: role == nil ? .clusterRoles : .roles, role: name, namespace: namespace)
  }

  private func enrollment(changesObjects: Bool) async throws -> any UserEnrollment {
    if let client = try cluster.client(global) {
      return try APIEnrollment(client, signing, server: server)
    }
    return try await StoreEnrollment(
      global, cluster.encryption, signing, server: server, for: changesObjects ? .unconfirmed : nil)
  }

  private func checkNamespace(in enrollment: any UserEnrollment) async throws {
    guard let namespace else { return }
    let source = try await enrollment.source()
    guard try await source.object(.namespaces, namespace: nil, name: ByteString(namespace)) == nil
    else { return }
    throw Failure(
      .error, "there is no namespace \"\(namespace)\": run 'kubectl create namespace \(namespace)'")
  }

  /// Issues a certificate, and writes it with the first server that accepts it.
  /// - Returns: nil if the kubeconfig could not be tested.
  private func issue(
    _ request: UserRequest, into file: KubeconfigOutput, by enrollment: any UserEnrollment,
    isBound: Bool
  ) async throws -> UserSession? {
    let pair = try await enrollment.issue(request)
    let candidates = enrollment.servers.map { server in
      var kubeconfig = enrollment.kubeconfig(for: request.name, pair, at: server)
      kubeconfig.namespace = namespace.map(ByteString.init)
      return kubeconfig
    }

    var failures: [Failure] = []
    for kubeconfig in candidates {
      let session: UserSession
      do {
        session = try await UserSession(kubeconfig.text, of: request, in: enrollment)
      } catch {
        failures.append(Failure(error))
        continue
      }
      try file.write(kubeconfig)
      report(session, of: request)
      return session
    }

    // The given server may be one that only the user can reach. Scripts also use the etcd API to
    // issue certificates for a server that is not running yet.
    let isOutOfReach = server != nil && failures[0].status == .badConnection
    let mayBeEarly = enrollment is StoreEnrollment && !isBound
    let advice = "--server sets the server's address, and --certificate-authority its CA"
    guard isOutOfReach || mayBeEarly else {
      throw Failure(
        failures[0].status,
        "nothing was written, because the kubeconfig would not work: "
          + "\(TerminalText.printable(failures[0].message))\n\(advice)")
    }
    try file.write(candidates[0])
    Self.say("Warning: the kubeconfig does not work from here: \(failures[0].message); \(advice)")
    return nil
  }

  private func report(_ session: UserSession, of request: UserRequest) {
    let server = session.client.access.server
    let expiry = session.expiry.map { ", and expires at \(Timestamp.text($0))" } ?? ""
    Self.say("The kubeconfig works at \(server.authority)\(expiry)")

    if let seconds = request.seconds, let end = session.expiry,
      end < WallClock.seconds + seconds - Self.expiryToleranceSeconds
    {
      Self.say("Warning: the signer has shortened the validity that --days asks for")
    }
    if server.isLoopback, self.server == nil {
      // In the plugin, --server is kubectl's flag, and also redirects the command itself.
      let remedy = Plugin.flags == nil ? "--server" : "'kubectl config set-cluster' on the new file"
      Self.say("Note: that address works only on this machine; \(remedy) sets another one")
    }
  }

  /// Signers date certificates back by some minutes, and clocks differ.
  private static let expiryToleranceSeconds: Int64 = 3_600

  /// Writes a line to standard error, because scripts read the file's name from standard output.
  static func say(_ line: String) { Output.writeError(TerminalText.printable(line) + "\n") }
}
