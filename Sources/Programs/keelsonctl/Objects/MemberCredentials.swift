internal import KeelsonClient
internal import KeelsonPrimitives

/// The credentials that a member reports in its metrics.
struct MemberCredentials: Sendable {
  let member: MemberID
  /// The revision of its store.
  let revision: Revision
  /// The revision of the CA in use. Nil if the metrics cannot be read, or are those of an earlier release.
  let caRevision: Int64?
  let hasTokenKeyFiles: Bool
  let signsTokensWithFile: Bool
  let acceptsUserTokens: Bool

  var servesKubernetes: Bool { caRevision != -1 }

  fileprivate init(_ client: StoreClient) async throws {
    let header = try await client.status().header
    let page = try? await MetricsPage(of: client)
    func gauge(_ name: String) -> Int64? { page?["kube_" + name] }
    (member, revision, caRevision) = (header.member, header.revision, gauge("ca_revision"))
    acceptsUserTokens = gauge("user_tokens") == 1
    (hasTokenKeyFiles, signsTokensWithFile) = (
      gauge("token_file_keys") ?? 0 > 0, gauge("token_file_signs") == 1
    )
  }
}

extension Session {
  private static let confirmationWait = Duration.seconds(20)

  /// Waits until each member's credentials satisfy a condition. They are nil for a member that does not confirm it.
  func credentials(when isReady: @escaping @Sendable (MemberCredentials) -> Bool) async throws -> [(
    name: String, credentials: MemberCredentials?
  )] {
    func poll(_ endpoints: [String]) async -> [MemberCredentials] {
      await concurrently(endpoints) { [settings] endpoint -> MemberCredentials? in
        guard let client = try? settings.client(of: [endpoint]) else { return nil }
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
    var found = await poll(settings.endpoints)
    found += await poll(
      all.filter { !found.map(\.member).contains($0.member) }.flatMap(\.clientURLs))
    return all.map { member in
      (member.name, found.first { $0.member == member.member && isReady($0) })
    }
  }
}
