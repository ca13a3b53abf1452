internal import ArgumentParser
internal import KeelsonDiagnosis
internal import KeelsonEncryption

struct ClusterCheck: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Waits until a cluster is whole: its voters, both APIs, its Secrets and its backups.",
    usage: "keelsonctl cluster check --voters <count> [options]",
    discussion: """
      Run it as the last step of a recovery. It prints a line for each check, and says which it \
      has skipped. If one still fails after --timeout, the exit code is 1. It changes nothing.
      """,
    examples: ["keelsonctl cluster check --voters 3"])

  @Option(valueName: "count", help: "The number of voters that the cluster must have.")
  var voters: Int?

  @Option(valueName: "duration", help: "How long to wait for all checks to pass.")
  var timeout = "2m"

  @Option(
    valueName: "urls",
    help: "Where the voters serve /metrics, one URL for each (default: their client URLs).")
  var metricsUrls: String?

  @OptionGroup var encryption: EncryptionOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let voters, voters > 0 else {
      throw Failure.badArguments("cluster check needs --voters, the expected number of voters")
    }
    guard let wait = GoSyntax.duration(timeout) else {
      throw Failure.badArguments("--timeout is \"\(timeout)\"; a duration such as 2m is expected")
    }
    let urls = metricsUrls.map { Set($0.split(separator: ",").map(String.init)).sorted() }
    if let urls, urls.count != voters {
      throw Failure.badArguments("--metrics-urls needs one URL for each voter")
    }
    var inspection = ClusterInspection(
      try Settings(global, environment: Session.environment), keys: try encryption.keys(),
      voterCount: voters, metricsURLs: urls, expectsBackups: ArchiveOptions.configuredTarget != nil)
    guard let findings = try await inspection.findings(within: wait) else {
      throw Failure(.error, "the checks did not end within --timeout \(timeout)")
    }

    Output.write(findings.map(\.line).joined())
    if findings.contains(where: \.hasFailed) {
      throw Failure(.error, "the cluster is not whole; the members' logs have the details")
    }
  }
}
