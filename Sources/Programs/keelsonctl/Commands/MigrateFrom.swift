internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonStoreMigration

struct MigrateFrom: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "migrate-from",
    abstract:
      "Migrates everything from a running store to this one: keys, leases, users and roles.",
    usage: "keelsonctl migrate-from [options] <source endpoints>",
    discussion: """
      The old store continues to work. The command copies all its keys, and then every new \
      change. Changes of one transaction are copied in one transaction, or in several if they \
      exceed --max-txn-ops or 1 MiB.

      With --cut-over, the command waits until there have been no writes to the old store for some \
      time (--quiet). Then it copies the leases, each with its full time to live, compares both \
      stores key by key, and exits. The exit code is 0 if the stores are equal, and 1 otherwise. \
      Without --cut-over, the command runs until you interrupt it.

      Stop all clients of the old store before the command exits. It does not copy what they \
      write later. It waits for a kube-apiserver that is still registered there, unless --quiet is \
      0s, but it cannot see other idle clients. For a kube-apiserver with another --etcd-prefix or \
      --endpoint-reconciler-type, give --quiet 15s. If the old store is slow, raise --command-timeout.

      If clients already use the new store, 'make-mirror --rev' copies the writes that came too late. \
      It does not copy leases, so copy keys that have a lease with 'put'.

      The new store has its own revisions. Passwords cannot be copied: set each one with \
      'keelsonctl user passwd'. Create users without a password again, with 'user add --no-password'.

      The new store must be empty. With --overwrite it need not be: the command then makes its \
      keys equal to the old one's, and deletes those that the old one does not have. So you can \
      also continue an interrupted migration. It removes no users or grants.

      If the new store serves the Kubernetes API, it keeps its CA and its other keys under \
      /keelson/, and its controllers pause while the command runs.
      """,
    examples: [
      "keelsonctl --endpoints NEW migrate-from --cut-over OLD-1,OLD-2,OLD-3",
      "keelsonctl --endpoints NEW migrate-from --overwrite --cut-over OLD",
    ])

  @Flag(help: "After some time without writes to the old store, compare both stores, and exit.")
  var cutOver = false

  @Flag(
    help:
      "Overwrite the keys in the new store, and delete those that the old one does not have.")
  var overwrite = false

  @Option(
    valueName: "duration",
    help: "With --cut-over: the time without writes after which the command exits.")
  var quiet = "5s"

  @Option(valueName: "duration", help: "With --cut-over: maximum time to wait (default: no limit).")
  var cutOverTimeout: String?

  @Option(
    valueName: "count",
    help: "Maximum number of changes in one transaction. The new store must allow it, too.")
  var maxTxnOps = 128

  @Flag(help: "Do not copy users and roles.")
  var withoutUsers = false

  @Option(
    valueName: "file", help: "CA bundle for verifying the source's certificate.",
    completion: .file())
  var sourceCacert: String?

  @Option(valueName: "file", help: "The client certificate for the source.", completion: .file())
  var sourceCert: String?

  @Option(valueName: "file", help: "The private key for --source-cert.", completion: .file())
  var sourceKey: String?

  @Option(valueName: "name", help: "The user at the source, or user:password.")
  var sourceUser: String?

  @Option(valueName: "password", help: "The password for --source-user.")
  var sourcePassword: String?

  @Argument(help: ArgumentHelp("The source's endpoints.", valueName: "endpoints"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "migrate-from takes one argument, the endpoints of the source")
    guard maxTxnOps > 0 else { throw Failure.badArguments("--max-txn-ops must be at least 1") }
    let session = try Session(global)
    var there = global
    there.connection.endpoints = words[0]
    there.connection.insecureTransport = nil
    (there.connection.cacert, there.connection.cert, there.connection.key) = (
      sourceCacert, sourceCert, sourceKey
    )
    (there.connection.user, there.connection.password) = (sourceUser, sourcePassword)
    // The environment variables configure the destination, not the source.
    let sourceSettings = try Settings(there, environment: [:])
    guard Set(sourceSettings.endpoints).isDisjoint(with: session.settings.endpoints) else {
      throw Failure.badArguments(
        "the source is the destination: name the destination with --endpoints")
    }
    let source = try sourceSettings.client()
    let migration = Migration(
      source: source, destination: session.client, operationsMax: maxTxnOps)
    try await migration.prepare(overwrites: overwrite)
    try await migration.pausingControllers { try await copy(with: migration) }
  }

  private func copy(with migration: Migration) async throws {
    if !withoutUsers { try await migration.copyUsers() }
    try await migration.synchronize()
    guard cutOver else {
      try await migration.follow { _ in false }
      return
    }
    let limit = try cutOverTimeout.map { try duration("cut-over-timeout", $0) }
    let verdict = try await migration.cutOver(
      quiet: try duration("quiet", quiet), limit: limit, copiesUsers: !withoutUsers)
    Output.write(verdict.text)
    if !verdict.isEqual { throw Failure(.error, "the stores differ; see above") }
  }

  private func duration(_ name: String, _ text: String) throws(Failure) -> Duration {
    guard let duration = GoSyntax.duration(text), duration >= .zero else {
      throw .badArguments("--\(name): \(text) is not a duration such as 5s or 1m30s")
    }
    return duration
  }
}
