internal import ArgumentParser
internal import KeelsonCredentials
internal import KeelsonSourceClients

struct KubeUser: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "user",
    abstract: "Adds a user: writes a kubeconfig, and can bind a role in a namespace.",
    usage: "\(Invocation.kube) user <name> [-n <namespace> --clusterrole <role>] [options]",
    discussion: """
      The kubeconfig has a new certificate with the user's name and groups. The command tests it. \
      To add a role later, run it again: it keeps the user's kubeconfig.

      While the cluster has nodes, it refuses a role or a group that lets the user become \
      cluster-admin, as edit does in a namespace whose Pod Security level allows privileged pods.

      Through the Kubernetes API, it creates and approves a CertificateSigningRequest.
      """,
    etcdAPINote: """
      With the etcd API, it signs the certificate itself, which only root can do if authentication \
      is enabled. '\(Invocation.kube) revoke' revokes a certificate before it expires.
      """,
    examples: [
      "\(Invocation.kube) user ann -n shop --clusterrole edit",
      "\(Invocation.kube) user bob --group devs --days 30",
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
    var creation = UserCreation(request)
    creation.namespace = namespace
    creation.role = role
    creation.clusterRole = clusterrole
    creation.allowsEscalation = allowEscalation
    creation.namesServer = server != nil
    try await creation.run(writingTo: out) { try await enrollment(changesObjects: $0) }
  }

  private func enrollment(changesObjects: Bool) async throws -> any UserEnrollment {
    if let client = try cluster.client(global) {
      return try APIEnrollment(client, signing.files, server: server)
    }
    let session = try Session(global)
    let store = try await KeelsonStore(
      session, cluster.encryption.keys(), toWrite: changesObjects)
    return try await StoreEnrollment(
      store, at: session.settings.endpoints.first ?? "", signing.files, server: server,
      planning: .local)
  }
}
