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
    let user = try AccessSubject(arguments: words).user(in: group.map(ByteString.init))
    review.print(
      try await review.target(global, namespace: namespace).access(in: namespace).rights(of: user))
  }
}
