internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonPrimitives

struct KubeRights: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rights",
    abstract: "Shows what a subject may do, as a matrix of resources and verbs.",
    usage: "keelsonctl kube rights [options] <subject>",
    discussion: """
      The namespace * stands for the whole cluster. A user's groups come with the credential, so \
      name them with --group.

      With the etcd API, they are by default those of the valid certificates that 'kube users' \
      lists.
      """,
    examples: [
      "keelsonctl kube rights ann --group devs -n shop",
      "keelsonctl kube rights sa/shop/robot",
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
    let (user, note) = await target.user(subject, in: group)

    var report = try await target.access(in: namespace).rights(of: user)
    if let note { report.notes.append(note) }
    review.print(report)
  }
}
