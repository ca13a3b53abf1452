internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonURLs

/// The steps of `kube user`: a certificate, a kubeconfig that is tested, and perhaps a binding.
package struct UserCreation {
  /// The namespace of the role, and the default one in the kubeconfig.
  package var namespace: String?
  package var role: String?
  package var clusterRole: String?
  package var allowsEscalation = false
  /// Whether the user has given the server's address.
  package var namesServer = false

  private let request: UserRequest

  package init(_ request: UserRequest) { self.request = request }

  /// - Parameter out: a new file, or `-` for standard output; nil for one with the user's name.
  /// - Parameter connect: gets whether objects will change.
  package func run(writingTo out: String?, connect: (Bool) async throws -> any UserEnrollment)
    async throws
  {
    let name = request.name
    let binding = try binding(for: name)
    let file = try KubeconfigOutput(out, for: name)

    // Issuing records the certificate, so whatever can fail is tried first.
    let keepsFile = file.exists && binding != nil && request.seconds == nil
    if !keepsFile { try file.checkIsNew() }
    let enrollment = try await connect(binding != nil)
    try await checkNamespace(in: enrollment)
    let plan = try await binding?.plan(in: enrollment)
    let historyPlan = await historyPlan(beside: binding, in: enrollment)
    var session = keepsFile ? try await file.existingSession(of: request, in: enrollment) : nil
    let check = EscalationCheck(
      user: name, binding: plan?.newBinding, groups: keepsFile ? [] : request.groups,
      keptGroups: session?.groups ?? [])
    if !allowsEscalation { try await check.run(in: enrollment) }

    if keepsFile {
      Self.say("Kept \(file.path), which already works for \(name)")
    } else {
      session = try await issue(request, into: file, by: enrollment, isBound: binding != nil)
    }

    if request.groups.contains("system:masters") {
      Self.say(
        "Warning: the group system:masters bypasses RBAC, so \(name) can do everything until the"
          + " certificate expires or is revoked. A binding to cluster-admin is easier to take back")
    }

    if let plan {
      try await plan.execute(in: enrollment)
      try await historyPlan?.execute(in: enrollment)
      try await plan.confirm(by: session)
      await plan.warnOfEscalation(as: request.groups, in: enrollment)
    }
    file.printPath()
  }

  func binding(for user: String) throws(Failure) -> UserBinding? {
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw .badArguments("--namespace \(complaint)")
    }
    if role != nil, clusterRole != nil {
      throw .badArguments("--role and --clusterrole exclude each other")
    }
    guard let name = role ?? clusterRole else { return nil }
    guard let namespace else {
      throw .badArguments(
        "give the role's namespace with -n; for all namespaces, use "
          + "'kubectl create clusterrolebinding'")
    }
    return UserBinding(
      user: user, roleType: role == nil ? .clusterRoles : .roles, role: name, namespace: namespace)
  }

  /// The role that was asked for does not depend on this binding, so its refusal is no error.
  private func historyPlan(beside binding: UserBinding?, in enrollment: any UserEnrollment) async
    -> UserBinding.Plan?
  {
    do { return try await binding?.planHistory(in: enrollment) } catch {
      Self.say("Note: the user will not see the history, or undo: \(Failure(error).message)")
      return nil
    }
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
    let isOutOfReach = namesServer && failures[0].status == .badConnection
    let mayBeEarly = enrollment is StoreEnrollment && !isBound
    let advice = "--server sets the server's address, and --certificate-authority its CA"
    guard isOutOfReach || mayBeEarly else {
      throw Failure(
        failures[0].status,
        "nothing was written, because the kubeconfig would not work: "
          + "\(TerminalText.printable(failures[0].message))\n\(advice)", cause: failures[0])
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
    if server.isLoopback, !namesServer {
      // In the plugin, --server is kubectl's flag, and also redirects the command itself.
      let remedy = Invocation.isPlugin ? "'kubectl config set-cluster' on the new file" : "--server"
      Self.say("Note: that address works only on this machine; \(remedy) sets another one")
    }
  }

  /// Signers date certificates back by some minutes, and clocks differ.
  private static let expiryToleranceSeconds: Int64 = 3_600

  /// Writes a line to standard error, because scripts read the file's name from standard output.
  static func say(_ line: String) { Output.writeError(TerminalText.printable(line) + "\n") }
}
