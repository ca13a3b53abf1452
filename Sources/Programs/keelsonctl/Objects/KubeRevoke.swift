internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonCredentials

struct KubeRevoke: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke",
    abstract: "Revokes a user's certificates, and the tokens that the user has made.",
    usage: "\(Invocation.kube) revoke <name> [options]",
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
      "\(Invocation.kube) revoke ann",
      "\(Invocation.kube) user ann --group devs    # a new certificate for ann",
    ])

  @Flag(help: "Revoke a name that neither the store nor its history knows.")
  var allowUnknown = false

  @OptionGroup var user: KubeUserArgument
  @OptionGroup var cluster: ServerOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = try user.name(for: "revoke")
    let revocation = UserRevocation(of: name, allowsUnknown: allowUnknown)
    if let client = try cluster.client(global) { return try await revocation.run(through: client) }

    let session = try await Session.ofObjects(global)
    try await revocation.run(
      in: cluster.encryption.store(session.client), MemberPoll(session.client, session.settings))
  }
}
