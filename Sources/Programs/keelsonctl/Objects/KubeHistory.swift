internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import ObjectClient
internal import ObjectPrinting
internal import ObjectSources
internal import Primitives
internal import Serialization

struct KubeHistory: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Shows how an object has changed.",
    usage: "keelsonctl kube history [options] <kind> <name> | <kind>/<name>",
    discussion: """
      The command shows all versions since the last compaction, the oldest first, and what \
      changed between them. This also works for deleted objects. The times are the leader's. \
      If the store has none, as etcd, they come from the object's metadata.

      Example:
        keelsonctl kube history deployment web -n shop
        keelsonctl kube history deploy/web -o table
        keelsonctl kube get deploy/web -o yaml --revision 1200
      """)

  enum Style: String, ExpressibleByArgument, CaseIterable {
    case diff, table, yaml
  }

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("o"), .long], parsing: .unconditional,
    help: ArgumentHelp(
      "diff, table, or yaml for each version in full (default: diff).", valueName: "format"),
    completion: .list(Style.allCases.map(\.rawValue)))
  var output: String?

  @Flag(help: "Also show metadata.managedFields.")
  var showManagedFields = false

  @Argument(help: "A kind and a name.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let style = Style(rawValue: output ?? "diff") else {
      throw Failure(
        .badFeature, "unsupported output format \"\(output ?? "")\": there are diff, table, yaml")
    }
    try scope.check()
    if scope.allNamespaces {
      throw Failure.badArguments("names cannot be combined with --all-namespaces")
    }
    let source = try await source.open(global)
    let query = try await KubeQuery(words, command: "history", in: source)
    guard query.isOne, let request = query.requests.first, let name = request.names.first else {
      throw Failure.badArguments("kube history command needs the kind and the name of one object")
    }
    let type = request.type
    let object = ObjectReference(
      type, namespace: scope.namespace(in: source).map(ByteString.init), name: ByteString(name))
    var printer = VersionPrinter(style: style, keepsManagedFields: showManagedFields)
    var isComplete = false
    let compacted = try await source.versions(of: object) { version in
      isComplete = printer.count == 0 && version.change == .existing && version.number == 1
      printer.print(version)
    }
    printer.finish()
    if printer.count == 0 {
      let limit =
        ", and no trace of it after revision \(compacted), up to which history is compacted"
      throw Failure(
        .error, "\(type.qualifiedName) \"\(name)\" not found" + (compacted == .zero ? "" : limit))
    }
    if compacted != .zero, !isComplete {
      Output.writeError("earlier versions are compacted: history begins at revision \(compacted)\n")
    }
  }
}

/// Prints an object's versions in order.
private struct VersionPrinter {
  let style: KubeHistory.Style
  let keepsManagedFields: Bool
  private(set) var count = 0
  private var before: (text: String, revision: Revision)?
  private var rows: [[String]] = []

  init(style: KubeHistory.Style, keepsManagedFields: Bool) {
    (self.style, self.keepsManagedFields) = (style, keepsManagedFields)
  }

  mutating func print(_ version: ObjectVersion) {
    count += 1
    let object = version.object
    let time =
      version.seconds.map(Timestamp.text)
      ?? object?.stored.object?.changeTime(isFirst: version.number == 1)
    var text = ""
    if let object {
      text =
        object.stored.object.map(yaml) ?? "(\(object.stored.name), \(object.byteCount) bytes)\n"
    }
    switch style {
    case .table:
      rows.append([
        version.revision.description, version.number == 0 ? "-" : String(version.number),
        version.change.rawValue, String(time ?? "<unknown>"), String(object?.byteCount ?? 0),
      ])
    case .yaml:
      Output.write("\(count > 1 ? "---\n" : "")# \(title(version, time.map(String.init)))\n\(text)")
    case .diff:
      Output.write("\(count > 1 ? "\n" : "")\(title(version, time.map(String.init)))\n")
      if let before, version.change != .deleted {
        let difference = LineDiff.unified(
          ByteString(before.text), ByteString(text), oldName: "revision \(before.revision)",
          newName: "revision \(version.revision)")
        Output.write(difference.isEmpty ? "(no difference that is shown)\n" : difference)
      }
    }
    before = version.change == .deleted ? nil : (text, version.revision)
  }

  func finish() {
    guard style == .table, count > 0 else { return }
    var layout = TableText(["REVISION", "VERSION", "CHANGE", "TIME", "BYTES"])
    Output.write(layout.lines(rows.map { $0.map(ByteString.init) }, withTitles: true))
  }

  private func title(_ version: ObjectVersion, _ time: String?) -> String {
    "revision \(version.revision) \(version.change.rawValue)"
      + (version.number > 0 ? ", version \(version.number)" : "")
      + (time.map { ", \(TerminalText.printable($0))" } ?? "")
  }

  /// Formats the object without its resourceVersion, which differs in every version.
  private func yaml(_ value: Value) -> String {
    var value = keepsManagedFields ? value : value.withoutManagedFields
    if case .object(var object) = value, case .object(var metadata)? = object["metadata"] {
      metadata["resourceVersion"] = nil
      object["metadata"] = .object(metadata)
      value = .object(object)
    }
    return String(value.yaml)
  }
}
