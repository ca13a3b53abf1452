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

  @Option(
    parsing: .unconditional, help: ArgumentHelp("Where the files go.", valueName: "directory"),
    completion: .directory)
  var out: String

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
    let setup = try NodeSetup(server: server, podRange: podNetworkCidr, startsUnits: start)
    let store = try await KeelsonStore(global, encryption.keys(), for: .unconfirmed)
    try await setup.run(in: store, signing.files, writingTo: out)
  }
}
