internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import Glibc
internal import KubernetesConnection
internal import Manifests
internal import ObjectPrinting
internal import Primitives
internal import Serialization

struct Export: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export",
    abstract: "Writes objects to a folder, as clean manifests.",
    usage: "keelsonctl export -o <dir> [options] [<kind> ...]",
    discussion: """
      Each object becomes NAMESPACE/RESOURCE/NAME.yaml, without status and server fields. \
      Cluster-scoped objects go to _cluster, with -A or if you name their kind. Owned objects \
      and runtime state are left out. If an object cannot be read, nothing is written.

      Example:
        keelsonctl export -o shop -n shop --include-secrets
        keelsonctl export -o all -A --exclude 'kube-*' --kubeconfig admin.kubeconfig
        keelsonctl export -o web deployments,services -l app=web
      """)

  @Option(
    name: [.customShort("o"), .long], parsing: .unconditional,
    help: ArgumentHelp("A new folder, or one with only hidden files.", valueName: "dir"),
    completion: .directory)
  var output: String?

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("l"), .long], parsing: .unconditional,
    help: ArgumentHelp("Only objects with these labels.", valueName: "labels"))
  var selector: String?

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      "Leave out files and folders with such a name or path; may be repeated.", valueName: "glob"))
  var exclude: [String] = []

  @Flag(help: "Also write Secrets, in clear text.")
  var includeSecrets = false

  @Argument(help: "The kinds (default: every kind).", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var kubernetes: KubeconfigOptions
  @OptionGroup var encryption: EncryptionOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let output else { throw Failure.badArguments("export command needs a folder: -o") }
    try scope.check()
    do {
      let labels = try selector.map { try LabelSelector(ByteString($0)) }
      let client = try kubernetes.client()
      let namespace = scope.allNamespaces ? nil : scope.namespace ?? client?.namespace ?? "default"
      let source: any ExportSource
      if let client {
        source = try await APIExportSource(client)
      } else {
        source = try await StoreExportSource(encryption.store(Session(global).client))
      }
      try await export(from: source, in: namespace, matching: labels, to: output)
    } catch let error as SelectionError {
      throw Failure.badArguments(String(error.message))
    } catch let failure as StoreFailure {
      throw Failure(.error, failure.message)
    }
  }

  private func export(
    from source: any ExportSource, in namespace: String?, matching labels: LabelSelector?,
    to path: String
  ) async throws {
    var (source, report) = (source, ExportReport())
    let types = try types(in: source, &report)
    let folder = try ExportFolder(path)
    defer { folder.cleanUp() }

    for type in types {
      let refusal = try await source.list(
        type, in: type.isNamespaced ? namespace.map(ByteString.init) : nil
      ) { item in
        let location = ExportFolder.location(
          of: String(item.name), in: String(item.namespace), type)
        if isExcluded(location) { return }
        let title = type.title(of: item.name) + (type.isNamespaced ? " in \(item.namespace)" : "")
        switch item.object {
        case .failure(let failure): report.fail("\(title): \(failure.message)")
        case .success(let object) where labels?.matches(object) == false: break
        case .success(let object):
          guard let manifest = ManifestExport.manifest(of: object, type: type) else {
            return report.leaveOut(
              String(title),
              as: ManifestExport.omission(of: object, type: type).map(String.init) ?? "")
          }
          try folder.write(
            String(ManifestExport.header + manifest.yaml), to: location, isSecret: type == .secrets)
          report.count += 1
        }
      }
      if let refusal { report.fail("\(type.qualifiedName): \(refusal)") }
    }

    try report.checkComplete()
    try folder.publish()
    report.print(for: path)
  }

  private func types(in source: any ExportSource, _ report: inout ExportReport) throws(Failure)
    -> [ResourceType]
  {
    var types = source.table.types.filter { $0.isNamespaced || scope.allNamespaces }
    if words.isEmpty {
      for group in source.unavailableGroups where !isExcluded(["*.\(group.name)"]) {
        report.fail("*.\(group.name): \(group.reason)")
      }
    } else {
      let kinds = words.joined(separator: ",")
      if kinds.contains("/") { throw .badArguments("export command takes kinds, not names") }
      types = try KubeQuery([kinds], command: "export", table: source.table).requests.map(\.type)
      if types.contains(.secrets), !includeSecrets {
        throw .badArguments("Secrets are only exported with --include-secrets")
      }
    }

    var seen: Set<String> = []
    return types.filter { type in
      let folders = (type.isNamespaced ? [] : ["_cluster"]) + [String(type.qualifiedName)]
      guard type.verbs.contains("create"), type.verbs.contains("list"), !isExcluded(folders),
        seen.insert(String(type.storagePath)).inserted
      else { return false }
      // Kinds that are left out as a whole are not read, so they need no permission and no key.
      let isWithheld = type == .secrets && !includeSecrets
      guard isWithheld || ManifestExport.omission(of: .emptyObject, type: type) != nil else {
        return true
      }
      report.unreadKinds.append(
        String(type.plural) + (isWithheld ? " (see --include-secrets)" : ""))
      return false
    }
  }

  /// Returns whether a pattern matches consecutive components of a path.
  private func isExcluded(_ components: [String]) -> Bool {
    exclude.contains { pattern in
      let parts = pattern.split(separator: "/").map(String.init)
      return !parts.isEmpty
        && components.indices.dropLast(parts.count - 1).contains { start in
          zip(parts, components[start...]).allSatisfy { unsafe fnmatch($0, $1, 0) == 0 }
        }
    }
  }
}

/// What an export has written, left out and failed to read.
private struct ExportReport {
  var count = 0
  var unreadKinds: [String] = []
  private var omissions: [String: (count: Int, titles: [String])] = [:]
  private var failures = 0

  private static let titlesMax = 5

  mutating func leaveOut(_ title: String, as reason: String) {
    var (count, titles) = omissions[reason] ?? (0, [])
    count += 1
    if count <= Self.titlesMax { titles.append(title) }
    omissions[reason] = (count, titles)
  }

  mutating func fail(_ message: String) {
    failures += 1
    Output.writeError(TerminalText.printable(message) + "\n")
  }

  func checkComplete() throws(Failure) {
    if failures == 0 { return }
    throw Failure(
      .error,
      "nothing is exported after \(counted(failures, "error")): name kinds, or use --exclude")
  }

  func print(for path: String) {
    if !unreadKinds.isEmpty {
      Output.writeError("left out: all \(unreadKinds.joined(separator: ", "))\n")
    }
    for (reason, found) in omissions.sorted(by: { $0.key < $1.key }) {
      let titles = TerminalText.printable(found.titles.joined(separator: ", "))
      let rest = found.count > Self.titlesMax ? " and \(found.count - Self.titlesMax) more" : ""
      Output.writeError("left out (\(reason)): \(titles)\(rest)\n")
    }
    Output.write("\(counted(count, "object")) exported to \(path)\n")
  }
}
