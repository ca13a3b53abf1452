internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonKubernetesConnection
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The program under the name `kubectl_complete-keelson`, which kubectl runs to complete a command line.
struct PluginCompletion {
  /// The words before the cursor.
  private let arguments: ArgumentList
  private let current: String
  private var selection: KubeconfigSelection

  /// Prints one candidate to a line, and then Cobra's directive: 0 to complete file names, 4 not to.
  static func run(_ arguments: [String]) async {
    let completion = PluginCompletion(arguments)
    let candidates = try? await completion.candidates()
    let matching = (candidates ?? []).filter { $0.hasPrefix(completion.current) }
    Output.write(matching.map { $0 + "\n" }.joined() + (candidates == nil ? ":0\n" : ":4\n"))
  }

  init(_ words: [String]) {
    arguments = ArgumentList(words.dropLast(), below: .plugin)
    current = words.last ?? ""

    // kubectl's flags are incomplete while the user types the value of one.
    let before = ArgumentList(words.dropLast(2), below: .plugin)
    let flags = (try? KubectlFlags(arguments)) ?? (try? KubectlFlags(before))
    selection = flags?.selection ?? KubeconfigSelection()
    selection.path = value(of: "--kubeconfig")
    selection.context = value(of: "--context")
    selection.namespace = value(of: "--namespace", "-n")
  }

  /// Flags are matched by their spelling, because they may precede a command that is still missing.
  private func value(of spellings: String...) -> String? {
    arguments.flags.last { spellings.contains($0.spelling) }?.value
  }

  /// The flag whose value is being completed, if any.
  private var flag: GivenFlag? {
    guard case .flag(let last)? = arguments.elements.last else { return nil }
    return last.value == nil && last.declared?.isBoolean != true ? last : nil
  }

  /// Returns nil for file names.
  func candidates() async throws -> [String]? {
    if let flag { return try await values(of: flag) }

    let path = arguments.path
    if path.isGroup { return path.children.compactMap(\.names.last) }
    if current.hasPrefix("-") {
      return arguments.declaration.flags.filter(\.isShown).map { "--" + $0.name }
    }
    return await objects(of: path.command, after: arguments.words)
  }

  private func values(of flag: GivenFlag) async throws -> [String]? {
    switch flag.spelling {
    case "--context", "--cluster", "--user":
      return try KubeconfigFiles(selection.path).names(of: String(flag.spelling.dropFirst(2)))
    case "--namespace", "-n": return await names(of: "namespaces")
    default:
      guard let declared = flag.declared else { return arguments.path.isGroup ? nil : [] }
      return declared.scope == .kubectl ? nil : declared.candidates
    }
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
