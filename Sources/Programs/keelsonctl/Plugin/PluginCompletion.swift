internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The program under the name `kubectl_complete-keelson`, which kubectl runs to complete a command line.
struct PluginCompletion {
  /// The words before the cursor, without kubectl's flags.
  private var words: [String]
  private let current: String
  /// The flag whose value is being completed, if any.
  private var flag: String?
  private var selection = KubeconfigSelection()

  /// Prints one candidate to a line, and then Cobra's directive: 0 to complete file names, 4 not to.
  static func run(_ arguments: [String]) async {
    let completion = PluginCompletion(arguments)
    let candidates = try? await completion.candidates()
    let matching = (candidates ?? []).filter { $0.hasPrefix(completion.current) }
    Output.write(matching.map { $0 + "\n" }.joined() + (candidates == nil ? ":0\n" : ":4\n"))
  }

  init(_ arguments: [String]) {
    (words, current) = (arguments.dropLast(), arguments.last ?? "")
    if let last = words.last, last.hasPrefix("-"), !last.contains("=") {
      let name =
        last.count == 2 ? FlagTable.longName(last.last!, behind: "kube") : String(last.dropFirst(2))
      let takesValue = ["user", "cluster"].contains(name) || !FlagTable.isSwitch(name ?? "")
      if takesValue { (flag, words) = (name, words.dropLast()) }
    }
    selection = (try? KubectlFlags(removingFrom: &words))?.selection ?? selection
    words =
      (try? ArgumentNormalizer.normalized(["kube"] + words).dropFirst()).map(Array.init) ?? words
    (selection.path, selection.context) = (value(of: "kubeconfig"), value(of: "context"))
    selection.namespace = value(of: "namespace")
  }

  private func value(of flag: String) -> String? {
    words.last { $0.hasPrefix("--\(flag)=") }.map { String($0.dropFirst(flag.count + 3)) }
  }

  /// Returns nil for file names.
  func candidates() async throws -> [String]? {
    let positional = words.filter { !$0.hasPrefix("-") }
    if let flag, ["context", "cluster", "user"].contains(flag) {
      return try KubeconfigFiles(selection.path).names(of: flag)
    }
    if flag == "namespace" { return await names(of: "namespaces") }
    guard var command = positional.first.flatMap(ObjectCommands.named) else {
      return flag == nil ? ObjectCommands.all.map { $0._commandName } : nil
    }

    let subcommands = command.configuration.subcommands
    if let named = subcommands.first(where: { $0._commandName == positional.dropFirst().first }) {
      command = named
    } else if !subcommands.isEmpty {
      return subcommands.map { $0._commandName }
    }

    let arguments = try Value(json: Bytes(command._dumpHelp().utf8)).list("command", "arguments")
    func longName(_ argument: Value) -> String? {
      argument.list("names").first { $0["kind"] == "long" }.map { String($0.string("name")) }
    }
    if let flag {
      let kind = arguments.first { longName($0) == flag }?["completionKind"]
      if kind == nil, !KubectlFlags.names.contains(flag) { return [] }
      return kind?["list"].map { $0.list("values").compactMap(\.string).map(String.init) }
    }
    if current.hasPrefix("-") {
      let own = arguments.filter { $0["shouldDisplay"] != false }.compactMap(longName).filter {
        !FlagTable.isGlobal("--" + $0)
      }
      return (own + KubectlFlags.names).map { "--" + $0 }
    }
    return await objects(of: command, after: Array(positional.dropFirst()))
  }

  private func objects(of command: any ParsableCommand.Type, after given: [String]) async
    -> [String]?
  {
    let kinds = ResourceTable.kubernetes.types.map { String($0.plural) }
    switch command._commandName {
    case "validate", "diff", "apply", "check-access", "encode": return nil
    case "export": return kinds
    case "who-can":
      return given.isEmpty
        ? ["read", "get", "list", "watch", "create", "update", "patch", "delete"] : kinds
    case "get", "describe", "history", "recover":
      if let slash = current.firstIndex(of: "/") {
        return await names(of: String(current[..<slash])).map { current[...slash] + $0 }
      }
      guard let kind = given.first, !kind.contains("/") else { return kinds }
      return await names(of: kind)
    default: return []
    }
  }

  /// Asks the server, briefly. Any failure leaves no candidates.
  private func names(of kind: String) async -> [String] {
    guard let access = try? KubernetesAccess(selection) else { return [] }
    let source = APISource(APIClient(access, timeoutSeconds: 3))
    guard let type = try? await source.type(named: ByteString(kind)) else { return [] }
    var names: [String] = []
    // Some suggestions are better than none, and a shell has no place for a warning.
    _ = try? await source.forEach(ObjectSelection(type, in: ByteString(source.traits.namespace))) {
      names.append(String($0.name))
    }
    return names
  }
}
