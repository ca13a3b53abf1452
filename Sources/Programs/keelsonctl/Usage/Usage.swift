internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonKubernetesConnection
internal import KeelsonMVCC
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput
internal import KeelsonSourceClients

struct Usage: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "usage",
    abstract: "Shows which resources, namespaces and key prefixes take the most space.",
    usage: "\(Invocation.kube) usage [<snapshot>] [options]",
    discussion: """
      Sizes are those of the current values, as the quota counts them. Groups overlap: a resource, \
      a namespace, and the resource in that namespace each have a row. History is the size of \
      the old versions that are not compacted yet.
      """,
    examples: [
      "\(Invocation.kube) usage --by namespace",
      "\(Invocation.kube) usage -n shop",
    ])

  @Option(
    valueName: "kind",
    help: "Show one kind of group (resource, namespace or budget), or sort by history.",
    completion: .list(["resource", "namespace", "budget", "history"]))
  var by: String?

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "Show one namespace (default: the context's, or all).")
  var namespace: String?

  @Flag(name: [.customShort("A"), .long], help: "Show the whole store.")
  var allNamespaces = false

  @Option(valueName: "count", help: "The number of rows.")
  var limit = "20"

  @Option(valueName: "file", help: "Read a snapshot file of Keelson or etcd.", completion: .file())
  var snapshot: String?

  @Argument(help: .hidden, completion: .file()) var paths: [String] = []

  @OptionGroup var format: UsageFormat
  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  mutating func run() async throws {
    snapshot = try paths.path(or: snapshot, of: "--snapshot")
    try format.check()
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw Failure.badArguments("--namespace \(complaint)")
    }
    var parameters = ["limit": limit]
    (parameters["by"], parameters["namespace"]) = (by, allNamespaces ? nil : namespace)
    guard let query = UsageQuery(parameter: { parameters[$0] }) else {
      throw Failure.badArguments(UsageQuery.rules)
    }

    if let snapshot {
      guard kube.kubeconfig == nil, ![.budget, .history].contains(query.selection) else {
        throw Failure.badArguments(
          "--snapshot cannot be used with --kubeconfig, --by budget or --by history")
      }
      let (table, namespaces) = try Self.count(snapshot)
      let report = try Value(json: UsageReport(table, query).json)
      if let name = Self.namespace(ifEmpty: report, parameters), !namespaces.contains(name) {
        throw KnownNames.unknown("namespace", name, among: namespaces.sorted())
      }
      return format.print(report)
    }
    guard let client = try kube.client(global) else {
      let client = try await Session.ofObjects(global).client
      let report = try await client.usage(parameters)
      if let name = Self.namespace(ifEmpty: report, parameters) {
        let source = try await StoreSource.etcd(KeelsonStore(client, .none))
        try await KnownNames(source).require(namespace: name)
      }
      return format.print(report)
    }
    if !allNamespaces { parameters["namespace"] = namespace ?? client.namespace }
    let (status, report) = try await client.send(
      "GET", String(InspectionEndpoint.usage.rawValue),
      query: parameters.sorted(by: <).map { ($0, $1) })
    guard status == 200 else {
      try await APISource(client).requireKeelson(for: "usage", after: status)
      let message = report.string("message", or: "unexpected response \(status)")
      let lacksNamespace = status == 403 && parameters["namespace"] == nil
      throw Failure(.error, "\(message)\(lacksNamespace ? "; name a namespace with -n" : "")")
    }
    if let name = Self.namespace(ifEmpty: report, parameters) {
      try await KnownNames(APISource(client)).require(namespace: name)
    }
    format.print(report)
  }

  /// Returns the namespace that was asked for, if the report has nothing of it.
  private static func namespace(ifEmpty report: Value, _ parameters: [String: String])
    -> ByteString?
  {
    report.list("groups").isEmpty ? parameters["namespace"].map { ByteString($0) } : nil
  }

  /// Counts the newest version of each key, and collects the namespaces, also deleted ones. It
  /// keeps the keys in memory, but no values.
  private static func count(_ name: String) throws -> (UsageTable, namespaces: Set<ByteString>) {
    var sizes: [Bytes: StorageUsage] = [:]
    var namespaces: Set<ByteString> = []
    let namespacePrefix = ResourceType.namespaces.prefix()
    let input = try SnapshotInput(argument: name)
    try input.naming {
      try input.reader().forEachRecord { stored in
        let record = try Record.decode(revision: stored.revision, stored: stored.stored)
        sizes[record.key] = stored.isTombstone ? nil : StorageUsage(record)
        if record.key.starts(with: namespacePrefix) {
          namespaces.insert(
            ByteString(decoding: Bytes(record.key.dropFirst(namespacePrefix.count))))
        }
        return true
      }
    }

    var table = UsageTable()
    for (key, usage) in sizes { unsafe key.withUnsafeBytes { unsafe table.add(usage, at: $0) } }
    return (table, namespaces)
  }
}

extension StoreClient {
  func usage(_ parameters: [String: String]) async throws -> Value {
    do { return try Value(json: Bytes(await usageReport(parameters).utf8)) } catch let error
      as KeelsonError where error.code == .unimplemented
    {
      throw Failure(
        .error,
        "the server has no usage reports or budgets: it is etcd, or an earlier release of Keelson; "
          + "'\(Invocation.kube) usage --snapshot' can read its snapshots")
    }
  }
}
