internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonObjectQueries
internal import KeelsonPrimitives

struct KubeRights: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rights",
    abstract: "Shows what a subject may do, as a matrix of resources and verbs.",
    usage: "\(Invocation.kube) rights [options] <subject>",
    discussion: """
      The namespace * stands for the whole cluster. A user's groups come with the credential, so \
      name them with --group.
      """,
    etcdAPINote: """
      With the etcd API, they are by default those of the valid certificates that 'kube users' \
      lists. The Kubernetes API does not show those, so there a user needs --group.
      """,
    examples: [
      "\(Invocation.kube) rights ann --group devs -n shop",
      "\(Invocation.kube) rights sa/shop/robot",
    ])

  @Option(
    name: [.customShort("n"), .long], valueName: "name", help: "Leave out the other namespaces.")
  var namespace: String?

  @Option(valueName: "name", help: "A group that the user is in; may be repeated.")
  var group: [String] = []

  @Argument(help: ArgumentHelp(AccessSubject.syntax, valueName: "subject"))
  var words: [String] = []

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let subject = try AccessSubject(arguments: words)
    let target = try await review.target(global, namespace: namespace)
    let user = await target.user(subject, in: group)

    var report = try await target.access(in: namespace).rights(of: user.info)
    if let note = user.note { report.notes.append(note) }
    if user.doubt != nil { report.unseen.append("the rights of the user's groups") }
    review.print(report)
    // The matrix must not pass for all that the user may do.
    if let doubt = user.doubt { throw Failure(.error, doubt) }
  }
}
