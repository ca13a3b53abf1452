internal import KeelsonClient
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Logging

/// Discovers the members of a new cluster through another etcd or Keelson: `--discovery-token` and
/// `--discovery-endpoints`.
///
/// The operator first stores the cluster size there. Each member registers itself, and waits until the number of
/// registrations reaches that size.
///
/// Source: https://etcd.io/docs/v3.6/dev-internal/discovery_protocol
struct DiscoveryService: Sendable {
  /// Separates the clusters that share a discovery store.
  var token: String
  var store: Configuration

  private static let pause = Duration.milliseconds(250)
  /// The number of polls between two progress log lines.
  private static let reportPauses = 20

  private var folder: String { "/_etcd/registry/\(token)/" }
  private var sizeKey: String { folder + "_config/size" }

  /// Registers this member, and waits for the others.
  /// - Parameter id: the name of the member's key, which is stable across restarts.
  /// - Returns: all members, including this one.
  /// - Throws: if the cluster size is not set, or the cluster is already full.
  func members(
    with own: InitialMember, as id: MemberID, _ logger: Logger
  ) async throws -> [InitialMember] {
    let client = try StoreClient(store)
    let key = folder + "members/\(id)"
    let value = own.peerURLs.map { "\(own.name)=\($0)" }.joined(separator: ",")
    var polls = 0
    while true {
      let found: String
      do {
        let (size, entries) = try await register(client, adding: key, value)
        if entries.count == size {
          await client.shutdown()
          return try members(entries, own)
        }
        found = "\(entries.count) of \(size): " + entries.map(\.valueText).joined(separator: " ")
      } catch let error as KeelsonError where error.isTransient {
        found = "\(error)"
      } catch {
        await client.shutdown()
        throw error
      }
      if polls % Self.reportPauses == 0 {
        logger.info(
          "waiting until all members have registered under --discovery-token",
          metadata: ["found": "\(found)"])
      }
      polls += 1
      try await Task.sleep(for: Self.pause)
    }
  }

  /// Registers this member if there is room. Returns the cluster size and the earliest registrations up to that size.
  private func register(
    _ client: StoreClient, adding key: String, _ value: String
  ) async throws -> (size: Int, entries: [KeyValue]) {
    guard let sizeRecord = try await client.get(sizeKey) else {
      throw FlagError(
        description:
          "discovery: size key not found: the cluster size is not set; put it"
          + " at \(sizeKey) of --discovery-endpoints")
    }
    guard let size = Int(sizeRecord.valueText), size > 0 else {
      throw FlagError(
        description: "discovery: size key is bad: \(sizeKey) holds \"\(sizeRecord.valueText)\"")
    }
    var entries = try await entries(client)
    let own = entries.first { $0.keyText == key }
    if own?.valueText != value, own != nil || entries.count < size {
      try await client.put(key, value)
      entries = try await self.entries(client)
    }
    let first = Array(entries.prefix(size))
    guard first.contains(where: { $0.keyText == key }) else {
      throw FlagError(
        description: "discovery: cluster is full: \(size) other members have registered under"
          + " --discovery-token \(token); a new cluster needs a new token")
    }
    return (size, first)
  }

  /// Returns all registrations, oldest first.
  private func entries(_ client: StoreClient) async throws -> [KeyValue] {
    var request = RangeRequest(.prefix(folder + "members/"))
    request.sortTarget = .created
    request.sortOrder = .ascending
    return try await client.range(request).records
  }

  private func members(
    _ entries: [KeyValue], _ own: InitialMember
  ) throws(FlagError) -> [InitialMember] {
    do throws(InitialClusterError) {
      return try InitialMember.cluster(
        entries.flatMap { $0.valueText.split(separator: ",").map(String.init) }, with: own.name,
        at: own.peerURLs)
    } catch {
      throw FlagError(
        description:
          "the members at --discovery-token \(token) do not form a valid cluster: \(error)")
    }
  }
}

extension KeelsonError {
  /// Whether another store may respond later, for example because it is still starting.
  var isTransient: Bool { [.connectionFailed, .unavailable, .deadlineExceeded].contains(code) }
}
