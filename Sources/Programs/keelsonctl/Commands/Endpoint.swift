internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives

/// The `--cluster` flag of the commands that can address every member.
struct ClusterArguments: ParsableArguments {
  @Flag(help: "Use all members of the cluster, not only the endpoints.")
  var cluster = false
}

struct Endpoint: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "endpoint",
    abstract: "Shows the state of servers.",
    examples: ["keelsonctl endpoint status --cluster -o table"],
    subcommands: [EndpointHashKV.self, EndpointHealth.self, EndpointStatus.self])
}

struct EndpointHealth: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "health",
    abstract: "Checks the health of each endpoint, and shows its response time.",
    usage: "keelsonctl endpoint health [options]",
    examples: ["keelsonctl endpoint health --cluster"])

  @OptionGroup var cluster: ClusterArguments

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let session = try Session(global, tables: true, messages: false)
    let settings = session.settings
    let endpoints = try await session.endpoints(ofCluster: cluster.cluster)
    let healths = await concurrently(endpoints) { endpoint in
      let begin = ContinuousClock.now
      var health = CommandResult.Health(took: .zero, error: nil)
      do {
        health.took = try await settings.client(of: [endpoint]).checkHealth()
      } catch {
        health.took = ContinuousClock.now - begin
        health.error = Failure(error).message
      }
      return CommandResult.Of(endpoint: endpoint, content: health)
    }
    try session.print(.healths(healths))
    let failed = healths.filter { $0.content.error != nil }
    guard !failed.isEmpty else { return }
    if settings.format == .simple {
      for health in failed {
        Output.writeError(
          "\(health.endpoint) is unhealthy: failed to commit proposal: \(health.content.error ?? "")\n"
        )
      }
    }
    throw Failure(.error, "unhealthy cluster")
  }
}

struct EndpointStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows the version, size, leader and Raft index of each endpoint.",
    usage: "keelsonctl endpoint status [options]",
    examples: ["keelsonctl endpoint status -o table"])

  @OptionGroup var cluster: ClusterArguments

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let session = try Session(global, tables: true, messages: false)
    let endpoints = try await session.endpoints(ofCluster: cluster.cluster)
    let responses = try await EachEndpoint.sendRequest(
      endpoints, session.settings, failing: "Failed to get the status of endpoint"
    ) { client async throws(KeelsonError) in try await client.status().message }
    try session.print(.statuses(responses.responded))
    if let failure = responses.failure { throw failure }
  }
}

struct EndpointHashKV: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hashkv",
    abstract: "Prints a hash of each endpoint's data. Endpoints with the same data have the same"
      + " hash.",
    usage: "keelsonctl endpoint hashkv [options]",
    examples: ["keelsonctl endpoint hashkv --cluster --rev 1000"])

  @OptionGroup var cluster: ClusterArguments

  @Option(valueName: "revision", help: "Only the history up to this revision. 0 means all.")
  var rev: Int64 = 0

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let session = try Session(global, tables: true, messages: false)
    let endpoints = try await session.endpoints(ofCluster: cluster.cluster)
    let revision = Revision(rev)
    let responses = try await EachEndpoint.sendRequest(
      endpoints, session.settings, failing: "Failed to get the hash of endpoint"
    ) { client async throws(KeelsonError) in try await client.hashKV(at: revision).message }
    try session.print(.hashes(responses.responded))
    if let failure = responses.failure { throw failure }
  }
}

/// Sends a request to each endpoint in turn.
enum EachEndpoint {
  /// Returns the responses and the last failure. Each failure is printed to standard error immediately.
  static func sendRequest<Content: Sendable>(
    _ endpoints: [String], _ settings: Settings, failing: String,
    _ body: (StoreClient) async throws(KeelsonError) -> Content
  ) async throws(Failure) -> (responded: [CommandResult.Of<Content>], failure: Failure?) {
    var responded: [CommandResult.Of<Content>] = []
    var failure: Failure?
    for endpoint in endpoints {
      let client = try settings.client(of: [endpoint])
      do throws(KeelsonError) {
        responded.append(CommandResult.Of(endpoint: endpoint, content: try await body(client)))
      } catch {
        Output.writeError("\(failing) \(endpoint) (\(error.message))\n")
        failure = Failure(error)
      }
    }
    return (responded, failure)
  }
}
