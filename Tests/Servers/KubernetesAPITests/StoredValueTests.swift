import Foundation
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonTelemetry
import Testing

@testable import KeelsonDocuments
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesMetrics
@testable import KeelsonSerialization

@Suite("Unusual stored values")
struct StoredValueTests {
  private static let open =
    #"[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":"#
    + #"{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}]"#

  /// Starts a server with the namespace `shop`, and a CRD that allows any content.
  private static func server(metrics: RequestMetrics = RequestMetrics()) async throws -> TestServer
  {
    let server = try await TestServer(metrics: metrics)
    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try #require(
      try await server.sendRequest("POST", Safes.crds, Safes.definition(open)).status == 201)
    return server
  }

  private static func field(_ number: Int, _ content: Bytes) -> Bytes {
    var bytes: Bytes = []
    bytes.appendVarint(UInt64(number << 3 | 2))
    bytes.appendVarint(UInt64(content.count))
    return bytes + content
  }

  private static func field(_ number: Int, _ text: String) -> Bytes {
    field(number, Bytes(text.utf8))
  }

  private static func put(
    _ key: String, _ apiVersion: String, _ kind: String, _ message: Bytes, on server: TestServer
  ) async throws {
    let value =
      Bytes("k8s\0".utf8) + field(1, field(1, apiVersion) + field(2, kind)) + field(2, message)
    try await server.applyCommand(.put(PutOperation(key: Bytes(key.utf8), value: value)))
  }

  @Test("an object at any depth is either rejected, or can be read, replaced and deleted")
  func depth() async throws {
    let server = try await Self.server()
    var accepted: [Int] = []
    for levels in [97, 99] + Array(121...129) {
      let spec =
        String(repeating: #"{"n":"#, count: levels) + "1" + String(repeating: "}", count: levels)
      let created = try await server.sendRequest("POST", Safes.path, Safes.object("s", spec: spec))
      guard created.status == 201 else {
        #expect([400, 413].contains(created.status), "\(levels): \(created.text)")
        continue
      }
      accepted.append(levels)
      let table = "application/json;as=Table;v=v1;g=meta.k8s.io"
      let object = Safes.path + "/s"
      let statuses = [
        try await server.sendRequest("GET", Safes.path, accept: table),
        try await server.sendRequest("GET", Safes.path, accept: "application/yaml"),
        try await server.sendRequest("PUT", object, created.text),
        try await server.sendRequest(
          "PATCH", object, #"{"metadata":{"labels":{"a":"b"}}}"#, type: Safes.merge),
        try await server.sendRequest("DELETE", object),
      ].map(\.status)
      #expect(statuses == [200, 200, 200, 200, 200], "\(levels)")
    }
    #expect(accepted.starts(with: [97, 99, 121]) && !accepted.contains(129))
    await server.stop()
  }

  @Test("a CRD at the nesting limit can be read in every format")
  func deepCRD() async throws {
    let server = try await TestServer()
    var schema = #"{"type":"string"}"#
    for _ in 0..<117 { schema = #"{"type":"array","items":\#(schema)}"# }
    let versions =
      #"[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":"#
      + #"{"type":"object","properties":{"spec":\#(schema)}}}}]"#
    #expect(
      try await server.sendRequest("POST", Safes.crds, Safes.definition(versions)).status == 201)
    for (path, accept) in [
      (Safes.crds, "application/yaml"), (Safes.crds, "application/vnd.kubernetes.protobuf"),
      ("/openapi/v3/apis/example.org/v1", "*/*"), ("/openapi/v2", "*/*"),
      ("/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"),
    ] {
      #expect(try await server.sendRequest("GET", path, accept: accept).status == 200, "\(path)")
    }
    await server.stop()
  }

  @Test("defaults that multiply are cut off, so the object can be read and deleted")
  func multiplyingDefaults() async throws {
    let server = try await Self.server()
    try await server.put("/registry/example.org/safes/s", Safes.object("s", spec: "{}"))
    var schema = #"{"type":"string","default":"\#(String(repeating: "x", count: 50_000))"}"#
    for _ in 0..<20 {
      schema =
        #"{"type":"array","default":[{},{},{},{}],"items":{"type":"object","properties":{"a":\#(schema)}}}"#
    }
    let versions =
      #"[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":"#
      + #"{"type":"object","properties":{"a":\#(schema)}}}}]"#
    try await server.put(Safes.key, Safes.definition(versions))
    let read = try await server.sendRequest("GET", Safes.path + "/s")
    #expect(read.status == 200 && (16_000_000..<18_000_000).contains(read.body.count))
    #expect(
      try await server.sendRequest("POST", Safes.path, Safes.object("t", spec: "{}")).status == 413)
    #expect(try await server.sendRequest("DELETE", Safes.path + "/s").status == 200)
    await server.stop()
  }

  @Test("a YAML request is served even if the stored JSON has a number that is out of range")
  func yaml() async throws {
    let server = try await Self.server()
    try await server.put("/registry/example.org/safes/s", Safes.object("s", spec: #"{"a":1e999}"#))
    for name in ["", "/s"] {
      let response = try await server.sendRequest(
        "GET", Safes.path + name, accept: "application/yaml")
      #expect(
        response.text.contains("1e999") || response.text.contains("StorageReadError"),
        "\(response.text)")
    }
    await server.stop()
  }

  @Test("an undecodable value is named, counted, and deleted with the option and the verb for that")
  func undecodable() async throws {
    let metrics = RequestMetrics()
    let server = try await Self.server(metrics: metrics)
    let (key, list) = ("/registry/configmaps/shop/bad", "/api/v1/namespaces/shop/configmaps")
    try await server.put(key, "k8s\0damaged")
    for (method, path) in [("GET", list), ("GET", list + "/bad"), ("DELETE", list + "/bad")] {
      let response = try await server.sendRequest(method, path)
      #expect(response.status == 500 && response.text.contains(key), "\(response.text)")
    }
    try await server.notices.wait(for: key)
    let registry = MetricRegistry()
    metrics.register(in: registry)
    #expect(
      registry.exposition().contains(
        #"apiserver_storage_decode_errors_total{group="",resource="configmaps"} 3"#))

    let option = "?ignoreStoreReadErrorWithClusterBreakingPotential=true"
    let roles = "/apis/rbac.authorization.k8s.io/v1/cluster"
    _ = try await server.sendRequest(
      "POST", roles + "roles",
      #"{"metadata":{"name":"d"},"rules":[{"apiGroups":[""],"resources":["*"],"verbs":["delete"]}]}"#
    )
    _ = try await server.sendRequest(
      "POST", roles + "rolebindings",
      #"{"metadata":{"name":"d"},"roleRef":{"kind":"ClusterRole","name":"d"},"subjects":[{"kind":"User","name":"ann"}]}"#
    )
    let denied = try await server.sendRequest("DELETE", list + "/bad" + option, as: "ann")
    #expect(denied.status == 403 && denied.text.contains("unsafe-delete-ignore-read-errors"))
    #expect(
      try await server.sendRequest("DELETE", list + "/bad" + option + "&dryRun=All").status == 422)
    #expect(try await server.sendRequest("DELETE", list + option).status == 422)
    #expect(server.has(key))
    #expect(try await server.sendRequest("DELETE", list + "/bad" + option).status == 200)
    #expect(!server.has(key))

    // The option does not bypass the finalizers of an object that can be decoded.
    _ = try await server.sendRequest(
      "POST", list, #"{"metadata":{"name":"held","finalizers":["a.b/c"]}}"#)
    #expect(try await server.sendRequest("DELETE", list + "/held" + option).status == 200)
    #expect(server.has("/registry/configmaps/shop/held"))
    await server.stop()
  }

  @Test(
    "an unknown field blocks updates only if it is set, and never blocks a deletion",
    arguments: [
      (field(99, []), true), ([0x98, 0x06, 0], true), (field(99, field(1, []) + [0x10, 0]), true),
      (field(99, "data"), false), ([0x98, 0x06, 1], false),
    ])
  func unknownField(unknown: Bytes, isUnset: Bool) async throws {
    let server = try await Self.server()
    let (key, path) = ("/registry/configmaps/shop/m", "/api/v1/namespaces/shop/configmaps/m")
    let metadata = Self.field(1, "m") + Self.field(3, "shop") + Self.field(14, "a.b/c")
    try await Self.put(key, "v1", "ConfigMap", Self.field(1, metadata) + unknown, on: server)
    let patched = try await server.sendRequest(
      "PATCH", path, #"{"data":{"a":"b"}}"#, type: Safes.merge)
    #expect(patched.status == (isUnset ? 200 : 500), "\(patched.text)")
    #expect(try await server.sendRequest("DELETE", path).status == 200)
    let release = #"{"metadata":{"finalizers":null}}"#
    #expect(try await server.sendRequest("PATCH", path, release, type: Safes.merge).status == 200)
    #expect(!server.has(key))
    await server.stop()
  }

  @Test("a raw extension keeps its bytes through every write", arguments: [false, true])
  func rawExtension(isProtobuf: Bool) async throws {
    let server = try await Self.server()
    let data = #"{"z":"a \u0026\u0026 b > c","a":1.0}"#
    let (key, path) = (
      "/registry/controllerrevisions/shop/r", "/apis/apps/v1/namespaces/shop/controllerrevisions"
    )
    func isKept() -> Bool {
      Data(server.value(Bytes(key.utf8)) ?? []).range(of: Data(data.utf8)) != nil
    }
    if isProtobuf {
      // All bytes of this message are ASCII, so it can be sent as a string.
      let metadata = Self.field(1, Self.field(1, "r") + Self.field(14, "a.b/c"))
      let kind = Self.field(1, Self.field(1, "apps/v1") + Self.field(2, "ControllerRevision"))
      let body =
        "k8s\0".utf8 + kind
        + Self.field(2, metadata + Self.field(2, Self.field(1, data)) + [0x18, 1])
      _ = try await server.sendRequest(
        "POST", path, String(decoding: body, as: UTF8.self),
        type: "application/vnd.kubernetes.protobuf")
    } else {
      _ = try await server.sendRequest(
        "POST", path,
        #"{"metadata":{"name":"r","finalizers":["a.b/c"]},"data": \#(data),"revision":1}"#)
    }
    #expect(isKept())
    let patched = try await server.sendRequest(
      "PATCH", path + "/r", #"{"revision":2}"#, type: Safes.merge)
    #expect(patched.status == 200 && isKept(), "\(patched.text)")
    #expect(try await server.sendRequest("DELETE", path + "/r").status == 200)
    #expect(isKept())
    await server.stop()
  }

  @Test(
    "a Node's allocatable follows its capacity, and its providerID and a Pod's qosClass are fixed")
  func serverOwnedFields() async throws {
    let server = try await Self.server()
    let node = try await server.text(
      "POST", "/api/v1/nodes", #"{"metadata":{"name":"n"},"status":{"capacity":{"cpu":"4"}}}"#)
    #expect(node.contains(#""allocatable":{"cpu":"4"}"#), "\(node)")
    for (spec, status) in [
      (#""providerID":"a""#, 200), (#""providerID":"b""#, 422), (#""providerID":null"#, 422),
      (#""podCIDRs":["10.0.0.0/24"]"#, 200), (#""podCIDR":"10.0.1.0/24""#, 422),
    ] {
      let patched = try await server.sendRequest(
        "PATCH", "/api/v1/nodes/n", #"{"spec":{\#(spec)}}"#, type: Safes.merge)
      #expect(patched.status == status, "\(spec): \(patched.text)")
    }
    let pod =
      #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"shop"},"#
      + #""spec":{"containers":[{"name":"c","image":"i"}]},"status":{"qosClass":"BestEffort"}}"#
    try await server.put("/registry/pods/shop/p", pod)
    let patched = try await server.sendRequest(
      "PATCH", "/api/v1/namespaces/shop/pods/p/status", #"{"status":{"qosClass":null}}"#,
      type: Safes.merge)
    #expect(patched.text.contains(#""qosClass":"BestEffort""#), "\(patched.text)")
    await server.stop()
  }
}
