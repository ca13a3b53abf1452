internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSourceClients
internal import KeelsonURLs

/// The data of the console's views of objects. It is no proxy: the page can reach only these few
/// reads, and none of them returns the values of a Secret.
package struct ConsoleAPI: Sendable {
  typealias Response = (status: Int, body: Value)

  let client: APIClient
  let commands: CommandContext

  package init(_ client: APIClient, commands: CommandContext) {
    self.client = client
    self.commands = commands
  }

  /// Throws unless the server accepts the user. This also runs a credential plugin while the user
  /// still looks at the terminal.
  package func checkLogin() async throws {
    let (status, response) = try await session()
    guard status < 300 else {
      throw Failure(.error, "\(client.server): \(response.string("message")) (status \(status))")
    }
  }

  static func failure(_ status: Int, _ message: String) -> Response {
    (status, .object(["message": .string(ByteString(message))]))
  }

  func response(to path: String, _ query: QueryParameters) async -> Response {
    do {
      let response = try await read(path, query)
      // For the page, 401 means that the console's own token is wrong.
      return response.status == 401
        ? Self.failure(403, "the server no longer accepts the kubeconfig's credentials") : response
    } catch {
      let failure = Failure(error)
      let status = [.badConnection: 502, .badArguments: 400][failure.status]
      return Self.failure(status ?? (error is ReviewTarget.Denied ? 403 : 500), failure.message)
    }
  }

  func session() async throws -> Response {
    let (status, review) = try await client.send(
      "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", body: Value.emptyObject.json)
    guard let user = review[path: "status", "userInfo"] else { return (status, review) }
    return (
      200,
      user.with("extra", nil).with("cluster", .string(ByteString(client.clusterName)))
        .with("namespace", client.namespace.map { .string(ByteString($0)) })
        .with("commands", commands.value)
    )
  }

  private func read(_ path: String, _ query: QueryParameters) async throws -> Response {
    func text(_ name: String) -> String { String(query[ByteString(name)] ?? "") }
    func forward(to endpoint: InspectionEndpoint) async throws -> Response {
      try await get(endpoint, query.all.map { (String($0.name), String($0.value)) })
    }
    let namespace = text("namespace").isEmpty ? nil : text("namespace")
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw Failure.badArguments("the namespace \(complaint)")
    }

    let target = try await ReviewTarget(APISource(client))
    switch path {
    case "/api/session": return try await session()
    case "/api/history": return try await forward(to: .history)
    case "/api/operations":
      return try await OperationPage.read(query) { try await get(.history, $0) }
    case "/api/search": return try await forward(to: .search)
    case "/api/health": return try await forward(to: .health)
    case "/api/usage": return try await forward(to: .usage)
    case "/api/sets":
      let names: [String] = ["applySet", "diff", "namespace", "version", "view"]
      return try await client.send(
        "GET", String(AtomicRequest.path),
        query: names.map { ($0, text($0)) }.filter { !$0.1.isEmpty })
    case "/api/object":
      return try await object(text("apiVersion"), text("plural"), namespace, text("name"))
    case "/api/findings": return (200, try await target.findings().report.value)
    case "/api/who-can":
      let report = try await target.whoCan(
        text("verb"), text("resource"), subresource: text("subresource"),
        namespace: namespace ?? "", isIndirect: text("indirect") == "true"
      )
      return (200, report.value)
    case "/api/rights":
      let user = try AccessSubject(arguments: [text("subject")]).user(
        in: text("groups").split(separator: ",").map(ByteString.init))
      return (200, try await target.access(in: namespace).rights(of: user).value)
    default: return Self.failure(404, "not found")
    }
  }

  private func get(_ endpoint: InspectionEndpoint, _ parameters: [(String, String)]) async throws
    -> Response
  {
    try await client.send(
      "GET", String(endpoint.rawValue), query: parameters.map { (percentEncoded($0), $1) })
  }

  private func object(_ apiVersion: String, _ plural: String, _ namespace: String?, _ name: String)
    async throws -> Response
  {
    // Any other path could lead to a list of Secrets, or to a proxy.
    let (group, version) = ResourceTable.groupAndVersion(ByteString(apiVersion))
    guard
      [group.isEmpty ? "core" : group, version, ByteString(plural)].allSatisfy(
        NameRules.isSubdomain),
      !["watch", "proxy"].contains(plural), !["", ".", ".."].contains(name),
      !name.utf8.contains(UInt8(ascii: "/"))
    else { throw Failure.badArguments("the link names no object") }

    let (status, object) = try await client.send(
      "GET",
      APIClient.path(
        ByteString(apiVersion), ByteString(plural), in: namespace.map(ByteString.init)) + "/"
        + percentEncoded(name))
    guard status == 200 else { return Self.failure(status, String(object.string("message"))) }
    guard object.string("metadata", "name") == ByteString(name) else {
      throw Failure.badArguments("the link names no object")
    }
    let shown = ObjectChange.redacted(
      object, isSecret: object.string("kind") == ResourceType.secrets.kind)
    return (200, Value.object(["yaml": .string(shown.yaml)]).with("metadata", shown["metadata"]))
  }
}
