internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import KeelsonClient
internal import ObjectClient
internal import ObjectPrinting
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

  @OptionGroup var encryption: EncryptionOptions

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
    let session = try Session(global)
    let store = try encryption.store(session.client)
    let objectReader = ObjectReader(store)
    let query = try await KubeQuery(words, command: "history", in: objectReader)
    guard query.isOne, let request = query.requests.first, let name = request.names.first else {
      throw Failure.badArguments("kube history command needs the kind and the name of one object")
    }
    let type = request.type
    let key = type.key(
      namespace: scope.namespace(of: type).map(ByteString.init), name: ByteString(name))
    var printer = VersionPrinter(
      style: style, type: type, keepsManagedFields: showManagedFields, now: WallClock.seconds)
    let history = ObjectHistory(client: session.client, key: store.stored(key))
    let compacted = try await history.each { version in
      var version = version
      version.record = store.keys.readable(version.record)
      printer.print(version, writtenAt: try await history.seconds(of: version.revision))
    }
    printer.finish()
    if printer.count == 0 {
      throw Failure(
        .error,
        "\(type.qualifiedName) \"\(name)\" not found"
          + (compacted.map {
            ", and no trace of it after revision \($0), up to which history is compacted"
          }
            ?? ""))
    }
    if let compacted {
      Output.writeError("earlier versions are compacted: history begins at revision \(compacted)\n")
    }
  }
}

struct ObjectVersion {
  enum Change: String {
    /// The version was written before the last compaction.
    case existing
    case created, modified, deleted
  }

  var change: Change
  var revision: Revision
  /// The number of writes since the object was created; 0 for a deletion.
  var number: Int64
  /// The stored record; its value is empty for a deletion.
  var record: StoredRecord
}

/// Reads the versions of a key: the one at the last compaction, and then the later ones through a watch.
struct ObjectHistory {
  let client: StoreClient
  let key: Bytes

  /// Calls `body` with each version, oldest first, up to the one that is current when the call starts.
  /// - Returns: the revision up to which history is compacted; nil if nothing is missing.
  func each(_ body: (ObjectVersion) async throws -> Void) async throws -> Revision? {
    let now = try await client.range(RangeRequest(.key(key)))
    let current = now.records.first
    do {
      try await follow(from: Revision(1), to: now.header.revision, current, body)
      return nil
    } catch let error as KeelsonError where error.code == .compacted {
      let compacted = error.compactRevision
      if let base = try await client.get(key, revision: compacted) {
        try await body(
          ObjectVersion(
            change: .existing, revision: base.modRevision, number: base.version,
            record: StoredRecord(base)))
        if base.modRevision == current?.modRevision { return base.version > 1 ? compacted : nil }
      }
      try await follow(from: compacted.next, to: now.header.revision, current, body)
      return compacted
    }
  }

  /// Returns the Unix time at which a revision was written; nil if the store has no record of it.
  func seconds(of revision: Revision) async throws(KeelsonError) -> Int64? {
    do throws(KeelsonError) { return try await client.time(of: revision)?.components.seconds } catch
    {
      if error.code == .unimplemented { return nil }
      throw error
    }
  }

  private func follow(
    from revision: Revision, to last: Revision, _ current: KeyValue?,
    _ body: (ObjectVersion) async throws -> Void
  ) async throws {
    if revision > last { return }
    var request = WatchRequest(.key(key), startRevision: revision)
    request.announcesCreation = true
    let watch = client.watch(request)
    for try await response in watch {
      // For a deleted object, only a progress notification shows that no more events follow.
      if response.isCreation, current == nil { await watch.requestProgress() }
      if response.isProgress, response.header.revision >= last, current == nil { return }
      for event in response.events {
        let record = event.record
        if record.modRevision > last { return }
        let change: ObjectVersion.Change =
          event.kind == .delete ? .deleted : record.version == 1 ? .created : .modified
        try await body(
          ObjectVersion(
            change: change, revision: record.modRevision, number: record.version,
            record: StoredRecord(record)))
        if let current, record.modRevision >= current.modRevision { return }
      }
    }
  }
}

/// Prints an object's versions in order.
private struct VersionPrinter {
  let style: KubeHistory.Style
  let type: ResourceType
  let keepsManagedFields: Bool
  let now: Int64
  private(set) var count = 0
  private var before: (text: String, revision: Revision)?
  private var rows: [[String]] = []

  init(style: KubeHistory.Style, type: ResourceType, keepsManagedFields: Bool, now: Int64) {
    self.style = style
    self.type = type
    self.keepsManagedFields = keepsManagedFields
    self.now = now
  }

  mutating func print(_ version: ObjectVersion, writtenAt seconds: Int64?) {
    count += 1
    let object = version.change == .deleted ? nil : StoredObject(version.record, type: type)
    let time =
      seconds.map(Timestamp.text) ?? object?.stored.object?.changeTime(isFirst: version.number == 1)
    var text = ""
    if let object {
      text =
        object.stored.object.map(yaml) ?? "(\(object.stored.name), \(object.byteCount) bytes)\n"
    }
    switch style {
    case .table:
      rows.append([
        version.revision.description, version.number == 0 ? "-" : String(version.number),
        version.change.rawValue, String(time ?? "<unknown>"), String(version.record.value.count),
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
