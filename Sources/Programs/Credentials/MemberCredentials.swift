internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonDiagnosis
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
}

extension MemberCredentials {
  init(_ client: StoreClient) async throws {
    let header = try await client.status().header
    let page = try? await MetricsPage(of: client)
    func gauge(_ name: String) -> Int64? { page?["kube_" + name] }
    self.init(
      member: header.member, revision: header.revision, caRevision: gauge("ca_revision"),
      hasTokenKeyFiles: gauge("token_file_keys") ?? 0 > 0,
      signsTokensWithFile: gauge("token_file_signs") == 1,
      acceptsUserTokens: gauge("user_tokens") == 1)
  }
}
