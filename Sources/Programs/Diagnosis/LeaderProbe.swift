internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// The leader as each member sees it, probed while a call is waiting for its response.
struct LeaderProbe: Equatable {
  /// The probe result of a member, or of an endpoint whose member is unknown.
  struct Status: Equatable {
    var name: String
    var member: MemberID?
    var responses: Bool
    /// The leader that the member reports; nil if it did not respond.
    var leader: MemberID?
  }

  /// The voting members, or the endpoints if the member list is unavailable.
  var statuses: [Status]
  /// Whether the results are for members rather than endpoints.
  var knowsMembers = true

  /// Explains that the cluster has no leader. Nil if it has one, or if no member responds, because the call's own error
  /// then gives the reason.
  var reason: String? {
    let silent = statuses.filter { !$0.responses }.map(\.name)
    if silent.count == statuses.count { return nil }
    let away = silent.isEmpty ? "" : ": no response from \(silent.joined(separator: " and "))"
    if statuses.contains(where: { $0.leader == MemberID.none }) {
      let needed = statuses.count / 2 + 1
      let isLost = statuses.count - silent.count < needed
      return "the cluster has no leader" + away
        + (isLost ? ". It needs \(needed) of \(statuses.count) members" : "")
    }
    return nil
  }

  /// The maximum number of endpoints or members to probe.
  private static let membersMax = 9

  /// Probes the endpoints, and then the members that are not among them.
  /// - Parameter timeout: the timeout of one probe. There are at most two rounds.
  static func sendRequest(_ connector: any ClusterConnector, timeout: Duration) async -> LeaderProbe
  {
    let timeout = Timeout.after(timeout)
    let given = Array(connector.endpoints.prefix(membersMax))
    let responses = await concurrently(given) { endpoint in
      async let status = status(of: endpoint, connector, timeout)
      async let members = members(by: endpoint, connector, timeout)
      return await (status, members)
    }
    let known = responses.lazy.map(\.1).first { !$0.isEmpty } ?? []
    let voters = known.filter { !$0.isLearner }.prefix(membersMax)
    if voters.isEmpty { return LeaderProbe(statuses: responses.map(\.0), knowsMembers: false) }
    return LeaderProbe(
      statuses: await concurrently(Array(voters)) { voter in
        let name = voter.name.isEmpty ? "\(voter.member)" : voter.name
        if let heard = responses.map(\.0).first(where: { $0.member == voter.member }) {
          return Status(name: name, member: voter.member, responses: true, leader: heard.leader)
        }
        guard let url = voter.clientURLs.first else {
          return Status(name: name, member: voter.member, responses: false)
        }
        var status = await status(of: url, connector, timeout)
        (status.name, status.member) = ("\(name) (\(url))", voter.member)
        return status
      })
  }

  private static func status(
    of endpoint: String, _ connector: any ClusterConnector, _ timeout: Timeout
  ) async -> Status {
    guard let client = try? connector.probe(of: endpoint) else {
      return Status(name: endpoint, responses: false)
    }
    let said = try? await client.leader(timeout: timeout)
    await client.shutdown()
    return Status(
      name: endpoint, member: said?.member, responses: said != nil, leader: said?.leader)
  }

  private static func members(
    by endpoint: String, _ connector: any ClusterConnector, _ timeout: Timeout
  ) async -> [Member] {
    guard let client = try? connector.probe(of: endpoint) else { return [] }
    let response = try? await client.members(isSerializable: true, timeout: timeout)
    await client.shutdown()
    return response?.members ?? []
  }
}
