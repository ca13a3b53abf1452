import KeelsonClientHistory
import KeelsonPrimitives
import KeelsonProcessHarness

/// The throttled clients and watches of both APIs that run during a round.
final class Workload {
  let history = History()
  let revisions = WatchedRevisions()
  let configMaps: ConfigMapAPI
  private let configMapClient: ConfigMapClient
  private let cluster: TestCluster
  private var seeds: SeededGenerator
  private var clients: [Task<Void, Never>] = []
  private var watches: [Task<Void, Never>] = []

  init(cluster: TestCluster, seed: UInt64) {
    self.cluster = cluster
    seeds = SeededGenerator(seed: seed)
    configMaps = ConfigMapAPI(hosts: cluster.nodes.map(\.host))
    configMapClient = ConfigMapClient(api: configMaps, history: history)
  }

  func start() {
    for _ in 0..<4 {
      var client = LoadClient(
        cluster: cluster, history: history, generator: SeededGenerator(seed: seeds.next()))
      client.pause = .milliseconds(80)
      client.requestsPerConnection = 40
      spawn { [client] in
        var client = client
        await client.run()
      }
    }
    let (writerSeed, watcherSeed) = (seeds.next(), seeds.next())
    spawn { [configMapClient] in await configMapClient.write(seed: writerSeed) }
    spawn { [configMapClient] in await configMapClient.watch(seed: watcherSeed) }
    watches = (0..<2).map { [revisions, nodes = cluster.nodes] _ in
      let seed = seeds.next()
      return Task { await revisions.watch(nodes, seed: seed) }
    }
  }

  /// Runs a client until it returns, or the round ends.
  func spawn(_ client: @escaping @Sendable () async -> Void) {
    clients.append(Task { await client() })
  }

  /// Stops all but the watches that record the revisions.
  func stopClients() async {
    for task in clients { task.cancel() }
    for task in clients { await task.value }
  }

  func cancel() { for task in clients + watches { task.cancel() } }

  /// Counters that grow while each kind of client works.
  var progress: [String: Int] {
    [
      "etcd watches": Int(revisions.last), "Kubernetes writes": configMapClient.writeCount,
      "Kubernetes watch": configMapClient.eventCount,
    ]
  }

  /// What the history checkers find. The watches must have recorded every revision that a client has seen.
  var violations: [Violation] {
    let recorded = revisions.history
    return history.violations(in: recorded) + configMapClient.watchViolations(in: recorded)
  }
}
