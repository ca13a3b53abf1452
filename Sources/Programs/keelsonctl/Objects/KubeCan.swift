internal import APIMachinery
internal import ArgumentParser
internal import Authorization
internal import ObjectPrinting
internal import Primitives
internal import Serialization

struct KubeCan: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "can",
    abstract: "Checks whether a user of the Kubernetes API is authorized for an action, and why.",
    usage: "keelsonctl kube can [options] <user> <verb> <resource>[/<name>] | <path>",
    discussion: """
      The command evaluates RBAC and the Node authorizer, as the Kubernetes API does. The command \
      shows what allows the request, or says what is missing. The exit code is 0 for yes and 1 for \
      no, as in 'kubectl auth can-i'.

      Example:
        keelsonctl kube can ann create deployments -n shop
        keelsonctl kube can bob get pods/web --subresource log --group staff
        keelsonctl kube can system:serviceaccount:shop:backup list secrets -A
        keelsonctl kube can eve get /metrics
        keelsonctl kube can system:node:n1 get secrets/a -n shop --group system:nodes
      """)

  @OptionGroup var scope: NamespaceOptions

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp("A group that the user is in; may be repeated.", valueName: "name"))
  var group: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The subresource, such as log or scale.", valueName: "part"))
  var subresource: String?

  @Argument(help: "A user, a verb, and a resource or a path.")
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard words.count == 3, words.allSatisfy({ !$0.isEmpty }) else {
      throw Failure.badArguments(
        "kube can command requires a user, a verb, and a resource or a path")
    }
    try scope.check()
    let session = try Session(global)
    let store = try encryption.store(session.client)
    let (request, _, warning) = try await ReviewTarget(store).request(
      words[1], words[2], subresource: subresource ?? "",
      namespace: scope.allNamespaces ? "" : scope.namespace ?? "default")
    if let warning { Output.writeError("Warning: \(TerminalText.printable(warning))\n") }
    let requester = AccessSubject(ByteString(words[0])).user(in: group.map(ByteString.init))
    let (roles, nodes) = try await mappingFailure { () async throws(StoreFailure) in
      (
        try await Self.index(RBACIndex.self, of: store),
        requester.node == nil ? NodeIndex() : try await Self.index(NodeIndex.self, of: store)
      )
    }
    let explanation = AccessExplanation(request, by: requester, roles, nodes)
    let lines = explanation.lines.map { TerminalText.printable($0) + "\n" }
    Output.write((explanation.isAllowed ? "yes\n" : "no\n") + lines.joined())
    if !explanation.isAllowed { throw Failure(.error, "") }
  }

  /// Builds an authorization index, such as that of RBAC, from the store at one revision.
  private static func index<Index: ObjectIndex>(
    _: Index.Type, of store: KeelsonStore
  ) async throws(StoreFailure) -> Index {
    var index = Index()
    var revision = Revision.zero
    for type in Index.types {
      revision = try await store.forEach(below: type.prefix(), at: revision) {
        index.update($0.key, $0.value)
      }
    }
    return index
  }
}
