internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonReplicaCore
internal import KeelsonReplication
internal import KeelsonSerialization
internal import KeelsonSnapshotInput
internal import KeelsonSourceClients
internal import KeelsonTakeoverPreflight

struct KubePreflight: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "preflight",
    abstract:
      "Lists what would not work if Keelson served a cluster's API without a kube-apiserver.",
    usage: "keelsonctl kube preflight [<snapshot>] [options]",
    discussion: """
      It reads a cluster's etcd or Keelson, or a snapshot of either, and changes nothing. If it finds \
      a problem, the exit code is 1. Warnings and notes do not change the exit code.

      Example:
        keelsonctl --endpoints https://etcd.example.com:2379 kube preflight
        keelsonctl kube preflight etcd.db --encryption-provider-config keys.yaml
      """)

  @Option(
    valueName: "file", help: "Read this snapshot file instead of a store.", completion: .file())
  var snapshot: String?

  @Argument(help: .hidden, completion: .file()) var paths: [String] = []

  @Option(
    valueName: "file", help: "Also translate the flags in this static pod of kube-apiserver.",
    completion: .file())
  var apiserverManifest: String?

  @Flag(help: "Accept a file whose hash is wrong.")
  var skipHashCheck = false

  @OptionGroup var encryption: EncryptionOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private static let reportBytes = 4 << 20

  mutating func run() async throws {
    snapshot = try paths.path(or: snapshot, of: "--snapshot")
    let flagProblems = try apiserverManifest.map(reportFlags) ?? 0
    let keys = try encryption.keys()
    var preflight = Preflight(quotaBytes: ReplicaLimits.quotaBytes)
    let objects = keys.prefix.stored(Preflight.prefix)
    try await forEachRecord(orOnlyBelow: objects) { record in
      preflight.addSize(of: record)
      if record.key.starts(with: objects) {
        preflight.add(keys.readable(record))
      }
    }
    guard preflight.objectCount > 0 else {
      throw Failure(
        .error, "there are no objects under \(encryption.etcdPrefix): check --etcd-prefix")
    }
    let findings = preflight.findings
    for finding in findings {
      Output.write("\(finding.severity): \(finding.text)\n")
      for example in finding.examples { Output.write("  \(TerminalText.printable(example))\n") }
      if finding.count > finding.examples.count {
        Output.write("  and \(finding.count - finding.examples.count) more\n")
      }
    }
    if !keys.prefix.isStandard {
      Output.write("problem: Keelson's Kubernetes API serves only the objects under /registry\n")
    }
    let problems =
      flagProblems + findings.count { $0.severity == .problem } + (keys.prefix.isStandard ? 0 : 1)
    let summary =
      "\(counted(preflight.objectCount, "object")) checked, \(counted(problems, "problem"))"
    if problems > 0 { throw Failure(.error, summary) }
    Output.write(summary + "\n")
  }

  /// Reads all keys, because a migration copies all of them.
  /// - Parameter objects: the prefix to read if the user may not read more.
  private func forEachRecord(orOnlyBelow objects: Bytes, _ body: (StoredRecord) -> Void)
    async throws
  {
    if let snapshot {
      let input = try SnapshotInput(argument: snapshot, .init(skipsHashCheck: skipHashCheck))
      try input.naming { try input.restoreSource().checkRecords() }
      for pair in try StoredPair.find([], isPrefix: true, revision: .zero, in: input) {
        body(StoredRecord(key: pair.key, value: pair.value, modRevision: .zero))
      }
      return
    }

    let client = try await Session.ofObjects(global).client
    var keys = KeySelection.all
    if try await !Self.mayReadAllKeys(client) {
      Output.write("warning: this user cannot read all keys, which migrate-from needs\n")
      keys = .prefix(objects)
    }
    var pages = StorePages(client, keys: keys)
    while let page = try await pages.next() {
      for record in page.records {
        body(StoredRecord(record))
      }
    }
  }

  private static func mayReadAllKeys(_ client: StoreClient) async throws -> Bool {
    var request = RangeRequest(.all)
    request.countOnly = true
    do {
      _ = try await client.range(request)
    } catch {
      guard error.code == .permissionDenied else { throw error }
      return false
    }
    return true
  }

  /// Prints the member's flags for a manifest, and returns the number of problems.
  private func reportFlags(in manifest: String) throws -> Int {
    // Only the server knows which flags and values it accepts.
    let command = [try InstalledPrograms.server(), "translate-apiserver-manifest", manifest]
    let output = try Subprocess.output(of: command, bytesMax: Self.reportBytes, isInteractive: true)
    let report = String(decoding: output, as: UTF8.self)
    if let reason = report.split(separator: "\n").first, reason.hasPrefix("error: ") {
      throw Failure(.error, String(reason.trimmingPrefix("error: ")))
    }

    Output.write(report)
    return report.split(separator: "\n").count { $0.hasPrefix("problem: ") }
  }
}
