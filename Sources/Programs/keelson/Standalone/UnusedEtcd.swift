internal import KeelsonAuthentication
internal import KeelsonClient
internal import KeelsonControllers
internal import KeelsonPrimitives
internal import Logging

/// The etcd of `--etcd-servers`, which the program only checks.
struct UnusedEtcd: Sendable {
  private var store: Configuration
  /// The key prefix of `--etcd-prefix`, between slashes.
  private let prefix: String

  /// How long to wait for an etcd that is started at the same time. It equals kube-apiserver's limit.
  private static let timeout = Duration.seconds(20)
  private static let defaultObjectsMax: Int64 = 1_000
  private static let retryInterval = Duration.milliseconds(50)

  init(_ store: Configuration, prefix: String) {
    self.store = store
    self.store.waitsForConnection = false
    self.prefix = "/" + prefix.split(separator: "/").map { $0 + "/" }.joined()
  }

  /// Throws unless the etcd responds and has no objects. In front of a real cluster, an empty API would make kubelets
  /// stop their pods.
  func requireNoCluster(_ logger: Logger) async throws {
    let servers = store.endpoints.joined(separator: ",")
    let deadline = ContinuousClock.now + Self.timeout
    var isWaiting = false
    while true {
      do throws(KeelsonError) {
        if try await !hasCluster() { return }
        break
      } catch {
        guard error.isTransient, ContinuousClock.now < deadline
        else {
          throw KubernetesError("cannot check that \(servers) holds no cluster: \(error)")
        }
        if !exchange(&isWaiting, with: true) {
          logger.info(
            "waiting for --etcd-servers, to check that it holds no cluster",
            metadata: ["error": "\(error)"])
        }
      }
      try await Task.sleep(for: Self.retryInterval)
    }
    throw KubernetesError(
      "\(servers) holds a cluster under \(prefix), which Keelson would not serve under the name kube-apiserver."
        + " To take it over, see docs/control-plane/replace-kube-apiserver.md")
  }

  private func hasCluster() async throws(KeelsonError) -> Bool {
    let client = try StoreClient(store)
    defer { Task { await client.shutdown() } }
    var request = RangeRequest(.prefix(prefix))
    (request.limit, request.keysOnly) = (Self.defaultObjectsMax, true)
    let found = try await client.range(request)
    if found.records.isEmpty { return false }
    if found.hasMore || !found.records.allSatisfy({ ImpliedObjects.isDefault($0.key) }) {
      return true
    }
    // A new Keelson with the Kubernetes API on creates these by itself, so they hold no user data.
    request.keys = .key(StoredCA.key)
    return try await client.range(request).records.isEmpty
  }
}
