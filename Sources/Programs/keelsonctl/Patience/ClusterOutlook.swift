internal import KeelsonClient
internal import Primitives

/// The leader as each member sees it, probed while a call is waiting for its response.
struct ClusterOutlook: Equatable {
  /// The probe result of a member, or of an endpoint whose member is unknown.
  struct Voice: Equatable {
    var name: String
    var member: MemberID?
    var answers: Bool
    /// The leader that the member reports; nil if it did not respond.
    var leader: MemberID?
  }

  /// The voting members, or the endpoints if the member list is unavailable.
  var voices: [Voice]
  /// Whether the results are for members rather than endpoints.
  var knowsMembers = true

  /// Explains that the cluster has no leader. Nil if it has one, or if no member responds, because the call's own error
  /// then gives the reason.
  var reason: String? {
    let silent = voices.filter { !$0.answers }.map(\.name)
    if silent.count == voices.count { return nil }
    let away = silent.isEmpty ? "" : ": no answer from \(silent.joined(separator: " and "))"
    if voices.contains(where: { $0.leader == MemberID.none }) {
      let needed = voices.count / 2 + 1
      let isLost = voices.count - silent.count < needed
      return "the cluster has no leader" + away
        + (isLost ? ". It needs \(needed) of \(voices.count) members" : "")
    }
    return nil
  }

  /// The maximum number of endpoints or members to probe.
  private static let voicesMax = 9

  /// Probes the endpoints, and then the members that are not among them.
  /// - Parameter patience: the timeout of one probe. There are at most two rounds.
  static func ask(_ settings: Settings, patience: Duration) async -> ClusterOutlook {
    let timeout = Timeout.after(patience)
    let given = Array(settings.endpoints.prefix(voicesMax))
    let answers = await concurrently(given) { endpoint in
      async let voice = voice(of: endpoint, settings, timeout)
      async let members = members(by: endpoint, settings, timeout)
      return await (voice, members)
    }
    let known = answers.lazy.map(\.1).first { !$0.isEmpty } ?? []
    let voters = known.filter { !$0.isLearner }.prefix(voicesMax)
    if voters.isEmpty { return ClusterOutlook(voices: answers.map(\.0), knowsMembers: false) }
    return ClusterOutlook(
      voices: await concurrently(Array(voters)) { voter in
        let name = voter.name.isEmpty ? "\(voter.member)" : voter.name
        if let heard = answers.map(\.0).first(where: { $0.member == voter.member }) {
          return Voice(name: name, member: voter.member, answers: true, leader: heard.leader)
        }
        guard let url = voter.clientURLs.first else {
          return Voice(name: name, member: voter.member, answers: false)
        }
        var voice = await voice(of: url, settings, timeout)
        (voice.name, voice.member) = ("\(name) (\(url))", voter.member)
        return voice
      })
  }

  private static func voice(
    of endpoint: String, _ settings: Settings, _ timeout: Timeout
  ) async -> Voice {
    guard let client = try? settings.probe(of: endpoint) else {
      return Voice(name: endpoint, answers: false)
    }
    let said = try? await client.leader(timeout: timeout)
    await client.shutdown()
    return Voice(
      name: endpoint, member: said?.member, answers: said != nil, leader: said?.leader)
  }

  private static func members(
    by endpoint: String, _ settings: Settings, _ timeout: Timeout
  ) async -> [Member] {
    guard let client = try? settings.probe(of: endpoint) else { return [] }
    let answer = try? await client.members(isSerializable: true, timeout: timeout)
    await client.shutdown()
    return answer?.members ?? []
  }
}
