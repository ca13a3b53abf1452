internal import ArgumentParser
internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

struct Export: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export",
    abstract: "Writes objects to a folder, as clean manifests.",
    usage: "keelsonctl kube export [--out] <dir> [options] [<kind> ...]",
    discussion: """
      Each object becomes NAMESPACE/RESOURCE/NAME.yaml, without status and server fields. \
      Cluster-scoped objects go to _cluster, with -A or if you name their kind. Owned objects \
      and runtime state are left out. If an object cannot be read, nothing is written.
      """,
    examples: [
      "keelsonctl kube export shop -n shop --include-secrets",
      "keelsonctl kube export --out all -A --exclude 'kube-*'",
      "keelsonctl kube export --out web deployments,services -l app=web",
    ])

  @Option(
    valueName: "dir", help: "A new folder, or one with only hidden files.", completion: .directory)
  var out: String?

  /// The released name of `--out`. In all other commands it selects a format.
  @Option(name: [.customShort("o"), .long], parsing: .unconditional, help: .hidden)
  var output: String?

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("l"), .long], valueName: "labels", help: "Only objects with these labels.")
  var selector: String?

  @Option(
    valueName: "glob",
    help: "Leave out files and folders with such a name or path; may be repeated.")
  var exclude: [String] = []

  @Flag(help: "Also write Secrets, in clear text.")
  var includeSecrets = false

  @Argument(
    help: "The folder, unless --out names it, and the kinds (default: every kind).",
    completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var folderArgument: String? { (out ?? output) == nil ? words.first : nil }
  var kindArguments: ArraySlice<String> { words.dropFirst(folderArgument == nil ? 0 : 1) }

  func folderName() throws(Failure) -> String {
    if let folderArgument { return folderArgument }
    guard let name = out ?? output else {
      throw .badArguments("export command needs a folder, as its first argument or with --out")
    }
    if let output, out != nil {
      throw .badArguments("export always writes YAML files: leave out -o \(output)")
    }
    if out == nil, ["yaml", "json", "name", "wide"].contains(name) {
      Output.writeError(
        "Warning: in export, -o names a folder, so the files go to ./\(name). To print objects,"
          + " use 'keelsonctl kube get KIND -o \(name)'\n")
    }
    return name
  }

  func run() async throws {
    let output = try folderName()
    try scope.check()
    let labels: LabelSelector?
    do throws(SelectionError) {
      labels = try selector.map { text throws(SelectionError) in try LabelSelector(ByteString(text))
      }
    } catch { throw Failure.badArguments(String(error.message)) }
    let source = try await source.open(global, or: manifests, in: scope.namespace)
    if includeSecrets, source.traits.masksSecrets {
      throw Failure.badArguments(
        "the history of the Kubernetes API masks Secrets: give --snapshot or --backup-target")
    }

    var report = ExportReport()
    let types = try types(in: await source.kinds(), &report)
    let folder = try ExportFolder(output)
    defer { folder.cleanUp() }
    var (hasReadObject, firstRefusal): (Bool, SourceFailure?) = (false, nil)
    var hasReadNamespaced = false
    for type in types {
      do {
        let completeness = try await source.forEach(scope.selection(of: type, in: source)) {
          hasReadObject = true
          hasReadNamespaced = hasReadNamespaced || type.isNamespaced
          try export($0, matching: labels, to: folder, &report)
        }
        if completeness.lacksUnreadable(in: source) { try completeness.require() }
        if case .partial(let lacking) = completeness {
          report.partialKinds[String(lacking), default: []].append(String(type.qualifiedName))
        }
      } catch let refusal as SourceFailure where refusal.status == 403 && kindArguments.isEmpty {
        // Even a namespace's admin may not list every kind.
        report.forbiddenKinds.append(String(type.qualifiedName))
        firstRefusal = firstRefusal ?? refusal
      } catch let refusal as SourceFailure { report.fail("\(type.qualifiedName): \(refusal)") }
    }

    if let firstRefusal, !hasReadObject { report.fail("no object can be read: \(firstRefusal)") }
    try report.checkComplete()

    let names = KnownNames(source)
    if !hasReadObject { try await names.requirePrefix() }
    if !hasReadNamespaced, types.contains(where: \.isNamespaced),
      let namespace = scope.namespace(in: source)
    {
      try await names.requirePresent(namespace: ByteString(namespace))
    }
    try folder.publish()
    report.print(for: output)
  }

  private func export(
    _ found: StoredObject, matching labels: LabelSelector?, to folder: ExportFolder,
    _ report: inout ExportReport
  ) throws {
    let type = found.type
    let location = ExportFolder.location(
      of: String(found.name), in: String(found.namespace ?? ""), type)
    if isExcluded(location) { return }
    let title = String(found.title) + (found.namespace.map { " in \($0)" } ?? "")
    let object: Value
    do { object = try Self.content(of: found) } catch {
      return report.fail("\(title): \(error.message)")
    }
    if labels?.matches(object) == false { return }
    guard let manifest = ManifestExport.manifest(of: object, type: type) else {
      let reason = ManifestExport.omission(of: object, type: type)
      return report.leaveOut(title, as: reason.map(String.init) ?? "")
    }
    try folder.write(
      String(ManifestExport.header + manifest.yaml), to: location, isSecret: type == .secrets)
    report.count += 1
  }

  /// Returns an object in a version that is served, so that its manifest can be applied.
  private static func content(of found: StoredObject) throws(Failure) -> Value {
    guard let object = found.stored.object else {
      throw Failure(.error, "it is \(found.stored.problem)")
    }
    if let issue = found.stored.issues.first { throw Failure(.error, "\(issue)") }
    let type = found.type
    let version = ResourceTable.groupAndVersion(object.string("apiVersion")).version
    guard type.isCustom, !type.isServed(version) else { return object }
    guard type.conversion == nil else {
      throw Failure(.error, "its version needs a conversion webhook: use --kubeconfig")
    }
    return object.with("apiVersion", .string(type.apiVersion(type.versions[0])))
  }

  private func types(in source: SourceKinds, _ report: inout ExportReport) throws(Failure)
    -> [ResourceType]
  {
    // A user who has forgotten the folder must not get every kind in a folder named after one.
    if let name = folderArgument,
      let first = name.prefix(while: { $0 != "/" }).split(separator: ",").first,
      first.first != ".",
      (try? KubeQuery([String(first)], command: "export", table: source.table)) != nil
    {
      throw .badArguments(
        "export command needs a folder before the kinds; for a folder named \(name), write ./\(name)"
      )
    }

    var types = source.table.types.filter { $0.isNamespaced || scope.allNamespaces }
    if kindArguments.isEmpty {
      for group in source.unavailableGroups where !isExcluded(["*.\(group.name)"]) {
        report.fail("*.\(group.name): \(group.reason)")
      }
    } else {
      let kinds = kindArguments.joined(separator: ",")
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
  var forbiddenKinds: [String] = []
  /// The kinds whose lists are incomplete, by what they lack.
  var partialKinds: [String: [String]] = [:]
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
    if !forbiddenKinds.isEmpty {
      let kinds = TerminalText.printable(forbiddenKinds.joined(separator: ", "))
      Output.writeError("left out (this user may not list them): all \(kinds)\n")
    }
    for (lacking, kinds) in partialKinds.sorted(by: { $0.key < $1.key }) {
      let text = "left out (\(lacking)): \(kinds.joined(separator: ", "))"
      Output.writeError(TerminalText.printable(text) + "\n")
    }
    for (reason, found) in omissions.sorted(by: { $0.key < $1.key }) {
      let titles = TerminalText.printable(found.titles.joined(separator: ", "))
      let rest = found.count > Self.titlesMax ? " and \(found.count - Self.titlesMax) more" : ""
      Output.writeError("left out (\(reason)): \(titles)\(rest)\n")
    }
    Output.write("\(counted(count, "object")) exported to \(path)\n")
  }
}
