import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonIdentity
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization

@testable import KeelsonControllers
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication
@testable import KeelsonKubernetesMetrics

/// An HTTP response.
struct Response {
  /// The status line and the header fields.
  let head: String
  let body: Data

  var status: Int { Int(head.split(separator: " ").dropFirst().first ?? "") ?? 0 }

  var text: String { String(decoding: body, as: UTF8.self) }

  init(_ received: Data) throws {
    let line = Data("\r\n".utf8)
    guard let end = received.firstRange(of: line + line) else {
      throw HarnessError("that is no answer: \(String(decoding: received, as: UTF8.self))")
    }
    head = String(decoding: received[..<end.lowerBound], as: UTF8.self)
    var rest = received[end.upperBound...]
    guard head.contains("transfer-encoding: chunked") else {
      body = rest
      return
    }
    var body = Data()
    while let end = rest.firstRange(of: line),
      let count = Int(String(decoding: rest[..<end.lowerBound], as: UTF8.self), radix: 16),
      count > 0
    {
      body += rest.dropFirst(end.upperBound - rest.startIndex).prefix(count)
      rest = rest.dropFirst(end.upperBound - rest.startIndex + count + line.count)
    }
    self.body = body
  }
}

/// The logged lines, in order.
final class Notices: Sendable {
  private let lines = Mutex<[String]>([])

  var all: [String] { lines.withLock { $0 } }

  func append(_ line: String) { lines.withLock { $0.append(line) } }

  func append(_ notice: MemberNotice) {
    append("\(notice.message): \(notice.details.map(\.value).joined(separator: " "))")
  }

  /// Waits for a line that contains `text`.
  func wait(for text: String) async throws {
    try await waitUntil("\(text) in \(all)") { all.contains { $0.contains(text) } }
  }
}

/// Passes requests to the API, as if their connections had presented `certificate`, if there is one.
private final class TestHandler: HTTPHandler {
  let api: KubernetesAPI
  let certificate: Bytes?
  let lastResponder = Mutex<HTTPResponder?>(nil)

  init(api: KubernetesAPI, certificate: Bytes?) {
    (self.api, self.certificate) = (api, certificate)
  }

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    var request = request
    if let certificate {
      request.peer = PeerIdentity(remoteAddress: "", certificates: [certificate])
    }
    lastResponder.withLock { $0 = responder }
    api.handle(request, responder: responder)
  }
}

/// A member that serves the Kubernetes API within the test's own process, and without TLS.
final class TestServer: Sendable {
  let member: Member
  let api: KubernetesAPI
  /// The logged lines.
  let notices = Notices()
  /// The RBAC authorizer of the API.
  let keyAuthorizer: RegistryKeyAuthorizer
  private let transport = TransportMetrics()
  private let server = HTTPServer(eventLoops: 2)
  private let folder: TemporaryDirectory
  private let handler: TestHandler
  let port: Int
  static let token = "a-token"
  private static let users =
    ["n1", "n2", "n4", "n5"].map { "\($0)-token,system:node:\($0),9,\"system:nodes\"\n" }.joined()
      + """
      ann-token,ann,7,"devs,team"
      bob-token,bob,8
      nameless-token,system:node:,10,"system:nodes"
      alone-token,system:node:n1,11
      member-token,member,12,"system:nodes"

      """

  /// - Parameter auditLog: records the requests.
  /// - Parameter metrics: count the requests.
  /// - Parameter slowRequestNanoseconds: requests that take longer are logged.
  /// - Parameter other: the member to serve; nil starts a new one.
  /// - Parameter certificate: the client certificate of all connections, in DER; nil for none.
  /// - Parameter change: configures additional authentication methods.
  init(
    auditLog: AuditLog? = nil, metrics: RequestMetrics = RequestMetrics(),
    slowRequestNanoseconds: Int64 = .max, member other: Member? = nil,
    certificate: Bytes? = nil, _ change: (inout AuthenticationOptions) -> Void = { _ in }
  ) async throws {
    folder = try TemporaryDirectory()
    member =
      try other
      ?? Member.start(configuration: MemberConfiguration(dataDirectory: folder.path + "/data"))
    keyAuthorizer = RegistryKeyAuthorizer(member)
    var clients = AuthenticationOptions(
      administrator: "admin", token: ByteString(Self.token),
      others: try StaticTokens(Bytes(Self.users.utf8)))
    change(&clients)
    let log = notices
    api = KubernetesAPI(
      member: member, clients: clients, keyAuthorizer: keyAuthorizer,
      serverAddress: "127.0.0.1:6443",
      metrics: metrics, auditLog: auditLog, slowRequestNanoseconds: slowRequestNanoseconds
    ) { log.append($0) }
    var configuration = ServerConfiguration()
    configuration.metrics = transport
    handler = TestHandler(api: api, certificate: certificate)
    configuration.http = handler
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    guard case .tcp(_, let port) = endpoint else { throw HarnessError("\(endpoint) has no port") }
    self.port = port
  }

  var lastResponder: HTTPResponder? { handler.lastResponder.withLock { $0 } }

  func stop() async {
    api.endWatches()
    api.stopControllers()
    member.stop()
    await server.shutdown(graceSeconds: 1)
  }

  /// Starts the controllers, and waits until they have created the default objects.
  func startControllers() async throws {
    try await withCheckedThrowingContinuation { continuation in
      do throws(MemberError) {
        try api.startControllers(
          ControllerSelection(), authorities: nil, log: { [notices] in notices.append($0) }
        ) { continuation.resume() }
      } catch { continuation.resume(throwing: error) }
    }
  }

