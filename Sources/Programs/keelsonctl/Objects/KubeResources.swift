internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives

struct KubeResources: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "api-resources",
    abstract: "Lists the resource types, including custom resources.",
    usage: "\(Invocation.kube) api-resources [options]",
    discussion: """
      Kinds that are never stored, such as TokenReview, are left out.
      """,
    examples: [
      "\(Invocation.kube) api-resources --namespaced --api-group apps -o wide",
      "\(Invocation.kube) api-resources --verbs list,watch -o name",
    ])

  @Option(
    name: [.customShort("o"), .long], valueName: "format", help: "table, wide or name.",
    completion: .list(["table", "wide", "name"]))
  var output = "table"

  @Flag(
    inversion: .prefixedNo, help: "Only namespaced kinds, or only cluster-scoped kinds.")
  var namespaced: Bool?

  @Option(valueName: "group", help: "Only kinds of this group; '' is the core group.")
  var apiGroup: String?

  @Option(valueName: "verbs", help: "Only kinds that have all these verbs.")
  var verbs: String?

  @Option(valueName: "categories", help: "Only kinds that are in all these categories.")
  var categories: String?

  @Option(
    valueName: "column", help: "Sort by name or kind. Without this flag: by group and name.",
    completion: .list(["name", "kind"]))
  var sortBy: String?

  @Flag(help: "Do not print headers.")
  var noHeaders = false

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "api-resources command accepts no arguments")
    guard ["table", "wide", "name"].contains(output) else {
      throw Failure(
        .badFeature, "unsupported output format \"\(output)\": there are table, wide, name")
    }
    guard sortBy.map({ ["name", "kind"].contains($0) }) ?? true else {
      throw Failure.badArguments("--sort-by takes name or kind")
    }
    let kinds = try await source.open(global, or: manifests).kinds()
    kinds.completeness.warn(about: "resources")
    let table = kinds.table
    let types = ordered(table.types.filter(matches))
    if output == "name" {
      Output.write(types.map { TerminalText.printable($0.qualifiedName) + "\n" }.joined())
      return
    }
    let isWide = output == "wide"
    var layout = TableText(
      ["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND"]
        + (isWide ? ["VERBS", "CATEGORIES"] : []))
    let rows = types.map { type in
      let row = [
        type.plural, type.shortNames.joined(separator: ","), type.apiVersion(type.versions[0]),
        ByteString(type.isNamespaced), type.kind,
      ]
      let rest = [type.verbs.joined(separator: ","), type.categories.joined(separator: ",")]
      return (row + (isWide ? rest : [])).map(TerminalText.printable)
    }
    Output.write(layout.lines(rows, withTitles: !noHeaders))
  }

  private func matches(_ type: ResourceType) -> Bool {
    func has(_ wanted: String?, _ present: [String]) -> Bool {
      (wanted ?? "").split(separator: ",").allSatisfy { present.contains(String($0)) }
    }
    return namespaced.map { $0 == type.isNamespaced } ?? true
      && apiGroup.map { ByteString($0) == type.group } ?? true
      && has(verbs, type.verbs.map(String.init))
      && has(categories, type.categories.map(String.init))
  }

  private func ordered(_ types: [ResourceType]) -> [ResourceType] {
    types.sorted {
      switch sortBy {
      case "name": ($0.plural, $0.group) < ($1.plural, $1.group)
      case "kind": ($0.kind, $0.group) < ($1.kind, $1.group)
      default: ($0.group, $0.plural) < ($1.group, $1.plural)
      }
    }
  }
}
