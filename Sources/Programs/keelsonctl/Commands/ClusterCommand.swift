internal import ArgumentParser
internal import KeelsonClusterSetup

struct ClusterCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster",
    abstract: "Generates the configuration and certificates for a cluster, and checks it.",
    examples: [
      "keelsonctl cluster bootstrap m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3",
      "keelsonctl cluster add m4=10.0.0.4",
      "keelsonctl cluster renew",
      "keelsonctl cluster check --voters 3",
    ],
    subcommands: [ClusterBootstrap.self, ClusterAdd.self, ClusterRenew.self, ClusterCheck.self])
}

struct ClusterBootstrap: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bootstrap",
    abstract: "Generates the configuration and certificates for the members of a new cluster.",
    usage:
      "keelsonctl cluster bootstrap <name=host[,client-port,peer-port[,kube-port]]>... [options]",
    discussion: """
      For each member there is a folder <dir>/<name>. It contains the member's certificates, its \
      settings (keelson.env, also for systemd), and a script that starts it (start). Copy this \
      folder to the member's machine, to the path given by --install, and run the script there.

      <dir>/client contains a certificate for the user root. <dir>/pki contains the keys of two \
      new certificate authorities, one for clients and one for members. Existing files are never \
      overwritten.

      Each member also serves the Kubernetes API on port 6443, with certificates that it generates \
      itself.

      Example:
        keelsonctl cluster bootstrap m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3 \\
          --dir new --install /etc/keelson
      """)

  @Option(valueName: "dir", help: "The folder to write. It must not exist.", completion: .directory)
  var dir = "cluster"

  @Option(
    valueName: "folder",
    help: "Where a member's folder will be on its machine (default: where it is written).",
    completion: .directory)
  var install: String?

  @Option(
    valueName: "folder",
    help:
      "The directory for a member's data (default: \"data\" in its folder, or /var/lib/keelson if"
      + " --install names one in /etc).", completion: .directory)
  var dataDir: String?

  @Option(valueName: "text", help: "A unique token for the cluster (default: random).")
  var initialClusterToken: String?

  @Option(unit: .days, help: "How many days the certificates are valid.")
  var days: Int = ClusterPlan.usualDays

  @Flag(help: "Encrypt Secrets and the cluster's own keys at rest, with a new key.")
  var encrypt = false

  @Argument(help: ArgumentHelp("The members.", valueName: "name=host"))
  var words: [String] = []

  func run() async throws {
    var options = ClusterPlan.Options(folder: dir)
    options.install = install
    options.dataDirectory = dataDir
    options.token = initialClusterToken
    options.days = days
    options.encrypts = encrypt
    Output.write(try ClusterPlan(words: words, options).write())
  }
}

struct ClusterAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: "Generates the configuration and certificates for a further member.",
    usage: "keelsonctl cluster add <name=host[,client-port,peer-port[,kube-port]]> [options]",
    discussion: """
      The command writes the folder <dir>/<name>, like those of the other members. It does not \
      connect to the cluster: it prints the command that adds the member there.
      """,
    examples: ["keelsonctl cluster add m4=10.0.0.4 --dir new"])

  @Option(
    valueName: "dir", help: "The folder that cluster bootstrap has written.", completion: .directory
  )
  var dir = "cluster"

  @Option(unit: .days, help: "How many days the certificates are valid.")
  var days: Int = ClusterPlan.usualDays

  @Argument(help: ArgumentHelp("The new member.", valueName: "name=host"))
  var words: [String] = []

  func run() async throws {
    try words.require(count: 1, or: "cluster add command requires one member as name=host")
    let existing = try ClusterFolder(dir, days: days)
    Output.write(try ClusterPlan(adding: words[0], to: existing).write(into: existing))
  }
}

struct ClusterRenew: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "renew",
    abstract: "Renews the certificates that cluster bootstrap made.",
    usage: "keelsonctl cluster renew [[--dir] <dir>] [options]",
    discussion: """
      Members and the user root get new certificates and keys, from the same CAs. They replace the \
      old files in <dir>. Copy them to the members' machines. Running members need no restart.
      """,
    examples: ["keelsonctl cluster renew --dir new"])

  @Option(
    valueName: "dir", help: "The folder that cluster bootstrap has written. (default: cluster)",
    completion: .directory
  )
  var dir: String?

  @Argument(help: .hidden, completion: .directory) var paths: [String] = []

  @Option(unit: .days, help: "How many days the new certificates are valid.")
  var days: Int = ClusterPlan.usualDays

  func run() async throws {
    let folder = try paths.path(or: dir, of: "--dir") ?? "cluster"
    Output.write(try ClusterFolder(folder, days: days).renew())
  }
}