  /// Opens a watch, and returns once the server has accepted it.
  /// - Parameter marker: the client stops reading after this string, until it is resumed.
  func watch(
    _ path: String, as user: String? = nil, with token: String? = nil,
    pausingAfter marker: String? = nil
  ) async throws -> OpenWatch {
    let token = token ?? user.map { "\($0)-token" } ?? Self.token
    let request =
      "GET \(path) HTTP/1.1\r\nAuthorization: Bearer \(token)\r\nConnection: close\r\n\r\n"
    let watch = try OpenWatch(Data(request.utf8), port: port, pausingAfter: marker)
    let response = try await watch.head()
    guard response.status == 200 else { throw HarnessError(response.head + response.text) }
    return watch
  }

  /// Waits until exactly `count` clients are connected.
  func waitForConnections(_ count: Int) async throws {
    try await waitUntil("\(count) open connections") {
      transport.openConnections.load(ordering: .relaxed) == count
    }
  }

  /// Returns whether a key exists.
  func has(_ key: String) -> Bool {
    let key = Bytes(key.utf8)
    return member.store.get(key, in: 0..<key.count).record != nil
  }

  /// Returns the value of a key; nil if it does not exist.
  func value(_ key: Bytes) -> Bytes? {
    member.store.get(key, in: 0..<key.count).record?.value
  }

  /// Waits until a key exists.
  func wait(for key: String) async throws { try await waitUntil(key) { has(key) } }

  /// Sends a request on its own connection, and reads the response.
  /// - Parameter user: the requesting user; nil for the administrator.
  /// - Parameter token: the bearer token of another user.
  /// - Parameter type: the content type of the body.
  func sendRequest(
    _ method: String = "GET", _ path: String, _ body: String = "", accept: String = "*/*",
    isAnonymous: Bool = false, as user: String? = nil, with token: String? = nil,
    headers: String = "", type: String = "application/json"
  ) async throws -> Response {
    let token = token ?? user.map { "\($0)-token" } ?? Self.token
    let proof = isAnonymous ? "" : "Authorization: Bearer \(token)\r\n"
    let request =
      "\(method) \(path) HTTP/1.1\r\n\(proof)\(headers)Accept: \(accept)\r\n"
      + "Content-Type: \(type)\r\n"
      + "Connection: close\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
    // Blocking would starve the cooperative thread pool, which other tests share.
    return try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread { [port] in
        continuation.resume(
          with: Result {
            try Response(Self.exchange(Data(request.utf8), port: port))
          })
      }
    }
  }

  /// Returns the body of a response as a string.
  func text(
    _ method: String = "GET", _ path: String, _ body: String = "", as user: String? = nil
  ) async throws -> String {
    try await sendRequest(method, path, body, as: user).text
  }

  /// Creates a role that allows everything, and binds it to a subject whose `kind` is "User" or "Group".
  func allowEverything(to kind: String, _ name: String) async throws {
    let group = "rbac.authorization.k8s.io"
    _ = try await text(
      "POST", "/apis/\(group)/v1/clusterroles",
      #"{"metadata":{"name":"all"},"rules":[{"apiGroups":["*"],"resources":["*"],"verbs":["*"]}]}"#)
    _ = try await text(
      "POST", "/apis/\(group)/v1/clusterrolebindings",
      #"{"metadata":{"name":"all"},"roleRef":{"apiGroup":"\#(group)","kind":"ClusterRole","name":"all"},"#
        + #""subjects":[{"apiGroup":"\#(group)","kind":"\#(kind)","name":"\#(name)"}]}"#)
  }

  /// Writes a record as etcd's clients do.
  func put(_ key: String, _ value: String) async throws {
    try await applyCommand(.put(PutOperation(key: Bytes(key.utf8), value: Bytes(value.utf8))))
  }

  /// Deletes records in one transaction, as etcd's clients do.
  func delete(prefix: String) async throws {
    try await applyCommand(.deleteRange(DeleteRangeOperation(.prefix(Bytes(prefix.utf8)))))
  }

  /// Applies a command to the store as its members do.
  func applyCommand(_ command: StoreCommand) async throws {
    let result = await withCheckedContinuation { continuation in
      member.propose(.store(command)) { result, _ in continuation.resume(returning: result) }
    }
    _ = try result.get()
  }

  /// Creates an object that holds a string, and returns its revision.
  @discardableResult
  func create(_ name: String, label: String = "a", data: String = "") async throws -> Int {
    let object =
      #"{"metadata":{"name":"\#(name)","labels":{"l":"\#(label)"}},"data":{"k":"\#(data)"}}"#
    let reply = try await text("POST", "/api/v1/namespaces/shop/configmaps", object)
    guard let revision = reply.firstMatch(of: /"resourceVersion":"([0-9]+)"/) else {
      throw HarnessError(reply)
    }
    return Int(revision.1) ?? 0
  }

  /// Sends the administrator's request without a body, and reads nothing. Closing the handle disconnects the client.
  func begin(_ method: String, _ path: String) throws -> FileHandle {
    let connection = try Self.connection(port: port)
    let request = "\(method) \(path) HTTP/1.1\r\nAuthorization: Bearer \(Self.token)\r\n\r\n"
    try connection.write(contentsOf: Data(request.utf8))
    return connection
  }

  private static func exchange(_ request: Data, port: Int) throws
    -> Data
  {
    let connection = try connection(port: port)
    try connection.write(contentsOf: request)
    return try connection.readToEnd() ?? Data()
  }

  static func connection(port: Int) throws -> FileHandle {
    FileHandle(fileDescriptor: try RawSocket.connect(port: port), closeOnDealloc: true)
  }
}
