internal import ArgumentParser
internal import KeelsonAuthorization
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows whether the cluster is healthy, and what to do about each problem.",
    usage: "keelsonctl kube status [options]",
    discussion: """
      It shows the members, their releases, the space, the history, the backups and the \
      certificates. One member asks all others, and needs no leader for that.

      The exit code is 0 if the cluster is healthy, 1 if there is a warning or something could not \
      be checked, and 2 if there is an error or no member responds.
      """,
    examples: ["keelsonctl kube status", "keelsonctl kube status -o json"])

  @OptionGroup var format: UsageFormat
  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  /// A monitor must not wait for minutes. The member waits three seconds for the others.
  private static let timeout = Duration.seconds(15)

  func run() async throws {
    try format.check()
    let status =
      if let client = try kube.client(global) {
        try await ask(client)
      } else {
        try await ask(Session.ofObjects(global, toleratesOutage: true))
      }

    if format.output != nil {
      Output.write(status.value.indentedJSON + [UInt8(ascii: "\n")])
    } else {
      Output.write(styled: Bytes(StatusText(status, palette: .standardOutput).text.utf8))
    }

    switch status.health {
    case .healthy: return
    case .warning: throw CheckFailed()
    // Every failure of this command has the exit code 2, and the output has the reason already.
    case .error: throw Failure(.error, "")
    }
  }

  private func ask(_ client: APIClient) async throws -> ClusterStatus {
    let response: (status: Int, body: Value)
    do throws(ConnectionError) {
      response = try await client.send(
        "GET", String(InspectionEndpoint.health.rawValue), query: [("view", "cluster")],
        timeout: Plugin.flags?.timeoutSeconds == nil ? Self.timeout : nil)
    } catch {
      guard error.kind == .connection else { throw error }
      throw Failure(
        .error,
        "\(error)\nCheck the server's name, and its port, which is usually 6443."
          + "\nA member opens the Kubernetes API only once it has had a leader."
          + " Run 'keelsonctl status' on a member's machine.")
    }

    guard response.status == 200 else {
      try await APISource(client).requireKeelson(for: "status", after: response.status)
      let message = response.body.string("message", or: "unexpected response \(response.status)")
      throw Failure(.error, message)
    }
    guard response.body["members"] != nil else {
      throw Failure(
        .error, "the server has no status: it is 'keelson open', or an earlier release of Keelson")
    }
    return ClusterStatus(response.body)
  }

  private func ask(_ session: Session) async throws -> ClusterStatus {
    var json: String
    do throws(KeelsonError) {
      json = try await session.client.clusterReport()
    } catch {
      guard error.code == .unimplemented, let other = await Self.firstReport(session.settings)
      else { return try await explain(error, session.settings) }
      json = other
    }
    return ClusterStatus(try Value(json: Bytes(json.utf8)))
  }

  /// Asks the endpoints in turn. During an upgrade, only some of them have a status.
  private static func firstReport(_ settings: Settings) async -> String? {
    for endpoint in settings.endpoints {
      let client = try? settings.client(of: [endpoint])
      let report = try? await client?.clusterReport()
      await client?.shutdown()
      if let report { return report }
    }
    return nil
  }

  /// Returns what can be found out although the request has failed, or else throws its error.
  private func explain(_ error: KeelsonError, _ settings: Settings) async throws -> ClusterStatus {
    switch error.code {
    case .unimplemented:
      throw Failure(
        .error,
        "the server has no status: it is etcd, or an earlier release of Keelson; use"
          + " 'keelsonctl endpoint status --cluster' and 'keelsonctl alarm list'")
    case .connectionFailed:
      throw Failure(
        .error, "\(error.message)\nIf this member is down, name another one with --endpoints.")
    case .deadlineExceeded, .unavailable:
      // A login needs a leader, and so does a member's first start.
      let members = await concurrently(settings.endpoints) { await Self.member(at: $0, settings) }
      guard members.contains(where: \.responds) else { throw error }
      return ClusterStatus(members, after: ByteString(error.message))
    default: throw error
    }
  }

  /// Reads a member's problems where its web page does, which needs no login.
  private static func member(at endpoint: String, _ settings: Settings) async
    -> ClusterStatus.Member
  {
    let client = try? settings.probe(of: endpoint)
    let page = try? await client?.page("/metrics/recent?after=\(Int64.max)")
    await client?.shutdown()

    let problems = page.flatMap { (try? Value(json: $0))?["problems"] }
    return ClusterStatus.Member(
      id: nil, name: ByteString(endpoint), role: "unknown", release: nil,
      report: problems.map { .object(["problems": $0]) })
  }
}
