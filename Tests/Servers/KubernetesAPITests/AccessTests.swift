import Foundation
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication
@testable import KeelsonKubernetesRuntime

@Suite("Authorization of object requests", .serialized)
struct AccessTests {
  private static let path = "/api/v1/namespaces/shop/configmaps"
  private static let roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop"

  /// A server on which ann may read the objects of a namespace.
  private static func start() async throws -> TestServer {
    let server = try await TestServer()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let rules = #"[{"apiGroups":[""],"resources":["configmaps"],"verbs":["get","list","watch"]}]"#
    _ = try await server.text(
      "POST", roles + "/roles", #"{"metadata":{"name":"reader"},"rules":\#(rules)}"#)
    try await bind(server)
    return server
  }

  private static func bind(_ server: TestServer) async throws {
    let group = "rbac.authorization.k8s.io"
    let reply = try await server.sendRequest(
      "POST", roles + "/rolebindings",
      #"{"metadata":{"name":"ann"},"roleRef":{"apiGroup":"\#(group)","kind":"Role","name":"reader"},"#
        + #""subjects":[{"apiGroup":"\#(group)","kind":"User","name":"ann"}]}"#)
    #expect(reply.head.hasPrefix("HTTP/1.1 201 "), "\(reply.text)")
  }

  private static func status(_ reply: Response) -> Int {
    Int(reply.head.split(separator: " ").dropFirst().first ?? "") ?? 0
  }

  @Test("follows roles at once, and only for their subjects")
  func roles() async throws {
    let server = try await Self.start()
    try await server.create("one")
    #expect(Self.status(try await server.sendRequest("GET", Self.path, as: "ann")) == 200)
    let other = try await server.sendRequest("GET", Self.path, as: "bob")
    #expect(
      other.text.contains(
        #"configmaps is forbidden: User \"bob\" cannot list resource \"configmaps\" in API group \"\" in the namespace \"shop\""#
      ), "\(other.text)")
    #expect(
      Self.status(try await server.sendRequest("DELETE", Self.path + "/one", as: "ann")) == 403)
    #expect(
      Self.status(try await server.sendRequest("GET", "/api/v1/configmaps", as: "ann")) == 403)
    #expect(Self.status(try await server.sendRequest("GET", "/api/v1/nothing", as: "ann")) == 403)
    #expect(Self.status(try await server.sendRequest("GET", Self.path, as: "nobody")) == 401)
    #expect(Self.status(try await server.sendRequest("GET", "/version", isAnonymous: true)) == 200)
    for _ in 0..<20 {
      _ = try await server.text("DELETE", Self.roles + "/rolebindings/ann")
      #expect(Self.status(try await server.sendRequest("GET", Self.path, as: "ann")) == 403)
      try await Self.bind(server)
      #expect(Self.status(try await server.sendRequest("GET", Self.path, as: "ann")) == 200)
    }
    await server.stop()
  }

  @Test("follows roles that etcd clients write, although watches are notified late")
  func lateWatches() async throws {
    let server = try await Self.start()
    let hot = KeyRange(Bytes("/hot".utf8))
    let streams = (0..<8).map { _ in server.member.watches.openStream {} }
    for stream in streams { for _ in 0..<50_000 { _ = stream.create(WatchRequest(hot)) } }
    let key = Bytes("/registry/rolebindings/shop/ann".utf8)
    let binding = try #require(server.value(key))
    let steps: [(TransactionOperation.Step, status: Int)] = [
      (.deleteRange(DeleteRangeOperation(KeyRange(key))), 403),
      (.put(PutOperation(key: key, value: binding)), 200),
    ]
    #expect(try await server.sendRequest("GET", Self.path, as: "ann").status == 200)
    for (step, status) in steps {
      var write = TransactionOperation()
      write.success = [.put(PutOperation(key: hot.key, value: [])), step]
      try await server.applyCommand(.transaction(write))
      #expect(try await server.sendRequest("GET", Self.path, as: "ann").status == status)
    }
    for stream in streams { stream.close() }
    await server.stop()
  }

  @Test("ends a watch before the first change that its client may no longer see")
  func watch() async throws {
    let server = try await Self.start()
    let watch = try await server.watch(Self.path + "?watch=1", as: "ann")
    try await server.create("seen")
    try await watch.text(through: "seen")
    _ = try await server.text("DELETE", Self.roles + "/rolebindings/ann")
    try await server.create("hidden")
    let told = try await watch.textToEnd()
    #expect(told.contains(#""name":"seen""#) && !told.contains("hidden"), "\(told)")
    #expect(told.contains(#""type":"ERROR""#) && told.contains("cannot watch resource"), "\(told)")
    await server.stop()
  }

  @Test("is reported correctly to an administrator whose review is the first request")
  func review() async throws {
    let server = try await Self.start()
    let reply = try await server.text(
      "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews",
      #"{"spec":{"user":"ann","resourceAttributes":{"verb":"list","resource":"configmaps","namespace":"shop"}}}"#
    )
    #expect(reply.contains(#""allowed":true"#), "\(reply)")
    await server.stop()
  }

  @Test("is rechecked against the current roles, although a watch waits for a future revision")
  func laterRevision() async throws {
    let server = try await Self.start()
    // The watch is rechecked two seconds before its timeout.
    let watch = Self.path + "?watch=1&timeoutSeconds=3&resourceVersion=1000000"
    let reply = try await server.sendRequest("GET", watch, as: "ann")
    #expect(reply.status == 200 && reply.body.isEmpty, "\(reply.text)")
    await server.stop()
  }

  @Test("applies to impersonated requests")
  func impersonation() async throws {
    let server = try await Self.start()
    func sendRequest(_ name: String, as user: String? = nil) async throws -> Int {
      Self.status(
        try await server.sendRequest(
          "GET", Self.path, as: user, headers: "Impersonate-User: \(name)\r\n"))
    }
    #expect(try await sendRequest("ann") == 200)
    #expect(try await sendRequest("bob") == 403)
    #expect(try await sendRequest("ann", as: "bob") == 403)
    await server.stop()
  }

  @Test("gives anonymous users nothing, even with impersonation and whatever roles say")
  func anonymousImpersonation() async throws {
    let server = try await Self.start()
    try await server.allowEverything(to: "User", "system:anonymous")
    for headers in ["", "Impersonate-User: ann\r\n"] {
      let reply = try await server.sendRequest(
        "GET", Self.path, isAnonymous: true, headers: headers)
      #expect(Self.status(reply) == 403, "\(headers)")
    }
    await server.stop()
  }

  @Test("restricts the individual health checks to users whose roles allow them")
  func health() async throws {
    let server = try await Self.start()
    #expect(Self.status(try await server.sendRequest("GET", "/livez", as: "ann")) == 200)
    #expect(Self.status(try await server.sendRequest("GET", "/livez/ping", as: "ann")) == 403)
    #expect(Self.status(try await server.sendRequest("POST", "/livez", as: "ann")) == 403)
    #expect(Self.status(try await server.sendRequest("GET", "/livez/ping")) == 200)
    await server.stop()
  }

  @Test("ends an idle watch whose token is no longer valid")
  func replacedToken() async throws {
    var known: AuthenticationOptions?
    let server = try await TestServer { known = $0 }
    let clients = try #require(known)
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let watch = try await server.watch("/api/v1/configmaps?watch=1")
    // A watch whose token is still valid continues.
    server.api.endRevokedWatches()
    try await server.create("sentinel")
    try await watch.text(through: "sentinel")
    clients.replaceAdministratorToken("another")
    server.api.endRevokedWatches()
    let told = try await watch.textToEnd()
    #expect(told.contains(#""type":"ERROR""#) && told.contains("Unauthorized"), "\(told)")
    await server.stop()
  }

  /// Blocks all four threads that can read roles.
  private static func holdReaders(of server: TestServer) async throws -> HeldThreads {
    let held = HeldThreads()
    for _ in 0..<4 { #expect(server.api.context.readers.submit { held.hold() }) }
    try await held.wait(for: 4)
    return held
  }

  /// Writes more roles than an event loop reads by itself, and rewrites the ConfigMap `one`.
  private static func changeRolesAndObject(on server: TestServer) async throws {
    var write = TransactionOperation()
    write.success = (0..<8).map { number in
      let key = Bytes("/registry/roles/shop/r\(number)".utf8)
      return .put(PutOperation(key: key, value: Bytes(repeating: 0x78, count: 9_000)))
    }
    let key = Bytes("/registry/configmaps/shop/one".utf8)
    let value = try #require(server.value(key))
    write.success.append(.put(PutOperation(key: key, value: value)))
    try await server.applyCommand(.transaction(write))
  }

  @Test("ends a watch at its timeout, although roles had to be read for its last change")
  func watchEnd() async throws {
    let server = try await Self.start()
    let revision = try await server.create("one")
    let watch = try await server.watch(
      Self.path + "?watch=1&timeoutSeconds=3&resourceVersion=\(revision)", as: "ann")
    let held = try await Self.holdReaders(of: server)
    try await Self.changeRolesAndObject(on: server)
    // The watch times out while no thread is free to read the roles.
    try await Task.sleep(for: .seconds(3))
    held.release(4)
    #expect(try await watch.textToEnd().contains(#""type":"MODIFIED""#))
    await server.stop()
  }

  @Test("makes a watch wait, rather than end, while too many others wait for roles to be read")
  func busyReaders() async throws {
    let server = try await Self.start()
    let revision = try await server.create("one")
    let watch = try await server.watch(
      Self.path + "?watch=1&resourceVersion=\(revision)", as: "ann")
    let held = try await Self.holdReaders(of: server)
    while server.api.context.readers.submit({}) {}
    try await Self.changeRolesAndObject(on: server)
    // Nothing shows that the watch has found the queue full. If it comes later, the result is the same.
    try await Task.sleep(for: .milliseconds(300))
    held.release(4)
    let told = try await watch.text(through: "MODIFIED")
    #expect(told.contains(#""type":"MODIFIED""#) && !told.contains("ERROR"), "\(told)")
    await server.stop()
  }

  @Test("lets policies take objects of a new kind as parameters, for users who may read them")
  func newKind() async throws {
    let server = try await Self.start()
    let group = "rbac.authorization.k8s.io"
    let rules =
      #"[{"apiGroups":["admissionregistration.k8s.io"],"resources":["*"],"verbs":["create"]},"#
      + #"{"apiGroups":["example.org"],"resources":["boats"],"verbs":["get"]}]"#
    _ = try await server.text(
      "POST", "/apis/\(group)/v1/clusterroles", #"{"metadata":{"name":"a"},"rules":\#(rules)}"#)
    _ = try await server.text(
      "POST", "/apis/\(group)/v1/clusterrolebindings",
      #"{"metadata":{"name":"a"},"roleRef":{"apiGroup":"\#(group)","kind":"ClusterRole","name":"a"},"#
        + #""subjects":[{"apiGroup":"\#(group)","kind":"User","name":"ann"}]}"#)
    // From here on, only the kind has to be read for ann.
    #expect(Self.status(try await server.sendRequest("GET", Self.path, as: "ann")) == 200)
    let definition = try await server.sendRequest(
      "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      #"{"metadata":{"name":"boats.example.org"},"spec":{"group":"example.org","scope":"Namespaced","#
        + #""names":{"kind":"Boat","plural":"boats"},"versions":[{"name":"v1","served":true,"#
        + #""storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}"#)
    #expect(Self.status(definition) == 201, "\(definition.text)")
    let policy = try await server.sendRequest(
      "POST", "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
      #"{"metadata":{"name":"p"},"spec":{"paramKind":{"apiVersion":"example.org/v1","kind":"Boat"},"#
        + #""matchConstraints":{"resourceRules":[{"operations":["CREATE"],"apiGroups":[""],"#
        + #""apiVersions":["v1"],"resources":["pods"]}]},"validations":[{"expression":"true"}]}}"#,
      as: "ann")
    #expect(Self.status(policy) == 201, "\(policy.text)")
    await server.stop()
  }
}
