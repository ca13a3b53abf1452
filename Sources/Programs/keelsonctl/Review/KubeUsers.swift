internal import ArgumentParser
internal import KeelsonObjectQueries

struct KubeUsers: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "users",
    abstract: "Lists the issued certificates, with their groups, expiry and revocation.",
    usage: "\(Invocation.kube) users [<file> ...] [options]",
    discussion: """
      It lists the certificates of 'kube user' and of CertificateSigningRequests. The ID is the \
      credential-id in the audit log. If authentication is enabled, only root can read the records.
      """,
    examples: ["\(Invocation.kube) users -o json"])

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  @Argument(help: .hidden, completion: .file()) var paths: [String] = []

  mutating func validate() { review.manifests.filename += paths }

  func run() async throws { review.print(try await review.target(global).certificates()) }
}
