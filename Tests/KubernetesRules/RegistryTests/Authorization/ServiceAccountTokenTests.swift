import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Service account tokens")
struct ServiceAccountTokenTests {
  private static let path = "/api/v1/namespaces/default/serviceaccounts/robot/token"

  /// A server with an account, and a pod of it on a node.
  private static func server() throws -> ObjectServer {
    var server = ObjectServer()
    server.create("v1", "ServiceAccount", "robot")
    server.create("v1", "Node", "n1")
    try server.put(
      json(
        """
        {"apiVersion": "v1", "kind": "Pod",
         "metadata": {"name": "p", "namespace": "default", "uid": "pod-uid"},
         "spec": {"serviceAccountName": "robot", "nodeName": "n1",
           "containers": [{"name": "a", "image": "a"}]}}
        """))
    return server
  }

  /// Requests a token, and returns its claims with the response.
  private static func sendRequest(
    _ server: ObjectServer, _ spec: ByteString, _ rules: TokenRules = TokenRules()
  ) throws -> (claims: ServiceAccountClaims, received: Value, warnings: [ByteString]) {
    let order = TokenRequest(
      "robot", in: "default", options: WriteOptions(), rules: rules,
      at: RequestStamp(seconds: 1_800_000_000, random: 7))
    let request = json(
      #"{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": \#(spec)}"#)
    let account = ResourceType.serviceAccounts.key(namespace: "default", name: "robot")
    let prepared = try order.prepared(order.defaulted(request), for: server.records[account])
    let grant = try order.grant(prepared, by: TokenMakers()) { key throws(APIError) in
      server.records[key]
    }
    let claims = try #require(ServiceAccountClaims(grant.claims))
    return (claims, grant.response(with: "t"), grant.warnings)
  }

  private static func errorMessage(
    about claims: ServiceAccountClaims, in server: ObjectServer, at seconds: Int64 = 1_800_000_000
  ) -> ByteString? {
    var end = Int64.max
    return claims.errorMessage(
      about: claims.requiredKeys.map { server.records[$0] }, at: seconds, end: &end)
  }

  @Test("have the claims that kube-apiserver writes")
  func claims() throws {
    let server = try Self.server()
    var claims = try Self.sendRequest(server, "{}").claims
    claims.id = "1"
    claims.account.uid = "2"
    #expect(
      text(claims.json)
        == #"{"aud":["https://kubernetes.default.svc"],"exp":1800003600,"iat":1800000000,"#
        + #""iss":"https://kubernetes.default.svc","jti":"1","kubernetes.io":{"namespace":"default","#
        + #""serviceaccount":{"name":"robot","uid":"2"}},"nbf":1800000000,"#
        + #""sub":"system:serviceaccount:default:robot"}"#)
    #expect(claims.requester.value.string("username") == "system:serviceaccount:default:robot")
    #expect(
      claims.requester.groups == [
        "system:serviceaccounts", "system:serviceaccounts:default", "system:authenticated",
      ])
    #expect(claims.requester.extra.map(\.name) == ["authentication.kubernetes.io/credential-id"])
    #expect(claims.requester.extra.first?.values == ["JTI=1"])
    #expect(claims.errorMessage(at: 1_800_003_600) == nil)
    #expect(claims.errorMessage(at: 1_800_003_661) == "service account token has expired")
    #expect(claims.errorMessage(at: 1_799_999_000) == "service account token is not valid yet")
    // Claims with a malformed binding are rejected.
    let odd = text(claims.json).replacing(
      #""serviceaccount":"#, with: #""pod":{},"serviceaccount":"#)
    #expect(ServiceAccountClaims(Bytes(odd.utf8)) == nil)
    let other = text(claims.json).replacing(":robot\"", with: ":other\"")
    #expect(ServiceAccountClaims(Bytes(other.utf8)) == nil)
  }

  @Test("become invalid with their service account, and with their bound object")
  func bonds() throws {
    var server = try Self.server()
    server.create("v1", "Secret", "s")
    let bound = #"{"expirationSeconds": 3607, "boundObjectRef": {"kind": "Pod", "name": "p"}}"#
    let pod = try Self.sendRequest(server, bound)
    #expect(pod.claims.pod == .init(name: "p", uid: "pod-uid") && pod.claims.node?.name == "n1")
    // Programs that do not reload their token get a year.
    #expect(pod.claims.renewal == 1_800_003_607 && pod.claims.end == 1_800_000_000 + 31_536_000)
    #expect(pod.received.string("status", "expirationTimestamp") == Timestamp.text(1_800_003_607))
    let names = pod.claims.requester.extra.map { $0.name.split(separator: "/").last ?? "" }
    #expect(names == ["credential-id", "node-name", "node-uid", "pod-name", "pod-uid"])
    let node = try Self.sendRequest(server, #"{"boundObjectRef": {"kind": "Node", "name": "n1"}}"#)
      .claims
    let secret = try Self.sendRequest(
      server, #"{"boundObjectRef": {"kind": "Secret", "name": "s"}}"#
    )
    .claims
    for claims in [pod.claims, node, secret] {
      #expect(Self.errorMessage(about: claims, in: server) == nil)
      var other = server
      other.remove(try #require(claims.requiredKeys.last))
      #expect(
        Self.errorMessage(about: claims, in: other) == "service account token has been invalidated")
    }
    // A terminating pod may finish its work.
    let key = try #require(pod.claims.requiredKeys.last)
    let record = try #require(server.records[key])
    let leaving = try #require(StoredValue(record.value).object).withMetadata {
      $0["deletionTimestamp"] = .string(Timestamp.text(1_800_000_030))
      $0["resourceVersion"] = "500"
    }
    try server.put(leaving)
    #expect(Self.errorMessage(about: pod.claims, in: server, at: 1_800_000_090) == nil)
    #expect(Self.errorMessage(about: pod.claims, in: server, at: 1_800_000_091) != nil)

    server.remove(try #require(node.requiredKeys.first))
    #expect(Self.errorMessage(about: node, in: server) == #"serviceaccounts "robot" not found"#)
    server.create("v1", "ServiceAccount", "robot")
    #expect(
      Self.errorMessage(about: node, in: server)?.hasPrefix("service account UID") ?? false)
  }

  @Test("that are stored in a Secret are valid as long as it holds them")
  func stored() throws {
    var server = try Self.server()
    let account = try Self.sendRequest(server, "{}").claims.account
    let claims = ServiceAccountClaims(storedIn: "s", namespace: "default", account: account)
    #expect(
      text(claims.json)
        == #"{"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"default","#
        + #""kubernetes.io/serviceaccount/secret.name":"s","#
        + #""kubernetes.io/serviceaccount/service-account.name":"robot","#
        + #""kubernetes.io/serviceaccount/service-account.uid":"\#(account.uid)","#
        + #""sub":"system:serviceaccount:default:robot"}"#)
    #expect(ServiceAccountClaims(claims.json) == claims)
    let other = text(claims.json).replacing(#"secret.name":"s""#, with: #"secret.name":"""#)
    #expect(ServiceAccountClaims(Bytes(other.utf8)) == nil)
    #expect(claims.errorMessage(at: 9_000_000_000) == nil)
    func errorMessage(_ token: ByteString) -> ByteString? {
      var end = Int64.max
      return claims.errorMessage(
        of: token, about: claims.requiredKeys.map { server.records[$0] }, at: 0, end: &end)
    }
    #expect(errorMessage("t") == "service account token has been invalidated")
    for (type, isGood) in [("Opaque", false), ("kubernetes.io/service-account-token", true)] {
      try server.put(
        json(
          """
          {"apiVersion": "v1", "kind": "Secret", "type": "\(type)", "data": {"token": "dA=="},
           "metadata": {"name": "s", "namespace": "default", "uid": "1",
             "annotations": {"kubernetes.io/service-account.name": "robot"}}}
          """))
      #expect((errorMessage("t") == nil) == isGood)
    }
    #expect(errorMessage("u") == "service account token does not match its secret")
  }

  @Test("last as long as the settings allow, and are rejected with kube-apiserver's messages")
  func rules() throws {
    let server = try Self.server()
    var rules = TokenRules()
    rules.secondsMax = 4_000
    rules.issuers = ["https://a.example", "https://b.example"]
    let short = try Self.sendRequest(server, #"{"expirationSeconds": 7200}"#, rules)
    #expect(short.claims.end == 1_800_004_000)
    #expect(short.claims.issuer == "https://a.example")
    #expect(short.claims.audiences == rules.issuers)
    #expect(short.received[path: "spec", "expirationSeconds"] == 4_000)
    #expect(short.warnings == ["requested expiration of 7200 seconds shortened to 4000 seconds"])
    for (spec, reason) in [
      (#"{"expirationSeconds": 5}"#, "may not specify a duration less than 10 minutes"),
      (#"{"boundObjectRef": {"kind": "ConfigMap", "apiVersion": "v1"}}"#, "/v1, Kind=ConfigMap"),
      (#"{"boundObjectRef": {"kind": "Pod", "name": "p", "uid": "x"}}"#, "does not match the UID"),
      (#"{"boundObjectRef": {"kind": "Pod", "name": "q"}}"#, #"pods "q" not found"#),
    ] {
      let error = #expect(throws: APIError.self) { try Self.sendRequest(server, spec) }
      #expect(error?.message.contains(reason) ?? false, "\(error?.message ?? "")")
    }
  }
}
