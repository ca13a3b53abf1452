import Foundation
import KeelsonEtcdProtocol
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTelemetry
import SwiftProtobuf
import Synchronization
import Testing

@testable import KeelsonAudit
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("The audit log", .serialized)
struct AuditLogTests {
  private static let maps = "/api/v1/namespaces/shop/configmaps"

  private static func policy(_ rules: String) throws -> AuditPolicy {
    try AuditPolicy(
      Bytes("{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [\(rules)]}".utf8))
  }

  private static func log(
    _ path: String, _ rules: String = "{level: Request}",
    onNotice: @escaping @Sendable (MemberNotice) -> Void = { _ in }
  ) throws -> AuditLog {
    AuditLog(try policy(rules), to: try #require(LogFile(path)), log: onNotice)
  }

  /// Returns the value of a metric.
  private static func count(_ name: String, of log: AuditLog?) -> String {
    let registry = MetricRegistry()
    AuditLog.register(log, in: registry)
    return registry.exposition().split(separator: "\n").first { $0.hasPrefix(name) }
      .flatMap { $0.split(separator: " ").last.map(String.init) } ?? ""
  }

  @Test("records each request's sender, its action, and what allowed or denied it")
  func events() async throws {
    let folder = try TemporaryDirectory()
    let path = folder.path + "/audit.log"
    let log = try Self.log(path)
    let server = try await TestServer(auditLog: log)
    try log.start()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try await server.create("one", data: "hidden")
    _ = try await server.sendRequest("GET", Self.maps, as: "ann", headers: "Audit-Id: mine\r\n")
    _ = try await server.sendRequest("GET", Self.maps, as: "nobody")
    _ = try await server.sendRequest("GET", Self.maps, headers: "Impersonate-User: bob\r\n")
    _ = try await server.text("GET", Self.maps + "?watch=1&timeoutSeconds=1")
    let options = #"{"propagationPolicy":"Orphan"}"#
    _ = try await server.text("DELETE", "/api/v1/namespaces/shop/pods/none", options)
    let reply = try await server.sendRequest("GET", "/livez", isAnonymous: true)
    await server.stop()
    log.stop()

    let text = try String(contentsOfFile: path, encoding: .utf8)
    #expect(!text.contains("hidden"))
    let events = try text.split(separator: "\n").map { line in
      try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
    }
    func find(_ stage: String, _ verb: String, _ user: String?, code: Int) -> [String: Any]? {
      events.first { event in
        event["stage"] as? String == stage && event["verb"] as? String == verb
          && (event["user"] as? [String: Any])?["username"] as? String == user
          && (event["responseStatus"] as? [String: Any])?["code"] as? Int == code
      }
    }
    let made = try #require(find("ResponseComplete", "create", "admin", code: 201))
    #expect((made["requestObject"] as? [String: Any])?["kind"] as? String == "Namespace")
    #expect((made["sourceIPs"] as? [String]) == ["127.0.0.1"])
    let refused = try #require(find("ResponseComplete", "list", "ann", code: 403))
    #expect(refused["auditID"] as? String == "mine")
    let annotations = refused["annotations"] as? [String: String]
    #expect(annotations?["authorization.k8s.io/decision"] == "forbid")
    #expect(find("ResponseStarted", "list", nil, code: 401) != nil)
    let other = try #require(find("ResponseComplete", "list", "admin", code: 403))
    #expect((other["impersonatedUser"] as? [String: Any])?["username"] as? String == "bob")
    #expect(find("ResponseStarted", "watch", "admin", code: 200) != nil)
    #expect(find("ResponseComplete", "watch", "admin", code: 200) != nil)
    let deleted = try #require(find("ResponseComplete", "delete", "admin", code: 404))
    let sent = deleted["requestObject"] as? [String: Any]
    #expect(sent?["propagationPolicy"] as? String == "Orphan")
    #expect(find("ResponseComplete", "get", "system:anonymous", code: 200) != nil)
    #expect(reply.head.lowercased().contains("audit-id: "))
    // Each request has an event for its arrival, except the unauthenticated one.
    #expect(events.count { $0["stage"] as? String == "RequestReceived" } == 7)
    #expect(Self.count("apiserver_audit_event_total", of: log) == "\(events.count)")
  }

  @Test(
    "records the resource version of an update in protobuf", arguments: ["Metadata", "Request"])
  func protobufUpdate(level: String) async throws {
    let folder = try TemporaryDirectory()
    let path = folder.path + "/audit.log"
    let log = try Self.log(path, "{level: \(level), verbs: [update]}")
    let server = try await TestServer(auditLog: log)
    try log.start()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let version = Value.string(ByteString(try await server.create("one", data: "a")))
    let map = Value.object([
      "apiVersion": "v1", "kind": "ConfigMap",
      "metadata": .object(["name": "one", "resourceVersion": version]),
    ])
    // A message this short consists of ASCII bytes.
    let body = String(decoding: try ObjectCodec.encode(map, as: .protobuf).bytes, as: UTF8.self)
    _ = try await server.sendRequest(
      "PUT", Self.maps + "/one", body, type: "application/vnd.kubernetes.protobuf")
    await server.stop()
    log.stop()

    let line = try #require(
      try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").last)
    let event = try Value(json: Bytes(line.utf8))
    #expect(event[path: "responseStatus", "code"] == 200)
    #expect(event[path: "objectRef", "resourceVersion"] == version)
  }

  @Test("fails no request if the disk rejects writes, and counts and reports the failure")
  func fullDisk() async throws {
    let notices = Mutex<[MemberNotice]>([])
    let log = try Self.log("/dev/full") { notice in notices.withLock { $0.append(notice) } }
    let server = try await TestServer(auditLog: log)
    try log.start()
    #expect(try await server.sendRequest("GET", "/version").head.hasPrefix("HTTP/1.1 200 "))
    await server.stop()
    log.stop()
    #expect(notices.withLock { $0.count } == 1)
    #expect(Self.count("apiserver_audit_error_total", of: log) == "2")
    #expect(Self.count("apiserver_audit_event_total", of: log) == "0")
  }

  @Test("drops and counts events while too many wait to be written")
  func bound() throws {
    let folder = try TemporaryDirectory()
    let log = try Self.log(folder.path + "/audit.log")
    var record = try #require(
      AuditRecord(
        "id", RequestAttributes(method: "GET", path: "/api/v1/namespaces/a/pods", .init("")),
        target: "/", by: nil, from: [], userAgent: "", at: 1, log.policy))
    record.setRequestBody(.string(ByteString(repeating: "x", count: 1 << 20)))
    // The writer has not started yet.
    for _ in 0..<20 { log.add(record, .responseComplete) }
    let lost = try #require(Int(Self.count("apiserver_audit_error_total", of: log)))
    #expect(lost == 20 - KubernetesLimits.auditQueueBytes / record.byteCount)
    try log.start()
    log.stop()
    #expect(Self.count("apiserver_audit_event_total", of: log) == "\(20 - lost)")
    log.add(record, .responseComplete)
    #expect(Self.count("apiserver_audit_error_total", of: log) == "\(lost + 1)")
  }

