internal import AccessReview
internal import ArgumentParser
internal import Primitives

struct KubeCheckAccess: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check-access",
    abstract: "Finds risky roles and bindings, and paths to cluster-admin.",
    usage: "keelsonctl kube check-access [options]",
    discussion: """
      It reports wildcards, bindings to missing roles or service accounts, grants to anonymous or \
      all users, and each subject that can become cluster-admin, with the steps. Unchanged default \
      roles are left out. The exit code is 0 without findings, 1 with some, and 2 if the check fails.

      Example:
        keelsonctl kube check-access
        keelsonctl kube check-access -R -f manifests/ -o json
      """)

  @Option(
    name: [.customShort("n"), .long], parsing: .unconditional,
    help: ArgumentHelp("With -f, the namespace for objects that name none.", valueName: "name"))
  var namespace: String?

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    if namespace != nil, review.manifests.filename.isEmpty {
      throw Failure.badArguments("--namespace needs -f: a cluster is checked as a whole")
    }
    let report: ReviewReport
    do { report = try await review.target(global, namespace: namespace).findings() } catch {
      throw Failure(.badConnection, Failure(error).message)
    }
    review.print(report)
    if !report.items.isEmpty { throw CheckFailed() }
  }
}
