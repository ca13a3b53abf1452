internal import HTTPTransport
internal import Logging
internal import Member
internal import PeerTransport
internal import Primitives
internal import ReplicaCore

/// Discovers the cluster before a member with an empty data directory starts.
struct ClusterDiscovery: Sendable {
  let settings: ServerSettings
  let logger: Logger

  /// The timeout of a request to one peer, and the number of attempts.
  private static let timeout = Duration.seconds(2)
  private static let attempts = 20

  /// Finds the cluster to join, or checks that a new cluster can be bootstrapped.
  func complete(_ configuration: inout MemberConfiguration) async throws {
    if let records = settings.discovery.records { try await find(records, &configuration) }
    if let registry = settings.discovery.registry {
      let own = InitialMember(name: configuration.name, peerURLs: configuration.peerURLs)
      configuration.initialMembers = try await registry.members(
        with: own, as: configuration.initialMember, logger)
    }
    let others = configuration.initialMembers
      .filter { Set($0.peerURLs) != Set(configuration.peerURLs) }.flatMap(\.peerURLs)
    // SRV records only locate the peers. An existing cluster reports its own membership.
    if settings.discovery.records != nil, !configuration.allowsBootstrap {
      configuration.initialMembers = []
    }
    if configuration.allowsBootstrap {
      for response in await responses(of: others) {
        guard try configuration.rejoin(response) else { continue }
        return logger.warning(
          "this member has no data: it starts without a vote, and gets a snapshot from the others",
          metadata: ["data-dir": "\(configuration.dataDirectory)"])
      }
      return
    }
    guard !others.isEmpty else {
      throw FlagError(
        description:
          "--initial-cluster-state=existing needs --initial-cluster with the members of the cluster,"
          + " as \"keelsonctl member add\" prints it, or --discovery-srv")
    }
    try await join(&configuration, others)
  }

  /// Warns if this member would bootstrap a second cluster after losing its disk.
  func warn(of members: [ClusterMember]) {
    let configuration = settings.member
    guard members.count > 1, configuration.allowsBootstrap, configuration.initialMembers.count < 2,
      settings.discovery.records == nil, settings.discovery.registry == nil
    else { return }
    let names = members.flatMap { member in
      member.peerURLs.map { "\(member.name.isEmpty ? "\(member.id)" : member.name)=\($0)" }
    }
    logger.warning(
      "with an empty disk, this member would bootstrap a new cluster instead of joining the others",
      metadata: [
        "try":
          "--initial-cluster-state=existing --initial-cluster=\(names.joined(separator: ","))"
      ])
  }

  /// Reads the members from DNS, with retries: members that are still starting may have no records yet.
  private func find(
    _ records: DNSDiscovery, _ configuration: inout MemberConfiguration
  ) async throws {
    for attempt in 1...Self.attempts {
      do {
        let members = try records.members()
        let own = try records.own(
          of: members.flatMap(\.peerURLs), advertised: configuration.peerURLs)
        (configuration.peerURLs, configuration.initialMembers) = ([own], members)
        let urls = members.flatMap(\.peerURLs).joined(separator: ",")
        return logger.info(
          "DNS has records for the members",
          metadata: ["domain": "\(records.domain)", "peers": "\(urls)"])
      } catch {
        if attempt == Self.attempts { throw error }
        if attempt == 1 {
          logger.warning("DNS has no records for the members yet", metadata: ["error": "\(error)"])
        }
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  /// Joins an existing cluster, with retries: some peers may not have applied the addition of this member yet.
  private func join(_ configuration: inout MemberConfiguration, _ others: [String]) async throws {
    var problem: any Error = FlagError(description: "no peer was contacted")
    for attempt in 1...Self.attempts {
      for url in others {
        do {
          try configuration.join(try await fetchCluster(url))
          return logger.info("joining a cluster", metadata: ["peer": "\(url)"])
        } catch {
          problem = error
        }
      }
      if attempt < Self.attempts { try await Task.sleep(for: .milliseconds(250)) }
    }
    throw FlagError(
      description:
        "cannot fetch cluster info from peer urls \(others.joined(separator: ",")): \(problem)")
  }

  /// Returns the responses of the reachable peers. Unreachable peers are skipped, because a member without data waits
  /// for them later.
  private func responses(of urls: [String]) async -> [Bytes] {
    await withTaskGroup(of: Bytes?.self) { group in
      for url in urls { group.addTask { try? await fetchCluster(url) } }
      return await group.reduce(into: []) { responses, response in
        if let response { responses.append(response) }
      }
    }
  }

  private func fetchCluster(_ url: String) async throws -> Bytes {
    try await ClusterProbe.cluster(at: url, tls: settings.peers.clientTLS, timeout: Self.timeout)
  }
}