  @Test("is disabled: responses still have an audit ID for each request")
  func off() async throws {
    let server = try await TestServer()
    func id(_ given: String = "") async throws -> String {
      let header = given.isEmpty ? "" : "Audit-Id: \(given)\r\n"
      let head = try await server.sendRequest("GET", "/version", headers: header).head
      let line = head.split(separator: "\r\n").first { $0.lowercased().hasPrefix("audit-id: ") }
      return String(line?.dropFirst(10) ?? "")
    }
    #expect(try await id("mine") == "mine")
    let own = [try await id(), try await id(), try await id(String(repeating: "x", count: 300))]
    #expect(own.allSatisfy { $0.count == 36 } && Set(own).count == 3, "\(own)")
    #expect(Self.count("apiserver_audit_event_total", of: nil) == "0")
    await server.stop()
  }

  @Test("records the keys of etcd API calls, but no values")
  func calls() async throws {
    let folder = try TemporaryDirectory()
    let path = folder.path + "/audit.log"
    let log = try Self.log(
      path,
      #"{level: None, nonResourceURLs: ["/etcdserverpb.Maintenance/*"]},"#
        + #"{level: None, resources: [{group: "", resources: [events]}]}, {level: Request}"#)
    let server = try await TestServer()
    let endpoint = try await EtcdEndpoint(server, audit: log)
    try log.start()
    let ann = try await endpoint.connect("ann", ["devs"])
    let boss = try await endpoint.connect("boss", ["system:masters"])
    func put(_ key: String) -> Etcdserverpb_PutRequest {
      .with {
        $0.key = Data(key.utf8)
        $0.value = Data("hidden".utf8)
      }
    }
    #expect(try await boss.may("KV/Put", put("/registry/secrets/shop/s")))
    #expect(!(try await ann.may("KV/Put", put("/registry/example.com/boats/shop/b"))))
    #expect(try await ann.may("KV/Put", put("/own key")))
    // A transaction's other operations do not hide its reads.
    let all = Etcdserverpb_RangeRequest.with {
      $0.key = Data([0])
      $0.rangeEnd = Data([0])
    }
    let transaction = Etcdserverpb_TxnRequest.with {
      $0.success = [
        .with { $0.requestPut = put("/registry/events/shop/e") }, .with { $0.requestRange = all },
      ]
    }
    #expect(try await boss.may("KV/Txn", transaction))
    #expect(try await boss.may("KV/Put", put("/registry/events/shop/e")))
    #expect(
      try await boss.may("Maintenance/Status", Etcdserverpb_StatusRequest()))
    #expect(
      try await boss.may(
        "Auth/UserAdd",
        Etcdserverpb_AuthUserAddRequest.with {
          $0.name = "joe"
          $0.password = "hidden"
        }))
    #expect(try await boss.mayWatch("/registry/secrets/", "/registry/secrets0"))
    await endpoint.stop()
    await server.stop()
    log.stop()

