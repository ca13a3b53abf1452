internal import ArgumentParser
internal import Glibc
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonObjectQueries
internal import KeelsonPrimitives

struct KubeSuggestRole: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "suggest-role",
    abstract: "Writes the smallest roles for what a subject did in an audit log.",
    usage: "\(Invocation.kube) suggest-role [options] <subject> --audit-log <file>",
    discussion: """
      It prints Roles and bindings as manifests. Comments list the denied requests, and the \
      subject's current rights that it never used. The log must cover everything that the subject \
      does, at the level Metadata or above.
      """,
    examples: ["\(Invocation.kube) suggest-role sa/shop/robot --audit-log audit.log"])

  @Option(
    valueName: "file", help: "A log in JSON, or - for standard input; may be repeated.",
    completion: .file())
  var auditLog: [String] = []

  @Option(
    valueName: "name", help: "The name of the roles and bindings (default: suggested:<subject>).")
  var name: String?

  @Flag(help: "Allow only the objects that the log names, where RBAC can express that.")
  var resourceNames = false

  @Argument(help: ArgumentHelp(AccessSubject.syntax, valueName: "subject"))
  var words: [String] = []

  @OptionGroup var review: ReviewOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let subject = try AccessSubject(arguments: words)
    if auditLog.isEmpty {
      throw Failure.badArguments("suggest-role command requires --audit-log")
    }
    var usage = AuditedUsage(of: subject)
    for path in auditLog {
      do throws(SourceError) {
        try usage.read(
          path == "-" ? DescriptorSource(STDIN_FILENO, isOwned: false) : PathFile(path: path).open()
        )
      } catch { throw Failure(.inputOutput, "\(path): \(error.message)") }
    }
    guard usage.eventCount > 0 else {
      throw Failure(.error, "the log has no request of \(subject.title)")
    }

    // The roles follow from the log alone, so an unreachable store only hides the unused rights.
    var (access, unseen) = (ClusterAccess?.none, [String]())
    do { access = try await review.target(global).access() } catch let error as KeelsonError {
      unseen = ["the subject's current rights: \(error.message)"]
    }
    let name =
      name ?? "suggested:"
      + String(subject.shortName).replacing("/", with: ":").replacing("%", with: ":")
    var report = usage.suggestion(
      named: ByteString(name), keepsNames: resourceNames, comparedWith: access)
    report.unseen += unseen.map(ByteString.init)
    review.print(report)
  }
}
