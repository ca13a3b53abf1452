internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

struct KubeDescribe: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "describe",
    abstract: "Shows objects in detail, with the events about them.",
    usage: "\(Invocation.kube) describe [options] <kind>[,<kind>] [<name> ...] | <kind>/<name> ...",
    discussion: """
      If no object has exactly this name, the command describes all objects whose names begin \
      with it. For secrets it shows only how long the values are.
      """,
    examples: [
      "\(Invocation.kube) describe pod web-0 -n shop",
      "\(Invocation.kube) describe nodes -l node-role.kubernetes.io/worker",
    ])

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Flag(inversion: .prefixedNo, help: "Show the events about each object.")
  var showEvents = true

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let filter = try selectors.filter()
    try scope.check()
    let source = try await source.open(global, or: manifests, in: scope.namespace)
    let query = try await KubeQuery(words, command: "describe", in: source)
    if !filter.isEmpty, query.hasNames {
      throw Failure.badArguments("names cannot be combined with selectors")
    }
    if scope.allNamespaces, query.hasNames {
      throw Failure.badArguments("names cannot be combined with --all-namespaces")
    }
    var count = 0
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func describe(_ object: StoredObject) async throws {
      let events = showEvents ? try await source.events(about: object) : []
      var description = ObjectDescription(now: WallClock.seconds)
      Output.write((count > 0 ? "\n\n" : "") + description.describe(object, events: events))
      count += 1
    }

    var missing: [String] = []
    for request in query.requests {
      try filter.check(request.type, query.table.schema)
      let all = scope.selection(of: request.type, in: source)
      if request.names.isEmpty {
        let completeness = try await source.forEach(all) {
          if filter.matches($0) { try await describe($0) }
        }
        if completeness.lacksUnreadable(in: source) { try completeness.require() }
        completeness.warn(about: request.type.qualifiedName)
      }
      for name in request.names {
        let before = count
        try await source.forEach(
          scope.selection(of: request.type, named: name, in: source), describe
        ).require()
        if count > before { continue }
        try await source.forEach(all) {
          if $0.name.hasPrefix(ByteString(name)) { try await describe($0) }
        }.warn(about: request.type.qualifiedName)
        if count == before { missing.append("\(request.type.qualifiedName) \"\(name)\" not found") }
      }
    }
    guard missing.isEmpty else {
      throw Failure(.error, missing.joined(separator: "\n"), advice: .missingObject())
    }
    if count == 0 { Output.writeError("No resources found\n") }
  }
}