    let text = try String(contentsOfFile: path, encoding: .utf8)
    #expect(!text.contains("hidden") && !text.contains("Maintenance"))
    let events = try text.split(separator: "\n").map { try Value(json: Bytes($0.utf8)) }
      .filter { $0["stage"] == "ResponseComplete" }
    func told(_ event: Value) -> String {
      let object = event["objectRef"] ?? .emptyObject
      return [
        event.string("user", "username"), event.string("verb"),
        [
          object.string("apiGroup"), object.string("resource"), object.string("namespace"),
          object.string("name"),
        ].joined(separator: "/"),
        event.string("annotations", "authorization.k8s.io/decision"), event.string("requestURI"),
      ].map(String.init).joined(separator: " ")
    }
    #expect(
      events.map(told) == [
        "boss update /secrets/shop/s allow /etcdserverpb.KV/Put?key=/registry/secrets/shop/s",
        "ann update example.com/boats/shop/b forbid "
          + "/etcdserverpb.KV/Put?key=/registry/example.com/boats/shop/b",
        "ann update /// allow /etcdserverpb.KV/Put?key=/own%20key",
        "boss list */*// allow /etcdserverpb.KV/Txn?put=/registry/events/shop/e&range=%00"
          + "&range_end=%00",
        "boss post /// allow /etcdserverpb.Auth/UserAdd?name=joe",
        "boss watch /secrets// allow /etcdserverpb.Watch/Watch?key=/registry/secrets/"
          + "&range_end=/registry/secrets0",
      ])
    let first = try #require(events.first)
    #expect(first.string("level") == "Metadata")
    #expect(first.list("sourceIPs") == ["127.0.0.1"])
    #expect(first.list("user", "groups") == ["system:masters", "system:authenticated"])
  }
}
