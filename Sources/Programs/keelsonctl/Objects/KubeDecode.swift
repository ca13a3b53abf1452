internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonSnapshotInput
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeDecode: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "decode",
    abstract: "Converts stored objects to YAML or JSON.",
    usage: """
      keelsonctl kube decode [options] [<key>] < value
             keelsonctl kube decode [options] --snapshot <file> <key>
      """,
    discussion: """
      Without a key, the command reads one value from standard input, as etcdctl prints it. With \
      a key, it reads from the store, or with --snapshot from a snapshot file of Keelson or etcd. \
      With --prefix, it reads all objects whose keys begin with the key.

      The object is shown as it is stored, in the same version. Data that cannot be converted is \
      reported on standard error, such as fields of a newer Kubernetes or encrypted values. If a \
      value is not an object, the exit code is 1.
      """,
    examples: [
      "keelsonctl kube decode /registry/pods/default/web",
      "keelsonctl kube decode --prefix /registry/secrets/ --snapshot backup.db",
      "etcdctl get KEY --print-value-only | keelsonctl kube decode",
    ])

  enum Format: String {
    case yaml, json
  }

  @Option(
    name: [.customShort("o"), .long], valueName: "format", help: "yaml or json (default: yaml).")
  var output: String?

  @Option(
    valueName: "file", help: "Read this snapshot file instead of a store.", completion: .file())
  var snapshot: String?

  @Flag(help: "Accept a file whose hash is wrong.")
  var skipHashCheck = false

  @Flag(help: "All objects whose keys begin with the key.")
  var prefix = false

  @OptionGroup var state: MomentOptions

  @Argument(help: ArgumentHelp("The key.", valueName: "key"))
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let format = Format(rawValue: output ?? "yaml") else {
      throw Failure(.badFeature, "kube decode prints yaml or json, not \"\(output ?? "")\"")
    }
    guard words.count <= 1 else {
      throw Failure.badArguments("kube decode command takes one key")
    }
    let moment = try moment()
    let keys = try encryption.keys()
    guard let key = words.first.map(ArgumentText.bytes) else {
      guard snapshot == nil, !prefix, moment == nil else {
        throw Failure.badArguments("--snapshot, --prefix, --at and --revision need a key")
      }
      return try show([StoredPair(input: try Input.readAll(), keys)], format, isOne: true)
    }
    guard !key.isEmpty || prefix else { throw Failure.badArguments("the key is empty") }
    let pairs: [StoredPair]
    if let snapshot {
      pairs = try StoredPair.find(
        key, isPrefix: prefix, revision: Revision(state.revision ?? 0),
        in: SnapshotInput(argument: snapshot, .init(skipsHashCheck: skipHashCheck))
      )
    } else {
      let store = KeelsonStore(try await Session.ofObjects(global).client, .none)
      let revision = try await revision(at: moment, in: store)
      pairs = try await StoredPair.find(key, isPrefix: prefix, revision: revision, in: store)
    }
    guard !pairs.isEmpty else {
      let place = snapshot.map { "\($0) holds" } ?? "the store holds"
      throw Failure(
        .error, "\(place) no key \(prefix ? "that begins with " : "")\(words[0])")
    }
    let readable = pairs.map { StoredPair(key: $0.key, value: keys.readable($0.value, at: $0.key)) }
    try show(readable, format, isOne: !prefix)
  }

  /// Returns nil for the newest state, which revision 0 also means, as in etcdctl.
  private func moment() throws(Failure) -> PastMoment? {
    if let name = state.backupName {
      throw .badArguments(
        "kube decode reads no backup target: run 'keelsonctl backup export --at \(name) FILE',"
          + " and give that file with --snapshot")
    }
    if snapshot != nil, state.at != nil {
      throw .badArguments("a snapshot has no times: use --revision")
    }
    return state.revision == 0 && state.at == nil ? nil : try state.moment()
  }

  private func revision(at moment: PastMoment?, in store: KeelsonStore) async throws -> Revision {
    guard case .time? = moment else { return Revision(state.revision ?? 0) }
    return try await StoreSource.etcd(store, at: moment).revision
  }

  private func show(_ pairs: [StoredPair], _ format: Format, isOne: Bool) throws(Failure) {
    var objects: [Value] = []
    var failures = 0
    for pair in pairs {
      do throws(CodecError) {
        let decoded = try ObjectCodec.decode(pair.value)
        for issue in decoded.issues { Output.writeError("\(pair.title(": "))\(issue)\n") }
        if format == .yaml {
          if !isOne { Output.write("---\n# \(TerminalText.printable(pair.name))\n") }
          Output.write(decoded.value.yaml)
        } else {
          objects.append(decoded.value)
        }
      } catch {
        failures += 1
        if isOne { throw Failure(.error, "\(pair.title(": "))\(error)") }
        Output.writeError("\(pair.title(": "))\(error)\n")
      }
    }
    if format == .json {
      let whole =
        isOne
        ? objects[0]
        : .object(["apiVersion": "v1", "kind": "List", "items": .array(objects)])
      Output.write(whole.indentedJSON + [0x0a])
    }
    if failures > 0 {
      throw Failure(.error, "\(failures) of \(pairs.count) values cannot be shown")
    }
  }
}
