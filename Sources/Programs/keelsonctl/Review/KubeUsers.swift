internal import ArgumentParser
internal import KeelsonObjectQueries

struct KubeUsers: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "users",
    abstract: "Lists the issued certificates, with their groups, expiry and revocation.",
    usage: "keelsonctl kube users [<file> ...] [options]",
    discussion: """
      It lists the certificates of 'kube user' and of CertificateSigningRequests. The ID is the \
      credential-id in the audit log. If authentication is enabled, only root can read the records.
      """,
    examples: ["keelsonctl kube users -o json"])

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws { review.print(try await review.target(global).certificates()) }
}
