internal import KeelsonAuthorization
package import KeelsonClient
package import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonSourceClients

extension ClusterStatus {
  /// Asks through the Kubernetes API.
  /// - Parameter timeout: nil for that of the client.
  package static func ask(_ client: APIClient, timeout: Duration?) async throws -> ClusterStatus {
    let response: (status: Int, body: Value)
    do throws(ConnectionError) {
      response = try await client.send(
        "GET", String(InspectionEndpoint.health.rawValue), query: [("view", "cluster")],
        timeout: timeout)
    } catch {
      guard error.kind == .connection else { throw error }
      throw Failure(
        .error,
        "\(error)\nCheck the server's name, and its port, which is usually 6443."
          + "\nA member opens the Kubernetes API only once it has had a leader."
          + " Run 'keelsonctl status' on a member's machine.", cause: error)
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

  /// Asks through the etcd API.
  package static func ask(_ client: StoreClient, _ connector: any ClusterConnector) async throws
    -> ClusterStatus
  {
    var json: String
    do throws(KeelsonError) {
      json = try await client.clusterReport()
    } catch {
      guard error.code == .unimplemented, let other = await Self.firstReport(connector)
      else { return try await explain(error, connector) }
      json = other
    }
    return ClusterStatus(try Value(json: Bytes(json.utf8)))
  }

  /// Asks the endpoints in turn. During an upgrade, only some of them have a status.
  private static func firstReport(_ connector: any ClusterConnector) async -> String? {
    for endpoint in connector.endpoints {
      let client = try? connector.client(of: [endpoint], observer: nil)
      let report = try? await client?.clusterReport()
      await client?.shutdown()
      if let report { return report }
    }
    return nil
  }

  /// Returns what can be found out although the request has failed, or else throws its error.
  private static func explain(_ error: KeelsonError, _ connector: any ClusterConnector) async throws
    -> ClusterStatus
  {
    switch error.code {
    case .unimplemented:
      throw Failure(
        .error,
        "the server has no status: it is etcd, or an earlier release of Keelson; use"
          + " 'keelsonctl endpoint status --cluster' and 'keelsonctl alarm list'")
    case .connectionFailed:
      throw Failure(
        .error, "\(error.message)\nIf this member is down, name another one with --endpoints.",
        cause: error)
    case .deadlineExceeded, .unavailable:
      // A login needs a leader, and so does a member's first start.
      let members = await concurrently(connector.endpoints) { await Self.member(at: $0, connector) }
      guard members.contains(where: \.responds) else { throw error }
      return ClusterStatus(members, after: ByteString(error.message))
    default: throw error
    }
  }

  /// Reads a member's problems where its web page does, which needs no login.
  private static func member(at endpoint: String, _ connector: any ClusterConnector) async
    -> Member
  {
    let client = try? connector.probe(of: endpoint)
    let page = try? await client?.page("/metrics/recent?after=\(Int64.max)")
    await client?.shutdown()

    let problems = page.flatMap { (try? Value(json: $0))?["problems"] }
    return Member(
      id: nil, name: ByteString(endpoint), role: "unknown", release: nil,
      report: problems.map { .object(["problems": $0]) })
  }
}
