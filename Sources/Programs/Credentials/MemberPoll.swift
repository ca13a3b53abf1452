package import KeelsonClient
package import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// Asks each member whether it has applied a change of credentials.
package struct MemberPoll {
  private let client: StoreClient
  private let connector: any ClusterConnector

  private static let confirmationWait = Duration.seconds(20)

  package init(_ client: StoreClient, _ connector: any ClusterConnector) {
    self.client = client
    self.connector = connector
  }

  /// Returns the names of the members that do not confirm within a few seconds that they have applied a revision.
  func members(_ all: [KeelsonClient.Member], notReaching revision: Revision) async -> [String] {
    var confirmed = await members(at: connector.endpoints, reaching: revision)
    confirmed += await members(
      at: all.filter { !confirmed.contains($0.member) }.flatMap(\.clientURLs), reaching: revision)
    // A member without a name has never started.
    return all.filter { !confirmed.contains($0.member) && !$0.name.isEmpty }.map(\.name)
  }

  private func members(at endpoints: [String], reaching revision: Revision) async -> [MemberID] {
    await concurrently(endpoints) { [connector] endpoint -> MemberID? in
      guard let client = try? connector.client(of: [endpoint], observer: nil) else { return nil }
      for _ in 0..<50 {
        do throws(KeelsonError) {
          let header = try await client.status().header
          if header.revision >= revision { return header.member }
        } catch { return nil }
        try? await Task.sleep(for: .milliseconds(100))
      }
      return nil
    }.compactMap(\.self)
  }

  /// Waits until each member's credentials satisfy a condition. They are nil for a member that does not confirm it.
  func credentials(when isReady: @escaping @Sendable (MemberCredentials) -> Bool) async throws -> [(
    name: String, credentials: MemberCredentials?
  )] {
    func poll(_ endpoints: [String]) async -> [MemberCredentials] {
      await concurrently(endpoints) { [connector] endpoint -> MemberCredentials? in
        guard let client = try? connector.client(of: [endpoint], observer: nil) else { return nil }
        let deadline = ContinuousClock.now + Self.confirmationWait
        while let found = try? await MemberCredentials(client) {
          if isReady(found) || ContinuousClock.now > deadline { return found }
          try? await Task.sleep(for: .milliseconds(200))
        }
        return nil
      }.compactMap(\.self)
    }
    // A member without a name has never started.
    let all = try await client.members().members.filter { !$0.name.isEmpty }
    var found = await poll(connector.endpoints)
    found += await poll(
      all.filter { !found.map(\.member).contains($0.member) }.flatMap(\.clientURLs))
    return all.map { member in
      (member.name, found.first { $0.member == member.member && isReady($0) })
    }
  }
}
