internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives

struct KubeExplain: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explain",
    abstract: "Shows the fields of a kind, with their types.",
    usage: "\(Invocation.kube) explain [options] <kind>[.<field>[.<field> ...]]",
    discussion: """
      It also shows required fields, allowed values, default values, and the keys by which lists \
      are merged. The fields that are used most have a description. For Kubernetes' own kinds it \
      needs no server.
      """,
    examples: [
      "\(Invocation.kube) explain pod.spec.containers",
      "\(Invocation.kube) explain hpa --api-version autoscaling/v1 --recursive",
    ])

  @Flag(name: [.customShort("R"), .long], help: "Also show the fields inside fields.")
  var recursive = false

  @Option(valueName: "group/version", help: "The version of the kind, such as apps/v1.")
  var apiVersion: String?

  @Argument(help: "A kind, and names of fields.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 1, or: "explain command needs one kind, such as pods.spec")
    var table = ResourceTable.kubernetes
    var found = Self.split(words[0], table)
    if found == nil {
      table = try await source.open(global).kinds().table
      found = Self.split(words[0], table)
    }
    guard let (type, path) = found else {
      let kind = words[0].split(separator: ".").first.map(String.init) ?? words[0]
      throw Failure.unknownKind(kind, in: table)
    }
    do throws(SelectionError) {
      let explanation = try FieldExplanation(
        type, apiVersion: apiVersion.map(ByteString.init), path: path.map(ByteString.init),
        schema: table.schema)
      Output.write(explanation.text(isRecursive: recursive))
    } catch {
      throw Failure(.error, error.message)
    }
  }

  /// Splits a word into the longest prefix that is a resource name, and a field path. Group names contain dots too.
  private static func split(
    _ word: String, _ table: ResourceTable
  ) -> (ResourceType, [String])? {
    let parts = word.split(separator: ".").map(String.init)
    for count in stride(from: parts.count, to: 0, by: -1) {
      if let type = table.type(named: ByteString(parts[..<count].joined(separator: "."))) {
        return (type, Array(parts[count...]))
      }
    }
    return nil
  }
}
