internal import APIMachinery
internal import ArgumentParser
internal import Authorization
internal import Manifests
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
    let request = try await request(words[1], words[2], store)
    let requester = requester(words[0])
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

  /// Returns the user with the groups that the API server would add.
  private func requester(_ name: String) -> UserInfo {
    let parts = name.split(separator: ":", omittingEmptySubsequences: false)
    let isAccount = parts.count == 4 && parts[0] == "system" && parts[1] == "serviceaccount"
    let own = isAccount ? ["system:serviceaccounts", "system:serviceaccounts:\(parts[2])"] : []
    return UserInfo(name, groups: group + own)
  }

  private func request(
    _ verb: String, _ target: String, _ store: KeelsonStore
  ) async throws(Failure) -> AuthorizationAttributes {
    if target.hasPrefix("/") {
      guard subresource == nil else {
        throw .badArguments("--subresource is for resources, and \(target) is a path")
      }
      return AuthorizationAttributes(verb, path: target)
    }
    let parts = target.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let word = String(parts[0])
    let name = parts.count > 1 ? String(parts[1]) : ""
    if let type = try await type(word, store) {
      let isNamespace = type.isA(.namespaces)
      return AuthorizationAttributes(
        verb, type.plural, subresource: subresource ?? "", apiGroup: type.group, name: name,
        namespace: isNamespace ? name : scope.namespace(of: type) ?? "")
    }
    if word != "*" {
      Output.writeError("Warning: the store knows no kind \"\(TerminalText.printable(word))\"\n")
    }
    let words = word.split(separator: ".", maxSplits: 1).map(String.init)
    return AuthorizationAttributes(
      verb, words.first ?? word, subresource: subresource ?? "",
      apiGroup: words.count > 1 ? words[1] : "", name: name,
      namespace: scope.allNamespaces ? "" : scope.namespace ?? "default")
  }

  /// Resolves a resource name. CRDs are only read if no built-in resource matches.
  private func type(
    _ word: String, _ store: KeelsonStore
  ) async throws(Failure) -> ResourceType? {
    if word == "*" { return nil }
    if let type = ResourceTable.kubernetes.type(named: word) { return type }
    let table = try await mappingFailure { () async throws(StoreFailure) in
      try await ObjectReader(store).table()
    }
    return table.type(named: word)
  }

  /// Builds an authorization index, such as that of RBAC, from the store at one revision.
  private static func index<Index: ObjectIndex>(
    _: Index.Type, of store: KeelsonStore
  ) async throws(StoreFailure) -> Index {
    var index = Index()
    var revision = Revision.zero
    for type in Index.types {
      let prefix = type.prefix()
      var next: Bytes? = prefix
      while let key = next {
        let page = try await store.records(
          prefix: prefix, from: key, limit: ObjectReader<KeelsonStore>.pageRecords,
          revision: revision)
        revision = page.revision
        for record in page.records { index.update(record.key, record.value) }
        next = page.hasMore ? page.records.last.map { $0.key + [0] } : nil
      }
    }
    return index
  }
}
