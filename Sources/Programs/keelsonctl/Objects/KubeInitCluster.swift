internal import ArgumentParser
internal import KeelsonClusterSetup
internal import KeelsonSourceClients

struct KubeInitCluster: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init-cluster",
    abstract: "Prepares the cluster for nodes, and prints their 'kubeadm join' command.",
    usage: "keelsonctl kube init-cluster [--out] <directory> [options]",
    discussion: """
      It writes kubeconfigs, settings and systemd units for kube-controller-manager and \
      kube-scheduler, and creates the objects that kubeadm needs. Members must have \
      --enable-bootstrap-token-auth and --anonymous-auth. Another run keeps your edits, and \
      replaces only credentials that are about to expire or no longer work.
      """,
    examples: ["keelsonctl kube init-cluster --out /etc/keelson/cluster --start"])

  @Option(valueName: "directory", help: "Where the files go.", completion: .directory)
  var out: String?

  @Argument(help: .hidden, completion: .directory) var paths: [String] = []

  @Option(
    valueName: "url",
    help:
      "Where nodes reach the Kubernetes API (default: as in the last run, or a member's address).")
  var server: String?

  @Option(
    valueName: "cidr",
    help: "The range of the pods' addresses (default: as in the first run, or 10.244.0.0/16).")
  var podNetworkCidr: String?

  @Flag(help: "Enable and start the units with systemctl.")
  var start = false

  @OptionGroup var signing: SigningOptions
  @OptionGroup var encryption: EncryptionOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let out = try paths.path(or: out, of: "--out") else {
      throw Failure.usage("init-cluster command needs a folder, as its argument or with --out")
    }
    let setup = try NodeSetup(server: server, podRange: podNetworkCidr, startsUnits: start)
    let store = try await KeelsonStore(global, encryption.keys(), toWrite: true)
    try await setup.run(in: store, signing.files, writingTo: out)
  }
}
