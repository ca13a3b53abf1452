internal import ArgumentParser
internal import KeelsonObjectQueries

struct KubeWhoCan: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "who-can",
    abstract: "Lists everyone who is authorized for an action, and why.",
    usage: "\(Invocation.kube) who-can [options] <verb> <resource>[/<name>] | <path>",
    discussion: """
      Besides the subjects of bindings, it lists system:masters, kubelets, and the clients of the \
      etcd API that can use the object's key. The verb read stands for get, list and watch. With -A, \
      the RoleBindings of all namespaces count too.
      """,
    examples: [
      "\(Invocation.kube) who-can read secrets/database -n shop --indirect",
      "\(Invocation.kube) who-can create pods/exec -A --at 2h",
    ])

  @OptionGroup var scope: NamespaceOptions

  @Option(valueName: "part", help: "The subresource, such as log or scale.")
  var subresource: String?

  @Flag(help: "Also list those who can obtain the right, with their steps.")
  var indirect = false

  @Argument(help: "A verb, and a resource or a path.")
  var words: [String] = []

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard words.count == 2, !words.contains("") else {
      throw Failure.badArguments("who-can command requires a verb, and a resource or a path")
    }
    let target = try await review.target(global, namespace: scope.namespace)
    let namespace = scope.namespace(in: target.source) ?? ""
    review.print(
      try await target.whoCan(
        words[0], words[1], subresource: subresource ?? "", namespace: namespace,
        isIndirect: indirect, namesNamespace: scope.namespace == nil))
  }
}
