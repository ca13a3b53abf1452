internal import KeelsonAuthentication
internal import KeelsonClient
internal import KeelsonCommandRuntime
package import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRevocation
package import KeelsonSourceClients

/// Revokes a user's credentials, and says what has ended and what remains.
package struct UserRevocation {
  private let name: String
  private let allowsUnknown: Bool

  package init(of name: String, allowsUnknown: Bool) {
    self.name = name
    self.allowsUnknown = allowsUnknown
  }

  /// Has a member do it, through the Kubernetes API.
  package func run(through client: APIClient) async throws {
    let response = try await APISource(client).revoke(name, allowsUnknown: allowsUnknown)
    let report = RevocationReport(response)
    Output.write(try summary(of: report))
    if report.tokenRevision != nil {
      Output.write("Each member that serves the API writes a new admin.kubeconfig.\n")
    }
    warnOfOtherLogins(report)
  }

  package func run(in store: KeelsonStore, _ poll: MemberPoll) async throws {
    let members = try await store.client.members().members
    let isEtcdUser = (try? await store.client.users().names.contains(name)) == true
    let revocation = Revocation(
      of: ByteString(name), in: store, history: EtcdHistory(store), keys: store.keys)
    var report = try await revocation.run(
      at: WallClock.seconds, isKnown: allowsUnknown || isEtcdUser)
    report.unconfirmed = await poll.members(members, notReaching: report.revision)
      .map { ByteString($0) }

    Output.write(try summary(of: report))
    if let revision = report.tokenRevision { await Self.confirmFiles(of: revision, by: poll) }
    let credentials = (try? await poll.credentials { _ in true }) ?? []
    report.acceptsUserTokens = credentials.contains { $0.credentials?.acceptsUserTokens == true }
    report.isEtcdUser = isEtcdUser
    warnOfOtherLogins(report)
  }

  /// Returns what has ended.
  /// - Throws: if something remains.
  func summary(of report: RevocationReport) throws(Failure) -> String {
    guard report.unconfirmed.isEmpty else {
      let members = report.unconfirmed.joined(separator: ", ")
      throw failure(
        "the revocation is stored, but not confirmed by \(members). A member that runs but is cut off"
          + " from the leader accepts the credentials until it has caught up",
        listing: report.remaining)
    }
    guard report.remaining.isEmpty else {
      throw failure(
        "the revocation is stored, but \(name) may still have access:", listing: report.remaining)
    }

    let credentials: String =
      ByteString(name) == StoredCA.administrator ? "certificates and the token" : "certificates"
    var lines = [
      "The \(credentials) of \(name) are revoked, and so are the tokens that \(name) has made."
    ]
    if !report.namespaces.isEmpty {
      let places: ByteString =
        report.namespaces.contains("")
        ? "all namespaces" : report.namespaces.joined(separator: ", ")
      lines.append(
        "In \(places), that includes any token from before Keelson 0.5, except those of pods.")
    }
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }

  private func failure(_ title: String, listing items: [ByteString]) -> Failure {
    let lines: [String] = [title] + items.map { "  \($0)" }
    return Failure(.error, lines.map { TerminalText.printable($0) }.joined(separator: "\n"))
  }

  private func warnOfOtherLogins(_ report: RevocationReport) {
    if ByteString(name) == StoredCA.administrator { return }
    if report.acceptsUserTokens {
      warn(of: "any from the members' token file, issuers or token webhook")
    }
    if report.isEtcdUser {
      warn(of: "those of the etcd user, and its password, until you change that")
    }
  }

  private func warn(of tokens: String) {
    Output.writeError("Warning: the user's tokens stay valid: \(tokens)\n")
  }

  /// Waits for the new admin.kubeconfig files. The revocation holds without them.
  private static func confirmFiles(of revision: Revision, by poll: MemberPoll) async {
    let members = try? await poll.credentials {
      !$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue
    }
    let silent = members?.filter { $0.credentials?.caRevision == nil }.map(\.name) ?? ["any member"]
    if silent.isEmpty {
      return Output.write("Each member that serves the API has a new admin.kubeconfig.\n")
    }
    Output.writeError(
      "Warning: a new admin.kubeconfig is not confirmed by \(silent.joined(separator: ", "))\n")
  }
}
