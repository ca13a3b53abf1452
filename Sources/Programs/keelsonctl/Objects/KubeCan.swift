internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives

struct KubeCan: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "can",
    abstract: "Checks whether a user of the Kubernetes API is authorized for an action, and why.",
    usage: "\(Invocation.kube) can [options] <user> <verb> <resource>[/<name>] | <path>",
    discussion: """
      The command evaluates RBAC and the Node authorizer, as the Kubernetes API does. The command \
      shows what allows the request, or says what is missing. The exit code is 0 for yes and 1 for \
      no, as in 'kubectl auth can-i'.
      """,
    etcdAPINote: """
      With the etcd API, the user's groups are by default those of the valid certificates that \
      'kube users' lists. The Kubernetes API does not show those, so there the command says \
      unknown in place of no, unless you give --group.
      """,
    examples: [
      "\(Invocation.kube) can ann create deployments -n shop",
      "\(Invocation.kube) can bob get pods/web --subresource log --group staff",
      "\(Invocation.kube) can system:serviceaccount:shop:backup list secrets -A",
      "\(Invocation.kube) can eve get /metrics",
      "\(Invocation.kube) can system:node:n1 get secrets/a -n shop --group system:nodes",
    ])

  @OptionGroup var scope: NamespaceOptions

  @Option(valueName: "name", help: "A group that the user is in; may be repeated.")
  var group: [String] = []

  @Option(valueName: "part", help: "The subresource, such as log or scale.")
  var subresource: String?

  @Argument(help: "A user, a verb, and a resource or a path.")
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard words.count == 3, words.allSatisfy({ !$0.isEmpty }) else {
      throw Failure.badArguments(
        "can command requires a user, a verb, and a resource or a path")
    }
    try scope.check()
    let source = try await source.open(global, or: manifests, in: scope.namespace)
    let target = try await ReviewTarget(source)
    let (request, _, warning) = try await target.request(
      words[1], words[2], subresource: subresource ?? "",
      namespace: scope.namespace(in: source) ?? "")
    if let warning { Output.writeError("Warning: \(TerminalText.printable(warning))\n") }

    let subject = AccessSubject(ByteString(words[0]))
    let user = await target.user(subject, in: group)
    let requester = user.info
    var access = try await ClusterAccess(source)
    let explanation = try await access.explain(request, by: requester)
    // What cannot be read may be what allows the request.
    guard explanation.isAllowed || access.unseen.isEmpty else {
      throw Failure(
        .error, TerminalText.printable("cannot read \(access.unseen.joined(separator: "; "))"))
    }
    let lines = explanation.lines.map { TerminalText.printable($0) + "\n" }
    if !explanation.isAllowed, let doubt = user.doubt {
      Output.write("unknown\nIf the user is in no group:\n" + lines.map { "  " + $0 }.joined())
      throw Failure(.error, doubt)
    }

    Output.write((explanation.isAllowed ? "yes\n" : "no\n") + lines.joined())
    if let note = user.note { Output.writeError("Note: \(TerminalText.printable(note))\n") }
    if explanation.isAllowed { return }

    if group.isEmpty, subject.account == nil {
      let groups = TerminalText.printable(requester.groups.joined(separator: ", "))
      Output.writeError("Not seen: membership in other groups than \(groups); --group names them\n")
    }
    if !source.traits.isOffline {
      Output.writeError("Not seen: other authorizers than RBAC, which the members' flags can add\n")
    }
    throw Failure(.error, "")
  }
}
