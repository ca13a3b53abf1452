internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRevocation
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeRevoke: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke",
    abstract: "Revokes a user's certificates, and the tokens that the user has made.",
    usage: "keelsonctl kube revoke <name> [options]",
    discussion: """
      All members reject these credentials at once, at both APIs and on open connections, and \
      close their watches. Certificates that are issued later are valid. For \
      \(StoredCA.administrator) the token is revoked, too, and each member writes a new \
      admin.kubeconfig. Logins by a password, a token file, an OIDC issuer or a webhook go on.

      A service account token ends if the user has requested it, also through other tokens. \
      Tokens of kube-apiserver and of releases before 0.5 name no maker, so they end in all \
      namespaces in which the user could create tokens. So do tokens that were requested with \
      one of those, or with the token of a Secret. Those of pods stay.

      The exit code is 1 if something remains, such as a token in a Secret that the user has \
      made, or a member that does not confirm the revocation. The command lists what remains.

      It needs the verb revoke on users.keelson.dev, or at the etcd API the role root.
      """,
    examples: [
      "keelsonctl kube revoke ann",
      "keelsonctl kube user ann --group devs    # a new certificate for ann",
    ])

  @Flag(help: "Revoke a name that neither the store nor its history knows.")
  var allowUnknown = false

  @OptionGroup var user: KubeUserArgument
  @OptionGroup var cluster: ServerOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "revoke")
    if let client = try cluster.client(global) {
      let response = try await APISource(client).revoke(name, allowsUnknown: allowUnknown)
      let report = RevocationReport(response)
      try Self.print(report, of: name)
      if report.tokenRevision != nil {
        Output.write("Each member that serves the API writes a new admin.kubeconfig.\n")
      }
      return Self.warnOfOtherLogins(report, of: name)
    }

    let session = try await Session.ofObjects(global)
    let store = try cluster.encryption.store(session.client)
    let members = try await session.client.members().members
    let isEtcdUser = (try? await session.client.users().names.contains(name)) == true
    let revocation = Revocation(
      of: ByteString(name), in: store, history: EtcdHistory(store), keys: store.keys)
    var report = try await revocation.run(
      at: WallClock.seconds, isKnown: allowUnknown || isEtcdUser)
    report.unconfirmed = await session.members(members, notReaching: report.revision)
      .map { ByteString($0) }

    try Self.print(report, of: name)
    if let revision = report.tokenRevision { await Self.confirmFiles(of: revision, in: session) }
    let credentials = (try? await session.credentials { _ in true }) ?? []
    report.acceptsUserTokens = credentials.contains { $0.credentials?.acceptsUserTokens == true }
    report.isEtcdUser = isEtcdUser
    Self.warnOfOtherLogins(report, of: name)
  }

  /// Says what has ended.
  /// - Throws: if something remains.
  private static func print(_ report: RevocationReport, of name: String) throws(Failure) {
    guard report.unconfirmed.isEmpty else {
      let members = report.unconfirmed.joined(separator: ", ")
      throw failure(
        "the revocation is stored, but not confirmed by \(members). A member that runs but is cut off"
          + " from the leader accepts the credentials until it has caught up",
        listing: report.remaining)
    }
    guard report.remaining.isEmpty else {
      throw failure(
        "the revocation is stored, but \(name) may still have access:", listing: report.remaining)
    }

    let credentials: String =
      ByteString(name) == StoredCA.administrator ? "certificates and the token" : "certificates"
    var lines = [
      "The \(credentials) of \(name) are revoked, and so are the tokens that \(name) has made."
    ]
    if !report.namespaces.isEmpty {
      let places: ByteString =
        report.namespaces.contains("")
        ? "all namespaces" : report.namespaces.joined(separator: ", ")
      lines.append(
        "In \(places), that includes any token from before Keelson 0.5, except those of pods.")
    }
    for line in lines { Output.write(TerminalText.printable(line) + "\n") }
  }

  private static func failure(_ title: String, listing items: [ByteString]) -> Failure {
    let lines: [String] = [title] + items.map { "  \($0)" }
    return Failure(.error, lines.map { TerminalText.printable($0) }.joined(separator: "\n"))
  }

  private static func warnOfOtherLogins(_ report: RevocationReport, of name: String) {
    if ByteString(name) == StoredCA.administrator { return }
    if report.acceptsUserTokens {
      warn(of: "any from the members' token file, issuers or token webhook")
    }
    if report.isEtcdUser {
      warn(of: "those of the etcd user, and its password, until you change that")
    }
  }

  private static func warn(of tokens: String) {
    Output.writeError("Warning: the user's tokens stay valid: \(tokens)\n")
  }

  /// Waits for the new admin.kubeconfig files. The revocation holds without them.
  private static func confirmFiles(of revision: Revision, in session: Session) async {
    let members = try? await session.credentials {
      !$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue
    }
    let silent = members?.filter { $0.credentials?.caRevision == nil }.map(\.name) ?? ["any member"]
    if silent.isEmpty {
      return Output.write("Each member that serves the API has a new admin.kubeconfig.\n")
    }
    Output.writeError(
      "Warning: a new admin.kubeconfig is not confirmed by \(silent.joined(separator: ", "))\n")
  }
}
